/* The feed is the journal in the order of its keys, which begin with the index of the log.
 *
 * 1. A page ends between two entries, so that its reader's place is an index.
 * 2. Nothing is told of a run that was deleted, though it may still have rows. How far such runs
 *    have reached stands in the rules of their namespace (run/state/retention.h), written by the
 * decision
 *    that deletes them: a reader whose place is before that may have missed something, and is told.
 * 3. A place names its cluster. One that was made of a backup of it has the same log up to some
 *    entry, and another one from there on: its readers begin again behind that entry, and are told.
 * 4. An event's id is its place. Behind that entry places come again, for other events: there the
 *    id names the cluster too. Those before it keep theirs.
 */
#include "workflow/query/events.h"

#include <stdio.h>

#include "proto/base/array.h"
#include "proto/base/suggestion.h"
#include "proto/memory/arena_try.h"
#include "proto/reasons/details.h"
#include "workflow/query/scan/answer.h"
#include "workflow/rows/find.h"
#include "workflow/run/eval/cache.h"
#include "workflow/time/time.h"

/* Of one page; past any of these it ends with the entry at hand. */
enum {
    EVENTS_MAX = 1000,
    RECORDS_MAX = 10000, /* looked at */
    EVENT_BYTES_MAX = 512 << 10,
    ROW_BYTES_MAX = 16 << 20,
    VALUE_ROOM_BYTES = 1 << 20, /* values are left out behind so many bytes of events */
    RUNS_KEPT = 64,
};

#define NOWHERE UINT64_MAX

_Static_assert(EV_COUNT <= 64, "kinds of events are a set of bits");

struct feed {
    struct query *query;
    const struct events_wanted *wanted;
    struct id128 cluster;
    struct bytes former; /* clusters that this one was made of, the newest first, as 16 bytes */
    struct bytes ends;   /* for each of them the last entry that is this log's too, as 8 bytes */
    uint64_t told;       /* all entries up to this one are in the page, or before it */
    bool is_full;        /* there are more */
    uint64_t set_back;   /* the reader had come further than this, in another cluster; or NOWHERE */
    uint64_t missing;    /* up to here there may have been more; or NOWHERE */
    struct bytes *events;
    size_t count, capacity, bytes, record_count;
    struct {
        struct query_run run;
        bool is_there;
    } runs[RUNS_KEPT]; /* by their ids: neighbouring records are often of the same run */
};

/* ---- what is wanted ---- */

static enum pawl_error kind_unknown(struct bytes name, struct pawl_diag *diag)
{
    struct suggestion suggestion;
    suggestion_begin(&suggestion);
    for (uint8_t kind = 1; kind < EV_COUNT; kind++)
        suggestion_offer(&suggestion, name, bytes_string(event_name(kind)));
    return diag_fail(diag, PAWL_E_INVALID, "there is no history event type '%.*s'%s",
                     (int)name.size, (const char *)name.data, suggestion.text);
}

/* A comma behind each name but the last. */
static enum pawl_error kinds_read(struct bytes names, uint64_t *kinds_out, struct pawl_diag *diag)
{
    uint64_t kinds = 0;
    while (names.size > 0) {
        const uint8_t *comma = memchr(names.data, ',', names.size);
        const size_t size = comma != NULL ? (size_t)(comma - names.data) : names.size;
        const struct bytes name = bytes_of(names.data, size);
        uint8_t kind = 1;
        while (kind < EV_COUNT && !bytes_equal(name, bytes_string(event_name(kind))))
            kind++;
        if (kind == EV_COUNT)
            return kind_unknown(name, diag);
        kinds |= UINT64_C(1) << kind;
        names = bytes_of(names.data + size, names.size - size);
        if (names.size > 0)
            names = bytes_of(names.data + 1, names.size - 1);
    }
    *kinds_out = kinds != 0 ? kinds : UINT64_MAX;
    return PAWL_OK;
}

enum pawl_error wf_events_wanted(struct bytes body, struct arena *arena,
                                 struct events_wanted *wanted_out, struct pawl_diag *diag)
{
    TRY(codec_decode(&schema_events, body, arena, &wanted_out->message, diag));
    return kinds_read(wanted_out->message.types, &wanted_out->kinds, diag);
}

