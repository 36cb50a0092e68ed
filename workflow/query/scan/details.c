#include "workflow/query/scan/details.h"

#include "proto/base/array.h"
#include "proto/value/counted.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/filter/run_state.h"
#include "workflow/query/scan/cause_errors.h"
#include "workflow/query/scan/unknown.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/rows/find.h"
#include "workflow/run/eval/cache.h"

enum { COUNT_OVERHEAD_BYTES = 80 };

struct task_count {
    struct bytes path;
    uint32_t open, faulted, incidents, compensating;
    bool has_incident, is_compensating; /* of last_run */
    struct id128 last_run;              /* several branches of a run can be in one task */
};

/* Returns NULL for a run that is at no task. That includes a quarantined run, because compiling its
 * definition may be what fails. */
static enum pawl_error definition_of(struct query *query, const struct run_row *row,
                                     struct arena *scratch,
                                     const struct definition **definition_out)
{
    const struct changes rows = {.view = query->rows.view, .arena = scratch};
    *definition_out = NULL;
    if (row->tokens.count == 0 || row->is_quarantined)
        return PAWL_OK;
    engine_trim(query->engine);
    return wf_definition_get(query->engine, &rows, row, definition_out, query->diag);
}

/* Returns no bytes for index 0, which is the workflow itself. */
static struct bytes path_of(const struct definition *definition, uint32_t index)
{
    if (definition == NULL || index == 0 || index >= definition->task_count)
        return bytes_of(NULL, 0);
    return task_extended(definition->tasks[index])->pointer;
}

/* ---- one run ---- */

static enum pawl_error tasks_pack(struct query *query, const struct run_row *row,
                                  struct arena *scratch)
{
    const struct token_row *tokens = row->tokens.elements;
    const struct definition *definition;
    struct bytes *paths = arena_array(scratch, row->tokens.count + 1, sizeof *paths);
    uint32_t count = 0;
    TRY(definition_of(query, row, scratch, &definition));
    for (size_t i = 0; i < row->tokens.count; i++) {
        const struct token_row *token = &tokens[i];
        const bool is_inside = token->task == 0 && token->frames.count > 0;
        const uint32_t own = is_inside ? token_row_top(token)->task : token->task;
        const struct bytes path =
            path_of(definition, own != 0 ? own : run_compensated_task(row, token));
        bool is_new = path.size > 0 && branch_place(token) != BRANCH_JOINED;
        for (uint32_t k = 0; is_new && k < count; k++)
            is_new = !bytes_equal(paths[k], path);
        if (is_new)
            paths[count++] = path;
    }
    pack_text(query->scratch, "tasks");
    pack_array(query->scratch, count);
    for (uint32_t i = 0; i < count; i++)
        pack_string(query->scratch, paths[i]);
    return PAWL_OK;
}

enum { UNKNOWN_KEYS_MAX = 4096 }; /* of one run and its descendants */

struct key_list {
    struct changes rows;
    struct bytes namespace_name; /* the caller may read no other */
    struct bytes *keys;
    size_t count, capacity;
};

static void key_add(struct key_list *found, struct bytes key)
{
    ARENA_RESERVE(found->rows.arena, &found->keys, &found->capacity, found->count + 1);
    found->keys[found->count++] = key;
}

static enum pawl_error keys_collect(struct key_list *found, struct id128 run)
{
    struct unknown_row list;
    struct run_row row;
    const enum pawl_error error = find_run(&found->rows, run, &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    if (row.unknown_count == 0 || !bytes_equal(row.namespace_name, found->namespace_name))
        return PAWL_OK;
    TRY(changes_get_row(&found->rows, TABLE_ATTEMPT, key_run_number(found->rows.arena, run, 0),
                        &schema_unknown_row, &list));

    const struct unknown_step *steps = list.steps.elements;
    for (size_t i = 0; i < list.steps.count && found->count < UNKNOWN_KEYS_MAX; i++) {
        if (id128_is_none(steps[i].child))
            key_add(found, steps[i].key);
        else
            TRY(keys_collect(found, steps[i].child));
    }
    return PAWL_OK;
}

static enum pawl_error undo_keys_collect(struct key_list *found, const struct query_run *run)
{
    const struct token_row *tokens = run->row.tokens.elements;
    for (size_t i = 0; i < run->row.tokens.count && found->count < UNKNOWN_KEYS_MAX; i++) {
        struct bytes key;
        TRY(query_doubtful_undo_key(&found->rows, run->id, &tokens[i], &key));
        if (key.size > 0)
            key_add(found, key);
    }
    return PAWL_OK;
}

/* Packs one error of each group. */
static enum pawl_error errors_pack(const struct changes *rows, const struct query_run *run,
                                   struct buffer *out)
{
    enum { LISTED_MAX = 20 };
    uint64_t packed[LISTED_MAX];
    size_t count = 0;
    struct list causes, list;
    TRY(run_causes_find(rows, run->id, &run->row, &causes, &list));
    if (list.count == 0)
        return PAWL_OK;

