#include "workflow/query/live/live.h"

#include "proto/value/counted.h"
#include "workflow/query/code/fresh_state.h"
#include "workflow/query/scan/answer.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/derived/step_state.h"
#include "workflow/rows/find.h"

struct id128 query_first_run(const struct query_run *run)
{
    const struct code_row *code = run_code(&run->row);
    return code != NULL && !id128_is_none(code->first) ? code->first : run->id;
}

static struct bytes step_name(const struct run_row *row, const struct step_row *step)
{
    if (run_code(row) != NULL) {
        const struct code_operation *operation =
            operation_find(run_code(row), event_operation(step->items));
        return operation != NULL && operation->name.size > 0 ? operation->name : step->type;
    }

    size_t begin = step->pointer.size;
    while (begin > 0 && step->pointer.data[begin - 1] != '/')
        begin--;
    return begin < step->pointer.size
               ? bytes_of(step->pointer.data + begin, step->pointer.size - begin)
               : step->type;
}

/* A reader's permission covers only its own namespace. */
static enum pawl_error ancestors_find(const struct changes *rows, const struct run_row *row,
                                      struct live_attempt *attempt)
{
    struct live_ancestor *ancestors =
        arena_array(rows->arena, row->parent.depth + 1, sizeof *ancestors);
    if (ancestors == NULL)
        return PAWL_E_NO_MEMORY;
    attempt->ancestors = ancestors;

    struct query_run parent = {.id = row->parent.run};
    while (attempt->ancestor_count < row->parent.depth) {
        const enum pawl_error error = find_header(rows, parent.id, &parent.row);
        if (error != PAWL_OK)
            return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
        if (!bytes_equal(parent.row.namespace_name, row->namespace_name))
            break;

        ancestors[attempt->ancestor_count++] =
            (struct live_ancestor){parent.id, query_first_run(&parent)};
        parent.id = parent.row.parent.run;
    }
    return PAWL_OK;
}

enum pawl_error wf_live_attempt(const struct view *view, struct id128 session,
                                const struct msg_fence *fence, struct arena *arena,
                                struct live_attempt *attempt_out)
{
    const struct changes rows = {.view = view, .arena = arena};
    struct handout_row handout;
    TRY(changes_get_row(&rows, TABLE_HANDOUT, key_handout(arena, session, fence),
                        &schema_handout_row, &handout));

    struct query_run run = {.id = handout.run};
    TRY(find_header(&rows, run.id, &run.row));
    const struct step_row *step = awaited_step(&run.row, handout.step);
    if (step == NULL || !step_is_out_under(step, fence))
        return PAWL_E_NOT_FOUND;

    *attempt_out = (struct live_attempt){.run = run.id,
                                         .first = query_first_run(&run),
                                         .step = handout.step,
                                         .attempt = step->attempt,
                                         .name = step_name(&run.row, step),
                                         .type = step->type,
                                         .workflow_id = run.row.workflow_id};
    return ancestors_find(&rows, &run.row, attempt_out);
}

static void assignments_pack(struct query *query, const struct run_row *row)
{
    const size_t token_count = run_status_is_open(row->status) ? row->tokens.count : 0;
    uint8_t *keys = arena_room(query->arena, (token_count + 1) * LIVE_ASSIGNMENT_BYTES);

    const struct token_row *tokens = row->tokens.elements;
    size_t size = 0;
    for (size_t i = 0; i < token_count; i++) {
        const struct step_row *step = &tokens[i].awaited;
        if (step_state_of(step) != STEP_OUT)
            continue;
        be64_put(keys + size, step->fence.index);
        be32_put(keys + size + 8, step->fence.ordinal);
        size += LIVE_ASSIGNMENT_BYTES;
    }

    pack_text(query->scratch, "assigned");
    pack_binary(query->scratch, bytes_of(keys, size));
}

enum pawl_error query_live(struct query *query, const struct query_run *run, struct bytes outcome,
                           struct bytes *answer_out)
{
    struct buffer *out = query->scratch;
    const struct id128 first = query_first_run(run);
    const struct counted answer = counted_map(out);
    pack_text(out, "first");
    pack_binary(out, id128_bytes(&first));
    assignments_pack(query, &run->row);
    pack_optional_value(out, "outcome", outcome);
    TRY(query_state_pack(query, run));
    counted_close(answer);
    return query_answer_take(query, answer.head, answer_out);
}