/* ---- where the reader is ---- */

uint64_t wf_events_cursor_index(const struct events_wanted *wanted)
{
    struct bytes text = wanted->message.after;
    uint64_t index = 0;
    return text.size == 0 || query_number_take(&text, UINT64_MAX, &index) ? index : UINT64_MAX;
}

static enum pawl_error former_read(struct feed *feed)
{
    const struct changes *rows = &feed->query->rows;
    const enum pawl_error error =
        changes_get(rows, TABLE_META, META_FORMER_CLUSTERS, &feed->former);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    const enum pawl_error unknown = changes_get(rows, TABLE_META, META_FORMER_ENDS, &feed->ends);
    return unknown == PAWL_E_NOT_FOUND ? PAWL_OK : unknown;
}

/* The former cluster at this place. False: there is none. */
static bool former_get(const struct feed *feed, size_t place, struct id128 *cluster_out,
                       uint64_t *end_out)
{
    if ((place + 1) * sizeof *cluster_out > feed->former.size)
        return false;
    memcpy(cluster_out, feed->former.data + place * sizeof *cluster_out, sizeof *cluster_out);
    *end_out = (place + 1) * 8 <= feed->ends.size ? be64_get(feed->ends.data + place * 8) : 0;
    return true;
}

/* The reader has read another log, which this one was made of, up to *index. */
static enum pawl_error cluster_left(struct feed *feed, struct id128 cluster, uint64_t *index)
{
    struct id128 former;
    uint64_t end, last = UINT64_MAX;
    for (size_t i = 0; former_get(feed, i, &former, &end); i++) {
        last = end < last ? end : last;
        if (!id128_equal(former, cluster))
            continue;
        if (*index > last)
            *index = feed->set_back = last;
        return PAWL_OK;
    }
    return diag_fail(feed->query->diag, PAWL_E_WRONG_CLUSTER,
                     "'after' is a cursor of another cluster");
}

/* "now", an index, or what place_pack makes. */
static enum pawl_error place_read(struct feed *feed, const struct events_source *source)
{
    struct bytes text = feed->wanted->message.after;
    struct id128 cluster = source->cluster;
    if (text.size == 0)
        return PAWL_OK;
    if (bytes_equal(text, EVENTS_NOW)) {
        feed->told = source->index;
        return PAWL_OK;
    }
    if (!query_number_take(&text, UINT64_MAX, &feed->told) ||
        (text.size > 0 && !id128_parse(text, &cluster)))
        return diag_fail(feed->query->diag, PAWL_E_INVALID,
                         "'after' must be the `next` of an earlier page, or a log index");
    if (!id128_equal(cluster, source->cluster))
        TRY(cluster_left(feed, cluster, &feed->told));
    if (feed->told > source->index)
        return diag_fail(feed->query->diag, PAWL_E_INVALID,
                         "the log has not reached entry %llu: its last entry is %llu",
                         (unsigned long long)feed->told, (unsigned long long)source->index);
    return PAWL_OK;
}

static void place_pack(struct buffer *out, uint64_t index, struct id128 cluster)
{
    char text[64], id[37];
    id128_format(cluster, id);
    snprintf(text, sizeof text, "%llu-%s", (unsigned long long)index, id);
    pack_text(out, text);
}

/* ---- events ---- */

/* PAWL_E_NOT_FOUND: it was deleted. */
static enum pawl_error run_find(struct feed *feed, struct id128 id,
                                const struct query_run **run_out)
{
    const size_t place = id.byte[sizeof id.byte - 1] % RUNS_KEPT;
    struct query_run *run = &feed->runs[place].run;
    if (!id128_equal(run->id, id)) {
        const enum pawl_error error = find_header(&feed->query->rows, id, &run->row);
        if (error != PAWL_OK && error != PAWL_E_NOT_FOUND)
            return error;
        run->id = id;
        feed->runs[place].is_there = error == PAWL_OK;
    }
    *run_out = run;
    return feed->runs[place].is_there ? PAWL_OK : PAWL_E_NOT_FOUND;
}

