#include "tests/sim/check/engine/hearing.h"

#include "tests/sim/actors/definitions.h"
#include "tests/sim/check/engine/signals.h"
#include "tests/sim/sim.h"
#include "workflow/rows/code/pages.h"
#include "workflow/rows/state.h"
#include "workflow/rows/topic.h"
#include "workflow/run/decision/sum.h"

typedef unsigned long long ull;

struct page { /* one entry while it is read */
    struct sim *sim;
    uint64_t index;
    const struct entry *entry;
    struct arena *arena;
};

static const struct bytes space = BYTES_INITIAL(SIM_NAMESPACE);

/* As it was before the entry. */
static bool row_before(const struct page *page, enum row_table table, struct bytes key,
                       struct bytes *value_out)
{
    const struct chain *chain = &page->sim->chain;
    return chain->port.get(chain->port.self, chain_snapshot(chain, page->index - 1), table, key,
                           value_out) == PAWL_OK;
}

/* The first rows that begin with the prefix, before the entry. */
static size_t rows_before(const struct page *page, enum row_table table, struct bytes prefix,
                          struct row *rows, size_t row_max)
{
    const struct chain *chain = &page->sim->chain;
    size_t count = 0;
    if (chain->port.scan(chain->port.self, chain_snapshot(chain, page->index - 1), table, prefix,
                         key_end(page->arena, prefix), false, row_max, rows, &count) != PAWL_OK)
        return 0;
    return count;
}

static bool header_before(const struct page *page, struct id128 run, struct run_row *row_out)
{
    struct bytes value;
    struct chain *chain = &page->sim->chain;
    struct rows_view before = {.rows = &chain->port,
                               .snapshot = chain_snapshot(chain, page->index - 1)};
    const struct view view = rows_view_of(&before);
    const struct changes rows = {.view = &view, .arena = page->arena};
    return row_before(page, TABLE_INSTANCE, id128_bytes(&run), &value) &&
           run_row_read(value, page->arena, row_out) == PAWL_OK &&
           pages_merge_all(&rows, run, row_out) == PAWL_OK;
}

static bool has_had(const struct page *page, struct id128 run, struct bytes event)
{
    struct bytes value;
    uint64_t sum[2];
    wf_event_sum(event, sum);
    return row_before(page, TABLE_TAKEN, key_taken(page->arena, run, sum), &value);
}

/* The value of an event of the journal: there, or a value of the run that this entry writes or that
 * was there before. */
static struct bytes value_of(const struct page *page, struct id128 run,
                             const struct journal_event *event)
{
    const struct bytes key = key_run_number(page->arena, run, event->value_number);
    struct bytes value = event->value;
    if (event->value_number == 0)
        return value;
    for (size_t i = 0; i < page->entry->write_count; i++) {
        const struct row_write *write = &page->entry->writes[i];
        if (write->table == TABLE_VALUE && !write->is_deleted && bytes_equal(write->key, key))
            return write->value;
    }
    return row_before(page, TABLE_VALUE, key, &value) ? value : bytes_of(NULL, 0);
}

/* ---- taking ---- */

static bool arrival_read(const struct page *page, struct id128 run, const struct run_row *row,
                         uint32_t number, struct bytes *event_out)
{
    *event_out = inlined_value(&row->values, number);
    return event_out->size > 0 ||
           row_before(page, TABLE_VALUE, key_run_number(page->arena, run, number), event_out);
}

/* It was among those that the run had and no task had taken. */
static bool was_waiting(const struct page *page, struct id128 run, const struct run_row *row,
                        struct bytes event)
{
    const struct pending_event *arrivals = row->arrivals.elements;
    for (size_t i = 0; i < row->arrivals.count; i++) {
        struct bytes value;
        if (arrival_read(page, run, row, arrivals[i].value, &value) && bytes_equal(value, event))
            return true;
    }
    return false;
}

static bool id_before(const struct page *page, struct bytes event, struct event_id_row *id_out)
{
    const struct bytes starts[] = {value_map_string(event, BYTES_LITERAL("id")), {NULL, 0}};
    struct bytes value;
    uint64_t sum[2];
    wf_event_sum(event, sum);
    for (size_t i = 0; i < 2; i++)
        if (row_before(page, TABLE_EVENT_ID, key_event_id(page->arena, space, starts[i], sum),
                       &value))
            return codec_decode(&schema_event_id_row, value, page->arena, id_out, NULL) == PAWL_OK;
    return false;
}

static bool event_before(const struct page *page, struct event_number number,
                         struct bytes *event_out)
{
    struct event_row row;
    struct bytes value;
    if (!row_before(page, TABLE_EVENT, key_event(page->arena, space, number), &value) ||
        codec_decode(&schema_event_row, value, page->arena, &row, NULL) != PAWL_OK)
        return false;
    *event_out = row.event;
    return true;
}

