#include "workflow/query/effects/lasting_work.h"

#include <string.h>

#include "proto/base/array.h"
#include "proto/reasons/details.h"
#include "proto/value/counted.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/definition.h"
#include "workflow/run/eval/cache.h"

/* Each step is compared with each compensation, and the records stay in memory. */
enum { RECORDS_MAX = 2000, STEPS_MAX = 1000 };

/* A completed step, or a compensation that is completed or pending. */
struct work {
    struct bytes task, identity, items, type;
    uint32_t step;
    bool is_compensation;
    bool is_done_with; /* it was reversed, has reversed its step, or has been counted */
};

struct ledger {
    struct query *query;
    struct work *entries; /* newest first */
    size_t count, capacity;
};

static enum pawl_error work_add(struct ledger *ledger, struct work work)
{
    ARENA_RESERVE(ledger->query->arena, &ledger->entries, &ledger->capacity, ledger->count + 1);

    ledger->entries[ledger->count++] = work;
    return PAWL_OK;
}

static enum pawl_error event_take(struct ledger *ledger, const struct journal_event *event)
{
    if (event->kind == EV_STEP_COMPLETED)
        return work_add(ledger, (struct work){.task = event->task,
                                              .identity = event_identity(event),
                                              .items = event->items,
                                              .type = event->type,
                                              .step = event->step});

    /* Only the start of a step shows that it compensates. */
    if (event->kind == EV_STEP_SCHEDULED &&
        bytes_equal(event->detail, BYTES_LITERAL(DETAIL_COMPENSATION)))
        for (size_t i = 0; i < ledger->count; i++)
            ledger->entries[i].is_compensation |= ledger->entries[i].step == event->step;
    return PAWL_OK;
}

static enum pawl_error history_read(struct ledger *ledger, const struct run_row *row,
                                    bool *is_partial_out)
{
    struct query *query = ledger->query;
    struct journal_record record = {.previous_index = row->last_index,
                                    .previous_ordinal = row->last_ordinal};

    for (size_t read = 0; record.previous_index != 0; read++) {
        struct bytes value;
        const struct bytes key =
            key_journal(query->arena, record.previous_index, record.previous_ordinal);
        if (read == RECORDS_MAX || ledger->count >= STEPS_MAX)
            break;

        const enum pawl_error error = changes_get(&query->rows, TABLE_JOURNAL, key, &value);
        if (error == PAWL_E_NOT_FOUND)
            break;
        TRY(error);
        TRY(journal_record_read(value, query->arena, &record));

        const struct journal_event *events = record.events.elements;
        for (size_t i = record.events.count; i-- > 0;)
            TRY(event_take(ledger, &events[i]));
    }

    *is_partial_out = record.previous_index != 0;
    return PAWL_OK;
}

static enum pawl_error pending_add(struct ledger *ledger, const struct query_run *run)
{
    struct query *query = ledger->query;
    const struct pending_undo *undos = run->row.undos.elements;

    for (size_t i = 0; i < run->row.undos.count; i++) {
        struct undo_row undo;
        if (undos[i].is_commit)
            continue;

        TRY(changes_get_row(&query->rows, TABLE_COMPENSATION,
                            key_run_number(query->arena, run->id, undos[i].number),
                            &schema_undo_row, &undo));
        const struct bytes identity = undo.name.pointer.size > 0 ? undo.name.pointer : undo.pointer;
        TRY(work_add(
            ledger,
            (struct work){.identity = identity, .items = undo.items, .is_compensation = true}));
    }
    return PAWL_OK;
}

static bool is_inside(struct bytes task, struct bytes outer)
{
    return task.size > outer.size && task.data[outer.size] == '/' &&
           memcmp(task.data, outer.data, outer.size) == 0;
}

/* A compensation reverses one visit of its step, or all the steps of its reusable task. */
static void reversal_apply(struct ledger *ledger, struct work *compensation)
{
    for (size_t i = 0; i < ledger->count && !compensation->is_done_with; i++) {
        struct work *work = &ledger->entries[i];
        if (work->is_compensation || work->is_done_with)
            continue;

        compensation->is_done_with = bytes_equal(work->identity, compensation->identity) &&
                                     bytes_equal(work->items, compensation->items);
        work->is_done_with =
            compensation->is_done_with || is_inside(work->identity, compensation->identity);
    }
}

/* A task that a migration has removed counts as a write. */
static bool has_effect(const struct definition *definition, const struct work *work)
{
    if (bytes_equal(work->type, BYTES_LITERAL("pawl.human")))
        return false;
    if (definition->is_code && work->items.size == 0) /* a turn of the function itself */
        return false;

    for (uint32_t i = 1; i < definition->task_count; i++) {
        const struct task *task = definition->tasks[i];
        if (bytes_equal(task->pointer, work->task))
            return !task->is_harmless &&
                   !step_is_read(work->type, value_map_part(task->source, BYTES_LITERAL("with")));
    }
    return true;
}

/* Counts the visits of the same task that stay, from the oldest one at `first`. */
static uint32_t visits_take(struct ledger *ledger, size_t first)
{
    const struct work *oldest = &ledger->entries[first];
    uint32_t count = 0;

    for (size_t i = 0; i <= first; i++) {
        struct work *work = &ledger->entries[i];
        if (!work->is_compensation && !work->is_done_with &&
            bytes_equal(work->identity, oldest->identity) &&
            bytes_equal(work->type, oldest->type)) {
            work->is_done_with = true;
            count++;
        }
    }
    return count;
}

static void tasks_pack(struct ledger *ledger, const struct definition *definition)
{
    struct buffer *out = ledger->query->scratch;
    const struct counted list = counted_array(out);

    for (size_t i = ledger->count; i-- > 0;) {
        const struct work *work = &ledger->entries[i];
        if (work->is_compensation || work->is_done_with || !has_effect(definition, work))
            continue;

        pack_map(out, 3);
        pack_pair_string(out, "task", work->task);
        pack_pair_string(out, "type", work->type);
        pack_pair_unsigned(out, "count", visits_take(ledger, i));
    }
    counted_close(list);
}

enum pawl_error query_lasting_work(struct query *query, const struct query_run *run,
                                   struct bytes *answer_out)
{
    struct ledger ledger = {.query = query};
    const struct definition *definition;
    bool is_partial;
    TRY(wf_definition_get(query->engine, &query->rows, &run->row, &definition, query->diag));
    TRY(history_read(&ledger, &run->row, &is_partial));
    TRY(pending_add(&ledger, run));

    for (size_t i = 0; i < ledger.count; i++)
        if (ledger.entries[i].is_compensation)
            reversal_apply(&ledger, &ledger.entries[i]);

    struct buffer *out = query->scratch;
    const size_t begin = out->size;
    pack_map(out, 2);
    pack_text(out, "tasks");
    tasks_pack(&ledger, definition);
    pack_text(out, "isPartial");
    pack_bool(out, is_partial);
    return query_answer_take(query, begin, answer_out);
}