/* What is of no run is told to those who follow everything. */
static bool is_followed(const struct feed *feed, const struct query_run *run)
{
    const struct bytes space = feed->wanted->message.namespace_name;
    const struct bytes definition = feed->wanted->message.definition;
    if (run == NULL)
        return space.size == 0 && definition.size == 0;
    return (space.size == 0 || bytes_equal(space, run->row.namespace_name)) &&
           (definition.size == 0 || bytes_equal(definition, run->row.definition));
}

static void run_pack(struct buffer *out, const struct query_run *run)
{
    pack_pair_string(out, "namespace", run->row.namespace_name);
    pack_pair_string(out, "workflowId", run->row.workflow_id);
    pack_pair_id(out, "run", run->id);
    pack_pair_string(out, "definition", run->row.definition);
}

static bool is_closing(uint8_t kind)
{
    return kind == EV_WORKFLOW_COMPLETED || kind == EV_WORKFLOW_FAULTED ||
           kind == EV_WORKFLOW_TERMINATED || kind == EV_WORKFLOW_CANCELLED;
}

/* Packs what the first and the closing event report about their run, so that a reader can aggregate
 * runs without keeping state or asking for each. */
static enum pawl_error summary_pairs(struct query *query, const struct query_run *run, uint8_t kind,
                                     struct bytes *pairs_out, uint32_t *count_out)
{
    const bool is_start = kind == EV_WORKFLOW_STARTED;
    *pairs_out = bytes_of(NULL, 0);
    *count_out = 0;
    if (run == NULL || (!is_start && !is_closing(kind)))
        return PAWL_OK;
    const struct past_version *past = run->row.past_versions.elements;
    const bool is_migrated_since = is_start && run->row.past_versions.count > 0;
    struct buffer *out = query->scratch;
    const size_t begin = out->size;
    pack_pair_string(out, "version", is_migrated_since ? past[0].version : run->row.version);
    if (!is_start) {
        pack_text(out, "startedAt");
        time_pack(run->row.started_us, out);
    }
    const bool has_start_time = !is_start && run_was_delayed(&run->row);
    if (has_start_time)
        time_pair_pack(out, "startAt", run->row.start_at_us);
    const bool has_parent = is_start && !id128_is_none(run->row.parent.run);
    if (has_parent)
        pack_pair_id(out, "parent", run->row.parent.run);
    struct query_run then = *run;
    if (is_start)
        then.row.changed_attributes = bytes_of(NULL, 0);
    TRY(query_attributes_pack(query, &then));
    *count_out = 1u + !is_start + has_start_time + has_parent + query_has_attributes(&then);
    return query_answer_take(query, begin, pairs_out);
}

/* What stands behind the place of each event of this entry in its id: the cluster that has decided
 * it, "" if that was the first of all. */
static void origin_format(const struct feed *feed, uint64_t index, char text_out[38])
{
    struct id128 cluster = feed->cluster, former;
    uint64_t end;
    text_out[0] = '\0';
    for (size_t i = 0; former_get(feed, i, &former, &end); i++) {
        if (index > end) {
            text_out[0] = '-';
            id128_format(cluster, text_out + 1);
            return;
        }
        cluster = former;
    }
}

/* Operations and attribute changes decide under which version and group a run is counted. */
static bool is_payload(const struct journal_event *event)
{
    const bool changes_attributes = event->kind == EV_TASK_COMPLETED &&
                                    bytes_equal(event->detail, BYTES_LITERAL(DETAIL_ATTRIBUTES));
    return event->kind != EV_CONTROLLED && !changes_attributes;
}

/* Loads as much of the event's value as the reader wants and the page can hold. */
static enum pawl_error value_load(struct feed *feed, const struct query_run *run,
                                  struct journal_event *event, bool *is_omitted_out)
{
    const bool has_value = event->value_number != 0 || event->value.size > 0;
    const bool is_unwanted = has_value && feed->wanted->message.omit_payloads && is_payload(event);
    const bool has_no_room = has_value && feed->bytes > VALUE_ROOM_BYTES;

    *is_omitted_out = is_unwanted || has_no_room;
    if (*is_omitted_out) {
        event->value = bytes_of(NULL, 0);
        return PAWL_OK;
    }
    return run != NULL ? query_event_shown(feed->query, run, event) : PAWL_OK;
}

