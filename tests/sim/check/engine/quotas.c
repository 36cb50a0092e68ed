#include "tests/sim/check/engine/quotas.h"

#include <assert.h>

#include "proto/text/json.h"
#include "tests/sim/actors/definitions.h"
#include "tests/sim/sim.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/code/pages.h"
#include "workflow/rows/overflow/backlog.h"
#include "workflow/rows/quota.h"
#include "workflow/rows/topic.h"
#include "workflow/rows/values/member_row.h"

typedef unsigned long long ull;

enum { RECOUNT_ENTRIES = 256 }; /* a sum that is wrong stays so */

struct page { /* one entry while it is read */
    struct sim *sim;
    uint64_t index;
    struct arena *arena;
    struct quota_row before, after;
};

static const struct bytes space = BYTES_INITIAL(SIM_NAMESPACE);

void quotas_encode(size_t which, struct buffer *out)
{
    static const char *const documents[SIM_QUOTAS + SIM_EVENT_BUDGETS] = {
        "{\"open\": 1000000}",
        "{\"open\": 2}",
        "{\"open\": 10, \"starts\": \"5/s\"}",
        "{\"starts\": \"2/s\", \"burst\": 1}",
        "{\"stored\": \"20KiB\"}",
        "{\"stored\": \"100KiB\", \"open\": 20}",
        "{\"payload\": 400}", /* the others remove it */
        [SIM_QUOTAS] = "{\"events\": 100}",
        "{\"events\": \"2KiB\"}",
        "{\"events\": \"7KiB\", \"dedup\": \"90s\"}",
    };
    struct buffer document = {0};
    if (documents[which] != NULL) {
        const enum pawl_error error =
            json_read(bytes_string(documents[which]), NULL, &document, NULL);
        assert(error == PAWL_OK);
    }
    codec_encode(&schema_quota, &(struct msg_quota){space, buffer_bytes(&document)}, out);
    buffer_done(&document);
}

static bool quota_get(const struct sim *sim, uint64_t index, struct quota_row *row_out)
{
    const struct chain *chain = &sim->chain;
    struct arena arena = {0};
    struct bytes value;
    const bool is_there = chain->port.get(chain->port.self, chain_snapshot(chain, index),
                                          TABLE_QUOTA, space, &value) == PAWL_OK &&
                          codec_decode(&schema_quota_row, value, &arena, row_out, NULL) == PAWL_OK;
    arena_done(&arena);
    return is_there;
}

/* ---- counted ---- */

/* Returns the bytes that count of a row in TABLE_TAKEN: those of a turn, a page or a reply. */
static size_t taken_size(const struct page *page, struct id128 run, const struct row *row)
{
    const struct bytes value = row->value, turn = key_code_turn(page->arena, run, 0);
    const struct bytes kind = bytes_of(row->key.data, turn.size - sizeof(uint64_t));
    if (bytes_have_prefix(turn, kind) ||
        bytes_have_prefix(key_code_page(page->arena, run, 0), kind))
        return value.size;

    /* A detached step leaves a sum of 8 bytes and an outcome. No reply here looks like that. */
    const bool is_sum = value.size == 8 || (value.size > 8 && value.data[8] < ' ');
    const bool is_answer =
        value.size > 0 && (value.data[0] == REPLY_SENT || value.data[0] == REPLY_REFUSED);
    return is_answer && !is_sum ? value.size - 1 : 0;
}

static size_t held_size(const struct page *page, const struct row *holder)
{
    const struct chain *chain = &page->sim->chain;
    struct rows_view over = {.rows = &chain->port, .snapshot = chain_snapshot(chain, page->index)};
    const struct view view = rows_view_of(&over);
    struct large_member member;
    return large_member_find(&(struct changes){.view = &view, .arena = page->arena},
                             holder->key.data + sizeof(struct id128), &member) == PAWL_OK
               ? member.handle.size
               : 0;
}

/* The rows of a backlog have the IDs of its queues, and count for the run that lists those. */
static size_t backlog_size(const struct page *page, struct bytes header)
{
    const struct chain *chain = &page->sim->chain;
    struct run_row run;
    size_t size = 0;
    if (run_row_read(header, page->arena, &run) != PAWL_OK || run_backlog(&run) == NULL)
        return 0;

    const struct list list = run_backlog(&run)->queues;
    const struct backlog_queue *queues = list.elements;
    for (size_t i = 0; i < list.count; i++) {
        const struct bytes prefix = id128_bytes(&queues[i].id);
        struct row *rows = arena_array(page->arena, queues[i].count + 1, sizeof *rows);
        size_t count = 0;
        (void)!chain->port.scan(chain->port.self, chain_snapshot(chain, page->index), TABLE_TAKEN,
                                prefix, key_end(page->arena, prefix), false, queues[i].count + 1,
                                rows, &count);
        while (count > 0)
            size += rows[--count].value.size;
    }
    return size;
}