    const struct grouped_error *errors = list.elements;
    pack_text(out, "errors");
    const struct counted array = counted_array(out);
    for (size_t i = 0; i < list.count && count < LISTED_MAX; i++) {
        bool is_new = true;
        for (size_t k = 0; k < count; k++)
            is_new &= packed[k] != errors[i].group;
        if (!is_new)
            continue;

        packed[count++] = errors[i].group;
        const struct counted map = counted_map(out);
        grouped_error_pack(out, &errors[i]);
        pack_pair_string(out, "task", errors[i].task);
        counted_close(map);
    }
    counted_close(array);
    return PAWL_OK;
}

enum pawl_error details_pack(struct query *query, const struct query_run *run,
                             struct arena *scratch)
{
    struct key_list found = {.rows = {.view = query->rows.view, .arena = scratch},
                             .namespace_name = run->row.namespace_name};
    if (run->row.unknown_count > 0)
        TRY(keys_collect(&found, run->id));
    if (!run->row.is_quarantined)
        TRY(undo_keys_collect(&found, run));

    const bool has_keys = run->row.unknown_count > 0 || found.count > 0;
    TRY(tasks_pack(query, &run->row, scratch));

    struct bytes message;
    if (query->level >= LEVEL_ERROR_GROUPS)
        TRY(errors_pack(&found.rows, run, query->scratch));
    TRY(run_error_find(&found.rows, run->id, &run->row, &message));
    pack_text(query->scratch, "errorMessage");
    if (message.size > 0)
        pack_string(query->scratch, message);
    else
        pack_null(query->scratch);
    if (!has_keys)
        return PAWL_OK;

    pack_text(query->scratch, "unknownKeys");
    pack_array(query->scratch, (uint32_t)found.count);
    for (size_t i = 0; i < found.count; i++)
        pack_string(query->scratch, found.keys[i]);
    return PAWL_OK;
}

/* ---- runs per task ---- */

static enum pawl_error task_count(struct task_counts *counts, struct arena *arena,
                                  const struct query_run *run, const struct token_row *token,
                                  struct bytes path)
{
    size_t at = 0;
    if (path.size == 0)
        return PAWL_OK;
    for (size_t end = counts->count; at < end;) {
        const size_t middle = at + (end - at) / 2;
        if (bytes_compare(counts->tasks[middle].path, path) < 0)
            at = middle + 1;
        else
            end = middle;
    }
    if (at == counts->count || !bytes_equal(counts->tasks[at].path, path)) {
        const struct task_count added = {.path = arena_copy(arena, path)};
        ARENA_RESERVE(arena, &counts->tasks, &counts->capacity, counts->count + 1);
        memmove(&counts->tasks[at + 1], &counts->tasks[at], (counts->count - at) * sizeof added);
        counts->tasks[at] = added;
        counts->count++;
        counts->packed_bytes += path.size + COUNT_OVERHEAD_BYTES;
    }
    struct task_count *task = &counts->tasks[at];
    if (!id128_equal(task->last_run, run->id)) {
        task->last_run = run->id;
        task->open += run_status_is_open(run->row.status);
        task->faulted += run->row.status == RUN_FAULTED;
        task->has_incident = task->is_compensating = false;
    }
    if (!run_status_is_open(run->row.status) || task->has_incident)
        return PAWL_OK;
    /* A run is in only one of the two counts, so that a client can subtract both from `open`. */
    if (token->incident != 0) {
        task->has_incident = true;
        task->incidents++;
        task->compensating -= task->is_compensating;
    } else if (token->undoing.is_on && !task->is_compensating) {
        task->is_compensating = true;
        task->compensating++;
    }
    return PAWL_OK;
}

enum pawl_error task_counts_add(struct task_counts *counts, struct query *query,
                                const struct query_run *run, struct arena *scratch)
{
    const struct token_row *tokens = run->row.tokens.elements;
    const struct definition *definition;
    TRY(definition_of(query, &run->row, scratch, &definition));
    for (size_t i = 0; i < run->row.tokens.count; i++) {
        const struct task_frame *frames = tokens[i].frames.elements;
        TRY(task_count(counts, query->arena, run, &tokens[i], path_of(definition, tokens[i].task)));
        TRY(task_count(counts, query->arena, run, &tokens[i],
                       path_of(definition, run_compensated_task(&run->row, &tokens[i]))));
        for (size_t k = 0; k < tokens[i].frames.count; k++)
            TRY(task_count(counts, query->arena, run, &tokens[i],
                           path_of(definition, frames[k].task)));
    }
    return PAWL_OK;
}

void task_counts_pack(const struct task_counts *counts, struct buffer *out)
{
    pack_text(out, "tasks");
    pack_array(out, (uint32_t)counts->count);
    for (size_t i = 0; i < counts->count; i++) {
        pack_map(out, 5);
        pack_pair_string(out, "task", counts->tasks[i].path);
        pack_pair_unsigned(out, "open", counts->tasks[i].open);
        pack_pair_unsigned(out, "faulted", counts->tasks[i].faulted);
        pack_pair_unsigned(out, "incidents", counts->tasks[i].incidents);
        pack_pair_unsigned(out, "compensating", counts->tasks[i].compensating);
    }
}