/* id: where histories go on behind it. */
static enum pawl_error event_add(struct feed *feed, const char *id, const struct query_run *run,
                                 uint64_t time_us, struct journal_event event)
{
    struct query *query = feed->query;
    struct bytes pairs, summary, packed;
    uint32_t pair_count, summary_count;
    bool is_omitted;
    TRY(value_load(feed, run, &event, &is_omitted));
    TRY(query_event_pairs(query, &event, &pairs, &pair_count));
    TRY(summary_pairs(query, run, event.kind, &summary, &summary_count));
    const size_t begin = query->scratch->size;
    pack_map(query->scratch, 3 + (run != NULL ? 4 : 0) + is_omitted + summary_count + pair_count);
    pack_text(query->scratch, "id");
    pack_text(query->scratch, id);
    query_event_begin(query->scratch, &event, time_us);
    if (run != NULL)
        run_pack(query->scratch, run);
    buffer_append(query->scratch, summary.data, summary.size);
    if (is_omitted) {
        pack_text(query->scratch, "valueOmitted");
        pack_bool(query->scratch, true);
    }
    buffer_append(query->scratch, pairs.data, pairs.size);
    TRY(query_answer_take(query, begin, &packed));
    ARENA_RESERVE(query->arena, &feed->events, &feed->capacity, feed->count + 1);
    feed->events[feed->count++] = packed;
    feed->bytes += packed.size;
    return PAWL_OK;
}

static enum pawl_error record_tell(struct feed *feed, uint64_t index, uint32_t ordinal,
                                   struct bytes value)
{
    struct journal_link link;
    struct journal_record record;
    const struct query_run *run = NULL;
    char id[96], origin[38];
    feed->record_count++;
    if (codec_decode(&schema_journal_link, value, feed->query->arena, &link, NULL) != PAWL_OK)
        return PAWL_E_CORRUPT;
    if (!id128_is_none(link.run)) {
        const enum pawl_error error = run_find(feed, link.run, &run);
        if (error == PAWL_E_NOT_FOUND)
            return PAWL_OK;
        TRY(error);
    }
    if (!is_followed(feed, run))
        return PAWL_OK;
    TRY(journal_record_read(value, feed->query->arena, &record));
    if (record.is_past) /* it was told of the run in which it happened */
        return PAWL_OK;
    const struct journal_event *events = record.events.elements;
    origin_format(feed, index, origin);
    for (size_t i = 0; i < record.events.count; i++) {
        if ((feed->wanted->kinds >> events[i].kind & 1) == 0)
            continue;
        snprintf(id, sizeof id, "%llu-%u-%zu%s", (unsigned long long)index, ordinal, i + 1, origin);
        TRY(event_add(feed, id, run, record.time_us, events[i]));
    }
    return PAWL_OK;
}

/* ---- a page ---- */

static bool has_enough(const struct feed *feed)
{
    return feed->count >= EVENTS_MAX || feed->bytes >= EVENT_BYTES_MAX ||
           feed->record_count >= RECORDS_MAX || feed->query->arena->used >= ROW_BYTES_MAX;
}

static enum pawl_error rows_tell(struct feed *feed, const struct row *rows, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (rows[i].key.size != 12)
            return PAWL_E_CORRUPT;
        const uint64_t index = be64_get(rows[i].key.data);
        if (index > feed->told + 1) { /* the entry before it is told whole */
            feed->told = index - 1;
            feed->is_full = has_enough(feed);
        }
        if (feed->is_full)
            return PAWL_OK;
        TRY(record_tell(feed, index, be32_get(rows[i].key.data + 8), rows[i].value));
    }
    return PAWL_OK;
}

static enum pawl_error page_fill(struct feed *feed, uint64_t last)
{
    enum { ROWS = 64 };
    struct row rows[ROWS];
    const struct view *view = feed->query->rows.view;
    const struct bytes none = {NULL, 0};
    struct bytes begin = key_journal(feed->query->arena, feed->told + 1, 0);
    for (size_t count = ROWS; count == ROWS;) {
        TRY(view->scan(view->self, TABLE_JOURNAL, begin, none, ROWS, rows, &count));
        TRY(rows_tell(feed, rows, count));
        if (feed->is_full)
            return PAWL_OK;
        if (count > 0)
            begin = arena_next(feed->query->arena, rows[count - 1].key);
    }
    feed->told = last;
    return PAWL_OK;
}

