/* Applies the compensations that a reader has recomputed for a migration. They keep their order and
 * their idempotency keys. */
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/recovered.h"
#include "workflow/run/repair/migrate_data.h"
#include "workflow/run/throttle/queue.h"

static enum pawl_error reject(struct decide *decide, struct bytes cause, struct bytes reason)
{
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, RENEWAL_REJECTED, named_text("cause", cause)),
                     "cannot renew the compensations, so nothing was changed: %.*s",
                     (int)reason.size, (const char *)reason.data);
}

static uint32_t number_of(struct bytes map, const char *key)
{
    struct bytes value;
    int64_t number = 0;
    if (value_map_get(map, bytes_string(key), &value))
        (void)value_integer(value, &number);
    return (uint32_t)number;
}

/* The step of a compensation that has started has its own copy of the arguments. */
static enum pawl_error step_renew(struct decide *decide, struct run *run, struct token *token,
                                  const struct undo_row *undo)
{
    struct step_row *step = &token->row.awaited;
    if (step_is_running(step))
        return reject(decide, BYTES_LITERAL("running"),
                      BYTES_LITERAL("a worker is running one of them; wait for its report"));
    if (!bytes_equal(step->type, undo->type))
        return reject(decide, BYTES_LITERAL("queued"),
                      BYTES_LITERAL("one of them is queued under another step type; let it "
                                    "finish or fail, or skip it"));
    step_forget_argument_check(step);
    TRY(wf_step_give(decide, run, undo->arguments, step));

    struct queues queues;
    bool is_limited = false;
    if (step_state_of(step) == STEP_READY)
        TRY(wf_queues_of(decide, run, step, &queues, &is_limited));
    return is_limited ? wf_step_requeue(decide, run, token, &queues) : PAWL_OK;
}

static enum pawl_error compensation_renew(struct decide *decide, struct run *run,
                                          struct bytes renewed)
{
    const uint32_t number = number_of(renewed, "number");
    struct undo_row undo;
    if (wf_undo_task(run, number) == NULL) /* it has finished since the reader saw it */
        return PAWL_OK;

    TRY(wf_undo_get(decide, run, number, &undo));
    undo.type = value_map_string(renewed, BYTES_LITERAL("type"));
    undo_arguments_set(&undo, value_map_part(renewed, BYTES_LITERAL("arguments")));
    undo.error = bytes_of(NULL, 0);
    undo.is_renewed = true;
    TRY(wf_undo_put(decide, run, number, &undo));
    run->renewed_count++;

    for (struct token *token = run->tokens; token != NULL; token = token->next)
        if (token->row.undoing.undo == number && step_is_awaited(&token->row.awaited))
            TRY(step_renew(decide, run, token, &undo));
    return PAWL_OK;
}

enum pawl_error wf_migration_renew(struct decide *decide, struct run *run)
{
    const struct bytes recovered = wf_recovered(decide);
    const struct bytes failure = value_map_string(recovered, BYTES_LITERAL("failure"));
    size_t count = run->undo_count;
    while (count > 0 && run->undos[count - 1].is_commit) /* which has no arguments */
        count--;
    if (count == 0)
        return PAWL_OK;
    if (failure.size > 0)
        return reject(decide, value_map_string(recovered, BYTES_LITERAL("cause")), failure);
    if (decide->command->past.error != PAWL_OK)
        return reject(decide, BYTES_LITERAL("history-unreadable"),
                      BYTES_LITERAL("the history could not be read; try again"));
    if (run->undos[count - 1].number > number_of(recovered, "lastCompensation"))
        return reject(decide, BYTES_LITERAL("run-changed"),
                      BYTES_LITERAL("the run has changed meanwhile; try again, or pause it"));

    struct node_elements all =
        node_elements_of(value_map_part(recovered, BYTES_LITERAL("compensations")));
    for (struct bytes renewed; node_element_next(&all, &renewed);)
        TRY(compensation_renew(decide, run, renewed));
    return PAWL_OK;
}