static void row_count(const struct page *page, enum row_table table, const struct row *row,
                      struct quota_use *use)
{
    const struct chain *chain = &page->sim->chain;
    struct journal_link link = {.time_us = 0};
    struct ending run;
    struct bytes header;
    if (table != TABLE_JOURNAL)
        memcpy(link.run.byte, row->key.data, sizeof link.run.byte);
    else if (codec_decode(&schema_journal_link, row->value, page->arena, &link, NULL) != PAWL_OK)
        return;
    if (chain->port.get(chain->port.self, chain_snapshot(chain, page->index), TABLE_INSTANCE,
                        id128_bytes(&link.run), &header) != PAWL_OK ||
        codec_decode(&schema_ending, header, page->arena, &run, NULL) != PAWL_OK ||
        run.status == RUN_FORGOTTEN || !bytes_equal(run.namespace_name, space))
        return;
    use->open_count += table == TABLE_INSTANCE && run_status_is_open(run.status);
    if (table == TABLE_INSTANCE && page->sim->plan.has_overflow)
        use->stored_bytes += (int64_t)backlog_size(page, header);
    use->stored_bytes += (int64_t)(table == TABLE_TAKEN    ? taken_size(page, link.run, row)
                                   : table == TABLE_HOLDER ? held_size(page, row)
                                                           : row->value.size);
}

static void table_count(const struct page *page, enum row_table table, struct quota_use *use)
{
    enum { PAGE = 64 };
    const struct chain *chain = &page->sim->chain;
    const struct bytes none = {NULL, 0};
    struct bytes begin = none;
    struct row rows[PAGE];
    for (size_t count = PAGE; count == PAGE;) {
        if (chain->port.scan(chain->port.self, chain_snapshot(chain, page->index), table, begin,
                             none, false, PAGE, rows, &count) != PAWL_OK)
            return;
        for (size_t i = 0; i < count; i++)
            row_count(page, table, &rows[i], use);
        if (count > 0)
            begin = arena_next(page->arena, rows[count - 1].key);
    }
}

static void count_check(const struct page *page)
{
    const struct quota_use *said = &page->after.used;
    struct quota_use use = {0, 0};
    table_count(page, TABLE_INSTANCE, &use);
    table_count(page, TABLE_VALUE, &use);
    table_count(page, TABLE_JOURNAL, &use);
    table_count(page, TABLE_TAKEN, &use);
    table_count(page, TABLE_HOLDER, &use);
    const bool is_more = said->open_count > use.open_count || said->stored_bytes > use.stored_bytes;
    const bool is_less = said->open_count < use.open_count || said->stored_bytes < use.stored_bytes;
    if (is_more || (is_less && quota_is_counted(&page->after)))
        sim_fail(page->sim, "quota",
                 "entry %llu counts %llu open runs and %llu bytes, there are %llu and %llu",
                 (ull)page->index, (ull)said->open_count, (ull)said->stored_bytes,
                 (ull)use.open_count, (ull)use.stored_bytes);
}

/* ---- held ---- */

static void rate_check(const struct page *page, uint64_t now_us)
{
    const struct quota_rule *rule = &page->before.rule;
    struct quotas *quotas = &page->sim->quotas;
    const double regained =
        (double)(now_us - quotas->spent_us) * rule->starts / (double)rule->starts_us;
    quotas->spent = (quotas->spent > regained ? quotas->spent - regained : 0) + 1;
    quotas->spent_us = now_us;
    if (quotas->spent > rule->burst + 0.001)
        sim_fail(page->sim, "quota", "entry %llu begins a run too early", (ull)page->index);
}

/* Returns true if the entry terminates a run, whose slot a start can take. */
static bool frees_slot(const struct page *page, const struct entry *entry)
{
    struct run_row run;
    for (size_t i = 0; i < entry->write_count; i++)
        if (entry->writes[i].table == TABLE_INSTANCE && !entry->writes[i].is_deleted &&
            run_row_read(entry->writes[i].value, page->arena, &run) == PAWL_OK &&
            run.status == RUN_TERMINATED)
            return true;
    return false;
}

/* Returns true if the new run follows one of its ID that the entry completes. It needs no quota. */
static bool is_successor(const struct page *page, const struct entry *entry,
                         const struct run_row *new_run)
{
    struct run_row run;
    const struct plan *plan = &page->sim->plan;
    const bool has_successors = plan->has_signals || plan->has_functions || plan->has_overflow;
    for (size_t i = 0; i < entry->write_count && has_successors; i++)
        if (entry->writes[i].table == TABLE_INSTANCE && !entry->writes[i].is_deleted &&
            !entry->writes[i].is_new &&
            run_row_read(entry->writes[i].value, page->arena, &run) == PAWL_OK &&
            run.status == RUN_COMPLETED && bytes_equal(run.workflow_id, new_run->workflow_id))
            return true;
    return false;
}

