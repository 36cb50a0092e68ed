#include "workflow/query/scan/details.h"

#include "proto/base/array.h"
#include "proto/base/utf8.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/run/eval/cache.h"

enum { MESSAGE_BYTES_MAX = 500, COUNT_OVERHEAD_BYTES = 40 };

struct task_count {
    struct bytes path;
    uint32_t open, faulted;
    struct id128 last_run; /* several branches of a run can be in one task */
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
    if (paths == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(definition_of(query, row, scratch, &definition));
    for (size_t i = 0; i < row->tokens.count; i++) {
        const struct token_row *token = &tokens[i];
        const bool is_inside = token->task == 0 && token->frames.count > 0;
        const struct bytes path =
            path_of(definition, is_inside ? token_row_top(token)->task : token->task);
        bool is_new = path.size > 0 && token->state != TOKEN_JOINED;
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

/* Returns 0 if the run has no open incident. */
static uint32_t open_incident(const struct run_row *row)
{
    const struct token_row *tokens = row->tokens.elements;
    if (!run_status_is_open(row->status))
        return 0;
    if (row->is_quarantined)
        return row->incident_last;
    for (size_t i = 0; i < row->tokens.count; i++)
        if (tokens[i].incident != 0)
            return tokens[i].incident;
    return 0;
}

static enum pawl_error message_find(const struct query *query, const struct query_run *run,
                                    struct arena *scratch, struct bytes *message_out)
{
    static const char *const members[] = {"detail", "title", "type"};
    const uint32_t number = open_incident(&run->row);
    struct query reader = *query;
    reader.arena = reader.rows.arena = scratch;
    *message_out = bytes_of(NULL, 0);
    if (number != 0) {
        struct incident_row incident;
        TRY(changes_get_row(&reader.rows, TABLE_INCIDENT, key_run_number(scratch, run->id, number),
                            &schema_incident_row, &incident));
        *message_out = incident.detail;
    } else if (run->row.status == RUN_FAULTED) {
        struct bytes error;
        TRY(query_value(&reader, run->id, &run->row.values, run->row.result, &error));
        for (size_t i = 0; message_out->size == 0 && i < sizeof members / sizeof members[0]; i++)
            *message_out = value_map_string(error, bytes_string(members[i]));
    }
    return PAWL_OK;
}

enum pawl_error details_pack(struct query *query, const struct query_run *run,
                             struct arena *scratch)
{
    struct bytes message;
    TRY(tasks_pack(query, &run->row, scratch));
    TRY(message_find(query, run, scratch, &message));
    pack_text(query->scratch, "errorMessage");
    if (message.size > 0)
        pack_string(query->scratch, utf8_cut(message, MESSAGE_BYTES_MAX));
    else
        pack_null(query->scratch);
    return PAWL_OK;
}

/* ---- runs per task ---- */

static enum pawl_error task_count(struct task_counts *counts, struct arena *arena,
                                  const struct query_run *run, struct bytes path)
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
        if (added.path.data == NULL ||
            !ARENA_RESERVE(arena, &counts->tasks, &counts->capacity, counts->count + 1))
            return PAWL_E_NO_MEMORY;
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
        TRY(task_count(counts, query->arena, run, path_of(definition, tokens[i].task)));
        for (size_t k = 0; k < tokens[i].frames.count; k++)
            TRY(task_count(counts, query->arena, run, path_of(definition, frames[k].task)));
    }
    return PAWL_OK;
}

void task_counts_pack(const struct task_counts *counts, struct buffer *out)
{
    pack_text(out, "tasks");
    pack_array(out, (uint32_t)counts->count);
    for (size_t i = 0; i < counts->count; i++) {
        pack_map(out, 3);
        pack_pair_string(out, "task", counts->tasks[i].path);
        pack_pair_unsigned(out, "open", counts->tasks[i].open);
        pack_pair_unsigned(out, "faulted", counts->tasks[i].faulted);
    }
}
