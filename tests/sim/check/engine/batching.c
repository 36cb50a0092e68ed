#include "tests/sim/check/engine/batching.h"

#include "tests/sim/sim.h"
#include "workflow/rows/batch.h"

typedef unsigned long long ull;

struct page { /* one entry while it is read */
    struct sim *sim;
    uint64_t index;
    const struct entry *entry;
    struct arena *arena;
};

struct move { /* of a batch, by one entry */
    struct batch_row row;
    struct batch_progress before, after;
};

/* As it was before the entry. */
static bool row_before(const struct page *page, enum row_table table, struct bytes key,
                       const struct schema *schema, void *row_out)
{
    const struct chain *chain = &page->sim->chain;
    struct bytes value;
    return chain->port.get(chain->port.self, chain_snapshot(chain, page->index - 1), table, key,
                           &value) == PAWL_OK &&
           codec_decode(schema, value, page->arena, row_out, NULL) == PAWL_OK;
}

static uint64_t count_of(const struct batch_progress *progress)
{
    return progress->done_count + progress->passed_count + progress->refused_count;
}

/* The next id, the other way than a batch goes. */
static struct id128 id_behind(struct id128 id)
{
    for (size_t i = sizeof id.byte; i-- > 0 && ++id.byte[i] == 0;)
        continue;
    return id;
}

/* As SIM_BATCH_QUERY has it; any other query of the simulator names one definition. No run ever
 * changes its own. */
static bool is_wanted(struct bytes query, struct bytes definition)
{
    static const struct bytes is = BYTES_INITIAL("definition = ");
    if (bytes_have_prefix(query, is))
        return bytes_equal(bytes_of(query.data + is.size, query.size - is.size), definition);
    return !bytes_equal(definition, BYTES_LITERAL("chain")) &&
           !bytes_equal(definition, BYTES_LITERAL("nap")) &&
           !bytes_equal(definition, BYTES_LITERAL("saga"));
}

static bool is_meant(const struct batch_row *row, const struct run_row *run)
{
    return run->status != RUN_FORGOTTEN && run->started_us < row->begun_us &&
           bytes_equal(run->namespace_name, row->asked.namespace_name) &&
           is_wanted(row->asked.query, run->definition);
}

/* Its start was still being computed when the batch began, which may take it or not. */
static bool was_under_way(const struct page *page, const struct batch_row *row,
                          const struct run_row *run)
{
    struct journal_record record = {.previous_index = run->last_index,
                                    .previous_ordinal = run->last_ordinal};
    while (record.previous_index != 0) {
        const struct bytes key =
            key_journal(page->arena, record.previous_index, record.previous_ordinal);
        if (!row_before(page, TABLE_JOURNAL, key, &schema_journal_record, &record))
            return false;
        if (record.time_us >= row->begun_us &&
            record.time_us - record.computed_us == run->started_us)
            return true;
    }
    return false;
}

/* Of the ids from first to last the batch has come to one at most. */
static void passed_check(const struct page *page, const struct move *move, struct id128 first,
                         struct id128 last, const struct id128 *asked)
{
    enum { PAGE = 64 };
    const struct chain *chain = &page->sim->chain;
    struct row rows[PAGE];
    struct bytes begin = id128_bytes(&first);
    const struct id128 behind = id_behind(last);
    for (size_t count = PAGE; count == PAGE;) {
        if (chain->port.scan(chain->port.self, chain_snapshot(chain, page->index - 1),
                             TABLE_INSTANCE, begin, id128_bytes(&behind), false, PAGE, rows,
                             &count) != PAWL_OK)
            return;
        for (size_t i = 0; i < count; i++) {
            struct run_row run;
            if (run_row_read(rows[i].value, page->arena, &run) == PAWL_OK &&
                is_meant(&move->row, &run) && memcmp(rows[i].key.data, asked, 16) != 0 &&
                !was_under_way(page, &move->row, &run))
                sim_fail(page->sim, "batch", "entry %llu leaves %.*s out", (ull)page->index,
                         (int)run.workflow_id.size, (const char *)run.workflow_id.data);
        }
        if (count > 0)
            begin = arena_next(page->arena, rows[count - 1].key);
    }
}