/* How far runs have reached that were deleted, if that is behind the reader's place. */
static enum pawl_error missing_find(struct feed *feed)
{
    enum { ROWS = 64 };
    struct row rows[ROWS];
    struct query *query = feed->query;
    const struct view *view = query->rows.view;
    const struct bytes space = feed->wanted->message.namespace_name;
    struct bytes begin = space;
    const struct bytes end = space.size > 0 ? arena_next(query->arena, space) : bytes_of(NULL, 0);
    uint64_t newest = 0;
    for (size_t count = ROWS; count == ROWS;) {
        struct retention_row row;
        TRY(view->scan(view->self, TABLE_RETENTION, begin, end, ROWS, rows, &count));
        for (size_t i = 0; i < count; i++) {
            if (codec_decode(&schema_retention_row, rows[i].value, query->arena, &row, NULL) !=
                PAWL_OK)
                return PAWL_E_CORRUPT;
            if (row.forgotten_index > newest)
                newest = row.forgotten_index;
        }
        if (count > 0)
            begin = arena_next(query->arena, rows[count - 1].key);
    }
    if (newest > feed->told)
        feed->missing = newest;
    return PAWL_OK;
}

static void index_pack(struct buffer *out, const char *key, uint64_t index)
{
    pack_text(out, key);
    if (index != NOWHERE)
        pack_unsigned(out, index);
    else
        pack_null(out);
}

static enum pawl_error page_pack(struct feed *feed, struct id128 cluster, struct bytes *answer_out)
{
    struct buffer *out = feed->query->scratch;
    const size_t begin = out->size;
    pack_map(out, 5);
    pack_text(out, "events");
    pack_array(out, (uint32_t)feed->count);
    for (size_t i = 0; i < feed->count; i++)
        buffer_append(out, feed->events[i].data, feed->events[i].size);
    pack_text(out, "next");
    place_pack(out, feed->told, cluster);
    pack_text(out, "areMore");
    pack_bool(out, feed->is_full);
    index_pack(out, "missingUpTo", feed->missing);
    index_pack(out, "setBackTo", feed->set_back);
    return query_answer_take(feed->query, begin, answer_out);
}

struct feed_reading {
    struct query *query;
    const struct events_wanted *wanted;
    const struct events_source *source;
    struct bytes *answer_out;
    bool *is_idle_out;
};

static enum pawl_error feed_read(void *user)
{
    const struct feed_reading *reading = user;
    const struct events_wanted *wanted = reading->wanted;
    const struct events_source *source = reading->source;
    struct feed *feed = ARENA_NEW(reading->query->arena, struct feed);
    feed->query = reading->query;
    feed->wanted = wanted;
    feed->cluster = source->cluster;
    feed->set_back = feed->missing = NOWHERE;
    TRY(former_read(feed));
    TRY(place_read(feed, source));
    TRY(missing_find(feed));
    TRY(page_fill(feed, source->index));
    feed->is_full |= source->has_more;
    const bool has_news = feed->count > 0 || feed->missing != NOWHERE || feed->set_back != NOWHERE;
    *reading->is_idle_out =
        !has_news && !feed->is_full && !bytes_equal(wanted->message.after, EVENTS_NOW);
    return page_pack(feed, source->cluster, reading->answer_out);
}

enum pawl_error wf_events(struct engine *engine, const struct view *view,
                          const struct events_wanted *wanted, const struct events_source *source,
                          struct arena *arena, struct bytes *answer_out, bool *is_idle_out,
                          struct pawl_diag *diag)
{
    struct query query = {.engine = engine,
                          .rows = {.view = view, .arena = arena},
                          .arena = arena,
                          .scratch = engine_scratch(engine),
                          .diag = diag};
    return arena_try(arena, feed_read,
                     &(struct feed_reading){&query, wanted, source, answer_out, is_idle_out});
}