static bool is_there_for(const struct event_id_row *id, const struct task_frame *frame)
{
    return id->closed_us == 0 || frame->started_us < id->closed_us;
}

/* The oldest event at a topic that is there for a task, and that its run has not had. After an
 * operator's retry, the task passes the events that a run has used. */
static struct event_number oldest_at(const struct page *page, struct id128 run,
                                     const struct task_frame *frame, struct topic topic,
                                     bool ignores_used)
{
    enum { EVENTS_MAX = 128 };
    struct row rows[EVENTS_MAX];
    const size_t count = rows_before(page, TABLE_TOPIC, key_topic_events(page->arena, space, topic),
                                     rows, EVENTS_MAX);
    for (size_t i = 0; i < count; i++) {
        const struct event_number number = key_topic_number(rows[i].key);
        struct event_id_row id;
        struct bytes event;
        if (event_before(page, number, &event) && !has_had(page, run, event) &&
            id_before(page, event, &id) && is_there_for(&id, frame) &&
            !(ignores_used && id.uses.count > 0))
            return number;
    }
    return (struct event_number){UINT64_MAX, 0};
}

static void order_check(const struct page *page, struct id128 run, const struct run_row *row,
                        struct bytes event)
{
    const struct token_row *tokens = row->tokens.elements;
    struct event_id_row known;
    if (!id_before(page, event, &known))
        return; /* it was for this run alone */

    size_t timely_count = 0, late_count = 0;
    for (size_t i = 0; i < row->tokens.count; i++) {
        const struct task_frame *frame = token_row_top(&tokens[i]);
        struct listening listening;
        if (tokens[i].state != TOKEN_LISTEN ||
            codec_decode(&schema_listening, frame->listening, page->arena, &listening, NULL) !=
                PAWL_OK)
            continue;
        if (!is_there_for(&known, frame)) {
            late_count++;
            continue;
        }

        timely_count++;
        const struct listening_filter *filters = listening.filters.elements;
        for (size_t k = 0; k < listening.filters.count; k++)
            if (event_number_is_before(
                    oldest_at(page, run, frame, filters[k].topic, listening.ignores_used),
                    known.number))
                sim_fail(page->sim, "P7", "entry %llu: %.*s takes an event before an earlier one",
                         (ull)page->index, (int)row->workflow_id.size,
                         (const char *)row->workflow_id.data);
    }

    /* A function can begin a second listen while its first has yet to get the event. */
    const bool has_timely_taker = row->code.count > 0 && timely_count > 0;
    if (late_count > 0 && !has_timely_taker)
        sim_fail(page->sim, "P7", "entry %llu: %.*s takes an event whose time was over",
                 (ull)page->index, (int)row->workflow_id.size, (const char *)row->workflow_id.data);
}

static void taken(const struct page *page, struct id128 run, const struct journal_event *told)
{
    const struct bytes event = value_of(page, run, told);
    struct run_row row;
    if (!header_before(page, run, &row))
        return;
    totals_count(&page->sim->totals, TOTAL_EVENTS_TAKEN);
    if (was_waiting(page, run, &row, event))
        return;
    if (has_had(page, run, event))
        sim_fail(page->sim, "P7", "entry %llu: %.*s takes event %.*s again", (ull)page->index,
                 (int)row.workflow_id.size, (const char *)row.workflow_id.data,
                 (int)told->detail.size, (const char *)told->detail.data);
    else
        order_check(page, run, &row, event);
}

/* ---- the end of a run ---- */

/* Tasks side by side take an event together, but a turn takes several in a row. */
static bool is_another(const struct journal_event *events, size_t at)
{
    return at == 0 || events[at - 1].kind != EV_EVENT_TAKEN ||
           !bytes_equal(events[at - 1].detail, events[at].detail);
}

/* A failed run keeps the signals that started it, for a retry or for the next run of its ID.
 * Returns their number. */
static size_t kept_note(const struct page *page, struct id128 run)
{
    size_t count = 0;
    for (size_t i = 0; i < page->entry->write_count; i++) {
        const struct row_write *write = &page->entry->writes[i];
        struct run_row row;
        if (write->table != TABLE_INSTANCE || !bytes_equal(write->key, id128_bytes(&run)) ||
            run_row_read(write->value, page->arena, &row) != PAWL_OK || row.status != RUN_FAULTED)
            continue;

        const struct pending_event *arrivals = row.arrivals.elements;
        for (size_t k = 0; k < row.arrivals.count; k++) {
            struct bytes event;
            if (arrivals[k].mode != SIGNAL_INITIAL ||
                !arrival_read(page, run, &row, arrivals[k].value, &event))
                continue;
            signals_keep(page->sim, run, value_map_string(event, BYTES_LITERAL("id")));
            count++;
        }
    }
    return count;
}

