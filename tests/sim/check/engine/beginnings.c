#include "tests/sim/check/engine/beginnings.h"

#include "tests/sim/actors/definitions.h"
#include "tests/sim/must.h"
#include "tests/sim/sim.h"
#include "workflow/rows/state.h"
#include "workflow/rows/topic.h"

typedef unsigned long long ull;

enum { ID_BYTES_MAX = 64 };

struct news {
    struct event_number number;
    char id[ID_BYTES_MAX], source[ID_BYTES_MAX];
    uint64_t n;
    bool is_heard; /* by all schedules */
    bool is_gone;
    unsigned heard_count, paired_count; /* workflows that it has begun */
};

struct page { /* one entry while it is read */
    struct sim *sim;
    uint64_t index;
    const struct entry *entry;
    struct arena *arena;
};

static const struct bytes space = BYTES_INITIAL(SIM_NAMESPACE);

void beginnings_done(struct beginnings *beginnings)
{
    free(beginnings->news);
    *beginnings = (struct beginnings){.news = NULL};
}

static void text_copy(char out[ID_BYTES_MAX], struct bytes event, const char *key)
{
    const struct bytes text = value_map_string(event, bytes_string(key));
    snprintf(out, ID_BYTES_MAX, "%.*s", (int)text.size, (const char *)text.data);
}

/* ---- events ---- */

static void event_came(const struct page *page, const struct row_write *write)
{
    struct beginnings *beginnings = &page->sim->beginnings;
    struct event_row row;
    int64_t n = -1;
    if (codec_decode(&schema_event_row, write->value, page->arena, &row, NULL) != PAWL_OK ||
        !bytes_equal(value_map_string(row.event, BYTES_LITERAL("type")), BYTES_LITERAL("news")))
        return;
    if (beginnings->news_count == beginnings->news_capacity) {
        beginnings->news_capacity = beginnings->news_capacity * 2 + 64;
        beginnings->news =
            must_resize(beginnings->news, beginnings->news_capacity * sizeof *beginnings->news);
    }
    struct news *news = &beginnings->news[beginnings->news_count++];
    const struct bytes data = value_map_part(row.event, BYTES_LITERAL("data"));
    (void)value_integer(value_map_part(data, BYTES_LITERAL("n")), &n);
    *news = (struct news){.number = key_topic_number(write->key), .n = (uint64_t)n};
    text_copy(news->id, row.event, "id");
    text_copy(news->source, row.event, "source");
}

static struct news *news_at(const struct page *page, struct event_number number)
{
    const struct beginnings *beginnings = &page->sim->beginnings;
    for (size_t i = 0; i < beginnings->news_count; i++)
        if (beginnings->news[i].number.index == number.index &&
            beginnings->news[i].number.ordinal == number.ordinal)
            return &beginnings->news[i];
    return NULL;
}

static void event_went(const struct page *page, const struct row_write *write)
{
    struct news *news = news_at(page, key_topic_number(write->key));
    const uint64_t since = page->sim->beginnings.heard_since;
    if (news == NULL)
        return;
    news->is_gone = true;
    if (since != 0 && news->number.index > since && news->heard_count == 0)
        sim_fail(page->sim, "P7", "entry %llu: the event %s goes, and has begun no workflow",
                 (ull)page->index, news->id);
}

/* No two wait for each other. */
static void event_heard(const struct page *page, const struct row_write *write)
{
    const struct beginnings *beginnings = &page->sim->beginnings;
    struct event_id_row row;
    struct news *heard;
    if (codec_decode(&schema_event_id_row, write->value, page->arena, &row, NULL) != PAWL_OK ||
        row.topics.size == 0 || row.telling > 0 || (heard = news_at(page, row.number)) == NULL)
        return;
    heard->is_heard = true;
    heard->is_gone = row.closed_us != 0; /* it stays for tasks alone */
    for (size_t i = 0; i < beginnings->news_count && heard->paired_count == 0 && !heard->is_gone;
         i++) {
        const struct news *other = &beginnings->news[i];
        if (other != heard && other->is_heard && !other->is_gone && other->paired_count == 0 &&
            other->n == heard->n && beginnings->paired_since != 0 &&
            other->number.index > beginnings->paired_since &&
            heard->number.index > beginnings->paired_since)
            sim_fail(page->sim, "P7", "entry %llu: the events %s and %s wait for each other",
                     (ull)page->index, heard->id, other->id);
    }
}

/* ---- workflows ---- */

/* The newest one of that name, which is there still. */
static struct news *news_named(const struct page *page, struct bytes event)
{
    const struct beginnings *beginnings = &page->sim->beginnings;
    char id[ID_BYTES_MAX], source[ID_BYTES_MAX];
    text_copy(id, event, "id");
    text_copy(source, event, "source");
    for (size_t i = beginnings->news_count; i > 0; i--) {
        struct news *news = &beginnings->news[i - 1];
        if (!news->is_gone && strcmp(news->id, id) == 0 && strcmp(news->source, source) == 0)
            return news;
    }
    return NULL;
}