static void start_check(const struct page *page, struct bytes header, const struct entry *entry)
{
    const struct quota_rule *rule = &page->before.rule;
    const struct quota_use *used = &page->before.used;
    struct run_row run;
    if (run_row_read(header, page->arena, &run) != PAWL_OK ||
        !bytes_equal(run.namespace_name, space) || is_successor(page, entry, &run))
        return;
    totals_count(&page->sim->totals, TOTAL_QUOTA_STARTS);
    if ((rule->open_count > 0 &&
         (uint64_t)used->open_count >= rule->open_count + frees_slot(page, entry)) ||
        (rule->stored_bytes > 0 && (uint64_t)used->stored_bytes >= rule->stored_bytes))
        sim_fail(page->sim, "quota", "entry %llu begins a run beside %llu open ones and %llu bytes",
                 (ull)page->index, (ull)used->open_count, (ull)used->stored_bytes);
    if (rule->starts > 0 && id128_is_none(run.parent.run))
        rate_check(page, entry->clock_us);
}

/* ---- the event budget ---- */

static void budget_check(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct rows_view over = {.rows = &sim->chain.port,
                             .snapshot = chain_snapshot(&sim->chain, index)};
    const struct view view = rows_view_of(&over);
    struct arena arena = {0};
    struct quota_row quota;
    struct events_row kept = {.count = 0};
    bool is_published = false, is_emitted = false;
    for (size_t i = 0; i < entry->write_count; i++) {
        is_published |= entry->writes[i].table == TABLE_EVENT && entry->writes[i].is_new;
        is_emitted |= entry->writes[i].table == TABLE_INSTANCE;
    }
    if (!is_published || !quota_get(sim, index, &quota) || quota.rule.event_bytes == 0)
        return;
    uint64_t used = 0, count = 0;
    struct row row = {.key = key_events(&arena, space)};
    if (view.get(view.self, TABLE_EVENT, row.key, &row.value) != PAWL_OK ||
        codec_decode(&schema_events_row, row.value, &arena, &kept, NULL) != PAWL_OK)
        sim_fail(sim, "quota", "entry %llu keeps an event without counting it", (ull)index);
    const struct bytes end = key_end(&arena, key_name(&arena, space, bytes_of(NULL, 0)));
    for (size_t found; view.scan(view.self, TABLE_EVENT, arena_next(&arena, row.key), end, 1, &row,
                                 &found) == PAWL_OK &&
                       found > 0;
         count++) {
        struct event_row event;
        if (codec_decode(&schema_event_row, row.value, &arena, &event, NULL) == PAWL_OK)
            used += event.event.size + EVENT_OVERHEAD_BYTES;
    }
    totals_count(&sim->totals, is_emitted && used > quota.rule.event_bytes ? TOTAL_BUDGET_RESERVE
                                                                           : TOTAL_BUDGET_EVENTS);
    if (used != quota_event_use(&kept))
        sim_fail(sim, "quota", "entry %llu counts %llu bytes of events, there are %llu", (ull)index,
                 (ull)quota_event_use(&kept), (ull)used);
    else if (count > 1 && used > quota.rule.event_bytes * (is_emitted ? 2 : 1))
        sim_fail(sim, "quota", "entry %llu keeps %llu bytes of events under a budget of %llu",
                 (ull)index, (ull)used, (ull)quota.rule.event_bytes);
    arena_done(&arena);
}

void quotas_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {0};
    struct page page = {.sim = sim, .index = index, .arena = &arena};
    if (!quota_get(sim, index, &page.after))
        return;
    (void)quota_get(sim, index - 1, &page.before);
    if (page.before.rule.starts != page.after.rule.starts || sim->quotas.first != sim->chain.first)
        sim->quotas = (struct quotas){.first = sim->chain.first};
    for (size_t i = 0; i < entry->write_count; i++)
        if (entry->writes[i].table == TABLE_INSTANCE && entry->writes[i].is_new)
            start_check(&page, entry->writes[i].value, entry);
    if (index % RECOUNT_ENTRIES == 0 || page.before.census.index != page.after.census.index)
        count_check(&page);
    budget_check(sim, index, entry);
    arena_done(&arena);
}

bool quotas_are_counted(const struct sim *sim)
{
    struct quota_row row;
    return !quota_get(sim, chain_last_index(&sim->chain), &row) || quota_is_counted(&row);
}
