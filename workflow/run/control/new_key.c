#include "workflow/run/control/new_key.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/kind.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/item.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/visit.h"
#include "workflow/run/storage/unknown.h"

static enum pawl_error reject(struct decide *decide, struct reason reason, const char *cause,
                              const char *remedy)
{
    return wf_reject(decide, PAWL_E_CONFLICT, reason,
                     "cannot use a new key, because %s; nothing was changed; %s", cause, remedy);
}

/* An earlier attempt of a `try` may have used the key too, which only the run remembers. */
static enum pawl_error effect_find(struct decide *decide, struct run *run,
                                   const struct step_row *step, bool *is_possible_out)
{
    struct list listed;
    struct bytes key;
    TRY(wf_idempotency_key(decide->arena, run->id, step, &key));
    TRY(wf_unknown_list(decide, run, &listed));

    const struct unknown_step *steps = listed.elements;
    *is_possible_out = wf_outcome_rule(wf_step_outcome(step))->renewal == RENEWAL_REJECTED;
    for (size_t i = 0; i < listed.count; i++)
        *is_possible_out |= bytes_equal(steps[i].key, key);
    for (size_t i = 0; i < run->undo_count; i++)
        *is_possible_out |=
            run->undos[i].task == step->task && bytes_equal(run->undos[i].visit, step->visit);
    return PAWL_OK;
}

/* A renewal covers all visits of the task in its item. Returns whether a `try` could therefore
 * repeat other iterations under new keys. */
static bool covers_other_iterations(const struct run *run, const struct token *token)
{
    const uint32_t item_depth = wf_item_depth(run, token);
    bool can_repeat = false, has_repeated = false;
    for (uint32_t i = 1; i + 1 < token->frame_count; i++) {
        const struct task_frame *frame = &token->frames[i];
        const struct task *task = wf_run_task(run, frame);
        can_repeat |=
            task->catch_spec != NULL && (task->catch_spec->retry != NULL || task->asks_person);
        has_repeated |= task->catch_spec != NULL && frame->retries > 0;

        const bool has_other_rounds = frame->round > 0 || (has_repeated && task->kind->has_rounds);
        if (can_repeat && i >= item_depth &&
            (frame->loops > 0 || (i > item_depth && has_other_rounds)))
            return true;
    }
    return false;
}

enum pawl_error wf_key_renew(struct decide *decide, struct run *run, struct token *token)
{
    struct step_row *step = &token->row.awaited;
    struct item_buffer buffer;
    bool may_have_effect;
    if (!step_is_held(step) || !wf_step_has_outcome(step))
        return reject(decide, REASON(NOT_AT_TASK), "the run has not stopped at a worker's step",
                      "move or fork repeats a task under new keys");

    TRY(effect_find(decide, run, step, &may_have_effect));
    if (may_have_effect)
        return reject(decide, REASON(KEY_MAY_HAVE_EFFECT),
                      "the step may have taken effect under its current key",
                      "find out, and settle it first");
    if (covers_other_iterations(run, token))
        return reject(decide, REASON(KEY_COVERS_ITERATIONS),
                      "an enclosing try could repeat other iterations under new keys",
                      "skip the step, or fork from it");

    TRY(wf_visit_renew(decide, run, step->task,
                       wf_item_path(token, wf_item_depth(run, token), &buffer)));
    step->outcome = OUTCOME_NONE;
    const enum pawl_error error = wf_visit(decide, run, token, &step->visit);
    return error == PAWL_E_EXPRESSION ? wf_refuse_fault(decide, "cannot use a new key") : error;
}