static void ended(const struct page *page, const struct journal_record *record)
{
    const struct journal_event *events = record->events.elements;
    size_t left = 0, told = 0;
    struct run_row row;
    if (!header_before(page, record->run, &row))
        return;
    left = row.arrivals.count;
    for (size_t i = 0; i < record->events.count; i++) {
        left += events[i].kind == EV_EVENT_RECEIVED;
        left -= events[i].kind == EV_EVENT_TAKEN && is_another(events, i) &&
                was_waiting(page, record->run, &row, value_of(page, record->run, &events[i]));
        told += events[i].kind == EV_EVENT_DROPPED || events[i].kind == EV_EVENT_FORWARDED;
    }
    if (id128_is_none(row.behind)) /* else a queued run takes the ID, and nothing is kept */
        left -= kept_note(page, record->run);
    if (left != told)
        sim_fail(page->sim, "P7", "entry %llu: %.*s ends with %zu events and tells of %zu",
                 (ull)page->index, (int)row.workflow_id.size, (const char *)row.workflow_id.data,
                 left, told);
}

static void record_read(const struct page *page, const struct row_write *write)
{
    struct journal_record record;
    if (journal_record_read(write->value, page->arena, &record) != PAWL_OK || record.is_past)
        return;
    const struct journal_event *events = record.events.elements;
    for (size_t i = 0; i < record.events.count; i++) {
        const uint8_t kind = events[i].kind;
        if (kind == EV_EVENT_TAKEN && is_another(events, i))
            taken(page, record.run, &events[i]);
        if (kind == EV_WORKFLOW_COMPLETED || kind == EV_WORKFLOW_FAULTED ||
            kind == EV_WORKFLOW_TERMINATED || kind == EV_WORKFLOW_CANCELLED)
            ended(page, &record);
    }
}

/* ---- the end of an event ---- */

static bool listens_at(const struct page *page, const struct task_frame *frame, struct topic topic)
{
    struct listening listening;
    if (frame->listening.size == 0 ||
        codec_decode(&schema_listening, frame->listening, page->arena, &listening, NULL) != PAWL_OK)
        return false;
    const struct listening_filter *filters = listening.filters.elements;
    for (size_t i = 0; i < listening.filters.count; i++)
        if (filters[i].topic.question == topic.question && filters[i].topic.answer == topic.answer)
            return true;
    return false;
}

/* A task of the run has listened at the topic since before then, busy or not. */
static bool has_listened(const struct page *page, struct id128 run, struct topic topic,
                         uint64_t until_us)
{
    struct run_row row;
    if (!header_before(page, run, &row))
        return false;
    const struct token_row *tokens = row.tokens.elements;
    for (size_t i = 0; i < row.tokens.count; i++) {
        const struct task_frame *frames = tokens[i].frames.elements;
        for (size_t k = 0; k < tokens[i].frames.count; k++)
            if (frames[k].started_us < until_us && listens_at(page, &frames[k], topic))
                return true;
    }
    return false;
}

static void event_gone(const struct page *page, const struct row_write *write)
{
    enum { RUNS_MAX = 256 };
    const struct event_number number = key_topic_number(write->key);
    struct event_id_row known;
    struct bytes event;
    if (!event_before(page, number, &event) || !id_before(page, event, &known))
        return;
    if (page->entry->clock_us < known.until_us)
        sim_fail(page->sim, "P7", "entry %llu: event %llu is deleted before its time to live ends",
                 (ull)page->index, (ull)number.index);
    if (known.closed_us != 0)
        totals_count(&page->sim->totals, TOTAL_EVENTS_OWED);
    for (size_t at = 0; at < known.topics.size; at += TOPIC_BYTES) {
        const struct topic topic = topic_at(known.topics, at);
        struct row rows[RUNS_MAX];
        const size_t count = rows_before(page, TABLE_TOPIC,
                                         key_topic_runs(page->arena, space, topic), rows, RUNS_MAX);
        for (size_t i = 0; i < count; i++)
            if (has_listened(page, key_topic_listener(rows[i].key), topic, known.until_us) &&
                !has_had(page, key_topic_listener(rows[i].key), event))
                sim_fail(page->sim, "P7", "entry %llu: event %llu goes, and not all have had it",
                         (ull)page->index, (ull)number.index);
    }
}

void hearing_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {.limit = 0};
    const struct page page = {sim, index, entry, &arena};
    const struct bytes counted = key_events(&arena, space);
    for (size_t i = 0; i < entry->write_count && !sim_has_failed(sim); i++) {
        const struct row_write *write = &entry->writes[i];
        if (write->table == TABLE_JOURNAL && !write->is_deleted)
            record_read(&page, write);
        else if (write->table == TABLE_EVENT && write->is_deleted &&
                 !bytes_equal(write->key, counted))
            event_gone(&page, write);
    }
    arena_done(&arena);
}