static struct bytes input_of(const struct page *page, struct id128 run, const struct run_row *row)
{
    const struct bytes key = key_run_number(page->arena, run, row->input);
    const struct bytes inlined = inlined_value(&row->values, row->input);
    for (size_t i = 0; i < page->entry->write_count && inlined.size == 0; i++) {
        const struct row_write *write = &page->entry->writes[i];
        if (write->table == TABLE_VALUE && bytes_equal(write->key, key))
            return write->value;
    }
    return inlined;
}

static void run_began(const struct page *page, struct id128 run, const struct run_row *row)
{
    const bool is_pair = bytes_equal(row->definition, BYTES_LITERAL(SIM_PAIRED));
    struct value_cursor cursor = value_cursor_of(input_of(page, run, row));
    struct value_head head;
    if (!is_pair && !bytes_equal(row->definition, BYTES_LITERAL(SIM_HEARD)))
        return;
    totals_count(&page->sim->totals, TOTAL_EVENTS_BEGAN);
    if (value_next(&cursor, &head) != PAWL_OK || head.count != (is_pair ? 2 : 1))
        sim_fail(page->sim, "P7", "entry %llu: a workflow begins with %u events", (ull)page->index,
                 (unsigned)head.count);
    for (uint32_t i = 0; i < head.count && !sim_has_failed(page->sim); i++) {
        struct bytes event;
        struct news *news = value_take(&cursor, &event) == PAWL_OK ? news_named(page, event) : NULL;
        if (news == NULL || ++*(is_pair ? &news->paired_count : &news->heard_count) > 1)
            sim_fail(page->sim, "P7", "entry %llu: %s", (ull)page->index,
                     news == NULL ? "an event that is not there begins a workflow"
                                  : "an event begins a second workflow");
    }
}

static void header_read(const struct page *page, const struct row_write *write)
{
    struct run_row row;
    struct id128 run;
    memcpy(run.byte, write->key.data, sizeof run.byte);
    if (write->is_new && run_row_read(write->value, page->arena, &row) == PAWL_OK &&
        row.is_scheduled)
        run_began(page, run, &row);
}

/* Only a quota makes these schedules miss events: the one that is heard, and who waited for it. */
static void events_missed(const struct page *page, bool is_pair)
{
    bool has_quota = false;
    for (size_t i = 0; i < page->entry->write_count; i++)
        has_quota |= page->entry->writes[i].table == TABLE_QUOTA;
    for (size_t i = 0; i < page->entry->write_count && has_quota; i++) {
        const struct row_write *write = &page->entry->writes[i];
        struct event_id_row row;
        struct news *news = NULL;
        if (write->table == TABLE_TOPIC && write->is_deleted)
            news = news_at(page, key_topic_number(write->key));
        else if (write->table == TABLE_EVENT_ID &&
                 codec_decode(&schema_event_id_row, write->value, page->arena, &row, NULL) ==
                     PAWL_OK &&
                 (is_pair || row.until_us <= page->entry->clock_us))
            news = news_at(page, row.number);
        if (news != NULL)
            ++*(is_pair ? &news->paired_count : &news->heard_count);
    }
}

static void schedule_read(const struct page *page, const struct row_write *write)
{
    struct beginnings *beginnings = &page->sim->beginnings;
    struct schedule_row row;
    if (codec_decode(&schema_schedule_row, write->value, page->arena, &row, NULL) != PAWL_OK)
        return;
    const bool is_pair =
        bytes_equal(write->key, key_name(page->arena, space, BYTES_LITERAL(SIM_PAIRED)));
    if (!is_pair &&
        !bytes_equal(write->key, key_name(page->arena, space, BYTES_LITERAL(SIM_HEARD))))
        return;
    uint64_t *missed = is_pair ? &beginnings->paired_missed : &beginnings->heard_missed;
    *(is_pair ? &beginnings->paired_since : &beginnings->heard_since) = row.since_index;
    if (row.missed_count > *missed)
        events_missed(page, is_pair);
    *missed = row.missed_count;
}

static void write_read(const struct page *page, const struct row_write *write)
{
    if (write->table == TABLE_EVENT)
        (write->is_deleted ? event_went : event_came)(page, write);
    else if (write->table == TABLE_INSTANCE && !write->is_deleted)
        header_read(page, write);
    else if (write->table == TABLE_SCHEDULE && !write->is_deleted)
        schedule_read(page, write);
}

void beginnings_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {.limit = 0};
    const struct page page = {sim, index, entry, &arena};
    for (size_t i = 0; i < entry->write_count && !sim_has_failed(sim); i++)
        write_read(&page, &entry->writes[i]);
    for (size_t i = 0; i < entry->write_count && !sim_has_failed(sim); i++)
        if (entry->writes[i].table == TABLE_EVENT_ID && !entry->writes[i].is_deleted)
            event_heard(&page, &entry->writes[i]);
    timetables_entry(sim, index, entry, &arena);
    arena_done(&arena);
}
