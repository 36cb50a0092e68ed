/* A visit covers what an operator decides on: the task, its iteration and its attempt, its data,
 * and the version. It leaves out what changes while the task merely waits: dispatches, leases,
 * pauses, timeouts and the progress of other branches. */
#include "workflow/run/repair/precondition.h"

#include <inttypes.h>
#include <stdio.h>

#include "proto/reasons/reasons.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"

enum { VISIT_DIGITS = 16 };

static uint64_t numbers_sum(uint64_t sum, const uint64_t *numbers, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        uint8_t bytes[8];
        be64_put(bytes, numbers[i]);
        sum = wf_sum(sum, bytes_of(bytes, sizeof bytes));
    }
    return sum;
}

static uint64_t token_sum(uint64_t sum, const struct token_row *token)
{
    const struct task_frame *frames = token->frames.elements;
    const uint64_t own[] = {branch_place_code(token),
                            token->task,
                            token->value,
                            token->step,
                            token->incident,
                            token->undoing.undo,
                            token->flow,
                            token->frames.count,
                            token->awaited.arguments_value};
    for (size_t i = 0; i < token->frames.count; i++) {
        const struct task_frame *frame = &frames[i];
        const uint64_t around[] = {frame->task,  frame->phase,   frame->started_us, frame->loops,
                                   frame->round, frame->retries, frame->input,      frame->context};
        sum = numbers_sum(sum, around, sizeof around / sizeof around[0]);
    }
    return wf_sum(numbers_sum(sum, own, sizeof own / sizeof own[0]), token->awaited.arguments);
}

static void visit_format(struct id128 run, const struct run_row *row, const struct token_row *token,
                         char text_out[VISIT_DIGITS + 1])
{
    const struct token_row *tokens = row->tokens.elements;
    const uint64_t shared[] = {token != NULL, run_status_is_open(row->status) ? 0 : row->status,
                               row->is_quarantined, row->past_versions.count, row->context};
    uint64_t sum =
        numbers_sum(wf_sum(0, id128_bytes(&run)), shared, sizeof shared / sizeof shared[0]);
    if (token != NULL)
        sum = token_sum(sum, token);
    for (size_t i = 0; token == NULL && i < row->tokens.count; i++)
        sum = token_sum(sum, &tokens[i]);
    snprintf(text_out, VISIT_DIGITS + 1, "%016" PRIx64, sum);
}

struct bytes wf_precondition_text(struct arena *arena, struct id128 run, const struct run_row *row,
                                  const struct token_row *token)
{
    char text[VISIT_DIGITS + 1];
    visit_format(run, row, token, text);
    return arena_copy(arena, bytes_string(text));
}

static bool is_visit(const struct run *run, const struct token_row *token, struct bytes visit)
{
    char text[VISIT_DIGITS + 1];
    visit_format(run->id, &run->row, token, text);
    return bytes_equal(bytes_string(text), visit);
}

enum pawl_error wf_precondition_check(struct decide *decide, const struct run *run,
                                      struct bytes visit, struct token **token_out)
{
    const struct token_row *row = run->row.tokens.elements;
    *token_out = NULL;
    if (is_visit(run, NULL, visit))
        return PAWL_OK;
    for (*token_out = run->tokens; *token_out != NULL; *token_out = (*token_out)->next)
        if (is_visit(run, row++, visit))
            return PAWL_OK;
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(RUN_CHANGED),
                     "the run has moved on from that task visit, or its data has changed; nothing "
                     "was changed; check what the run is waiting for now");
}