static void run_check(const struct page *page, const struct move *move, struct id128 id)
{
    const struct chain *chain = &page->sim->chain;
    struct bytes header;
    struct run_row run = {.status = RUN_FORGOTTEN};
    if (move->after.done_count == move->before.done_count)
        return;
    totals_count(&page->sim->totals, TOTAL_BATCHED);
    if (chain->port.get(chain->port.self, chain_snapshot(chain, page->index - 1), TABLE_INSTANCE,
                        id128_bytes(&id), &header) != PAWL_OK ||
        run_row_read(header, page->arena, &run) != PAWL_OK || run.started_us > move->row.begun_us ||
        (run.started_us < move->row.begun_us && !is_meant(&move->row, &run)))
        sim_fail(page->sim, "batch", "entry %llu asks %.*s, which is not meant", (ull)page->index,
                 (int)run.workflow_id.size, (const char *)run.workflow_id.data);
}

/* A batch with a list has counted exactly the lines before its offset, and all at its end. */
static void list_check(const struct page *page, const struct move *move)
{
    const struct bytes list = move->row.asked.list;
    const size_t end = move->after.state == BATCH_IS_DONE ? list.size : move->after.offset;
    uint64_t line_count = 0;
    for (size_t i = 0; i < end && i < list.size; i++)
        line_count += list.data[i] == '\n';
    if (count_of(&move->after) != line_count)
        sim_fail(page->sim, "batch", "entry %llu repeats or omits a listed run", (ull)page->index);
}

static void move_check(const struct page *page, const struct move *move)
{
    const struct id128 none = {{0}};
    const struct id128 from = move->before.next, to = move->after.next;
    const uint64_t count = count_of(&move->after) - count_of(&move->before);
    const bool is_last = move->after.state == BATCH_IS_DONE;
    const struct id128 asked = count > 0 ? id_behind(to) : none;
    if (count > 1 || memcmp(to.byte, from.byte, 16) > 0 ||
        (count == 1 && memcmp(asked.byte, from.byte, 16) > 0)) {
        sim_fail(page->sim, "batch", "entry %llu comes to %llu runs, or to one again",
                 (ull)page->index, (ull)count);
        return;
    }
    if (count == 1)
        run_check(page, move, asked);
    if (is_last || memcmp(to.byte, from.byte, 16) < 0)
        passed_check(page, move, is_last ? none : id_behind(to), from, &asked);
}

/* How many acts a batch has asked for in this entry. */
static uint64_t act_count(const struct page *page)
{
    uint64_t count = 0;
    for (size_t i = 0; i < page->entry->write_count; i++) {
        const struct row_write *write = &page->entry->writes[i];
        struct journal_record record;
        if (write->table != TABLE_JOURNAL || write->is_deleted ||
            journal_record_read(write->value, page->arena, &record) != PAWL_OK || record.is_past)
            continue;
        const struct journal_event *events = record.events.elements;
        for (size_t k = 0; k < record.events.count; k++)
            count += events[k].kind == EV_CONTROLLED &&
                     bytes_equal(events[k].detail, BYTES_LITERAL(SIM_BATCH_REASON));
    }
    return count;
}

void batching_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {.limit = 0};
    const struct page page = {sim, index, entry, &arena};
    uint64_t done_count = 0;
    for (size_t i = 0; i < entry->write_count && !sim_has_failed(sim); i++) {
        const struct row_write *write = &entry->writes[i];
        struct move move = {.before = {.state = 0}};
        if ((write->table != TABLE_BATCH && write->table != TABLE_BATCH_OPEN) ||
            write->is_deleted ||
            !row_before(&page, TABLE_BATCH, write->key, &schema_batch_row, &move.row) ||
            !row_before(&page, TABLE_BATCH_OPEN, write->key, &schema_batch_progress, &move.before))
            continue;
        const bool has_ended = write->table == TABLE_BATCH;
        struct batch_row ended;
        if (codec_decode(has_ended ? &schema_batch_row : &schema_batch_progress, write->value,
                         &arena, has_ended ? (void *)&ended : &move.after, NULL) != PAWL_OK)
            sim_fail(sim, "batch", "entry %llu has a batch that cannot be read", (ull)index);
        if (has_ended)
            move.after = ended.end;
        done_count += move.after.done_count - move.before.done_count;
        if (move.row.listed_count > 0)
            list_check(&page, &move);
        else
            move_check(&page, &move);
    }
    if (!sim_has_failed(sim) && act_count(&page) > done_count)
        sim_fail(sim, "batch", "entry %llu asks more than its batch counts", (ull)index);
    arena_done(&arena);
}

bool batching_is_over(const struct sim *sim)
{
    const struct chain *chain = &sim->chain;
    const struct bytes none = {NULL, 0};
    struct row row;
    size_t count = 0;
    return chain->port.scan(chain->port.self, chain_snapshot(chain, chain_last_index(chain)),
                            TABLE_BATCH_OPEN, none, none, false, 1, &row, &count) == PAWL_OK &&
           count == 0;
}
