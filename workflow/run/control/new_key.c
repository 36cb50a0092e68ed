#include "workflow/run/control/new_key.h"

#include <assert.h>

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

static bool may_have_effect(const struct step_row *step)
{
    return wf_outcome_rule(wf_step_outcome(step))->renewal == RENEWAL_REJECTED;
}

/* An earlier attempt of a `try` may have used the key too, which only the run remembers. */
static enum pawl_error effect_check(struct decide *decide, struct run *run, struct bytes key,
                                    bool is_possible)
{
    struct list listed;
    TRY(wf_unknown_list(decide, run, &listed));

    const struct unknown_step *steps = listed.elements;
    for (size_t i = 0; i < listed.count; i++)
        is_possible |= bytes_equal(steps[i].key, key);
    if (!is_possible)
        return PAWL_OK;
    return reject(decide, REASON(KEY_MAY_HAVE_EFFECT),
                  "the step may have taken effect under its current key",
                  "find out, and settle it first");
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

    /* A migration can put further tasks beside the step, which an earlier attempt may have run. */
    return has_repeated && wf_run_task(run, wf_token_top(token))->first != 0;
}

static enum pawl_error task_renew(struct decide *decide, struct run *run, const struct token *token)
{
    struct item_buffer buffer;
    if (covers_other_iterations(run, token))
        return reject(decide, REASON(KEY_COVERS_ITERATIONS),
                      "an enclosing try could repeat other iterations under new keys",
                      "skip the step, or fork from it");
    return wf_visit_renew(decide, run, wf_token_top(token)->task,
                          wf_item_path(token, wf_item_depth(run, token), &buffer));
}

enum pawl_error wf_key_remember(struct decide *decide, const struct run *run, struct token_row *row)
{
    if (!wf_step_has_outcome(&row->awaited))
        return PAWL_OK;
    row->replaced_may_have_effect = may_have_effect(&row->awaited);
    return wf_idempotency_key(decide->arena, run->id, &row->awaited, &row->replaced_key);
}

/* The visit is the last segment of a key. Rows omit the first one. */
static bool has_visit(struct bytes key, struct bytes visit)
{
    size_t at = key.size;
    while (at > 0 && key.data[at - 1] != '/')
        at--;
    return bytes_equal(bytes_of(key.data + at, key.size - at),
                       visit.size > 0 ? visit : BYTES_LITERAL("0"));
}

/* After a migration, the token waits before its task, which would start under the old key. */
static enum pawl_error replaced_renew(struct decide *decide, struct run *run,
                                      const struct token *token)
{
    const struct token_row *row = &token->row;
    const struct task *task = run->definition->tasks[row->task];
    bool is_possible = row->replaced_may_have_effect;
    for (size_t i = 0; i < run->undo_count && !is_possible; i++) {
        const struct pending_undo *pending = &run->undos[i];
        is_possible = pending->task >= task->index && pending->task <= task->last &&
                      has_visit(row->replaced_key, pending->visit);
    }
    TRY(effect_check(decide, run, row->replaced_key, is_possible));

    struct task_frame frames[FRAMES_MAX];
    struct token entered = *token;
    assert(token->frame_count < FRAMES_MAX);
    entered.frames = memcpy(frames, token->frames, token->frame_count * sizeof *frames);
    frames[entered.frame_count++] = (struct task_frame){.task = row->task};
    return task_renew(decide, run, &entered);
}

enum pawl_error wf_key_renew(struct decide *decide, struct run *run, struct token *token)
{
    struct step_row *step = &token->row.awaited;
    if (token->row.replaced_key.size > 0 && branch_parked_move(&token->row) == MOVE_ENTER &&
        !run->definition->tasks[token->row.task]->is_batch)
        return replaced_renew(decide, run, token);
    if (!step_is_held(step) || !wf_step_has_outcome(step))
        return reject(decide, REASON(NOT_AT_TASK), "the run has not stopped at a worker's step",
                      "move or fork repeats a task under new keys");

    struct bytes key;
    bool is_possible = may_have_effect(step);
    for (size_t i = 0; i < run->undo_count; i++)
        is_possible |=
            run->undos[i].task == step->task && bytes_equal(run->undos[i].visit, step->visit);
    TRY(wf_idempotency_key(decide->arena, run->id, step, &key));
    TRY(effect_check(decide, run, key, is_possible));

    TRY(task_renew(decide, run, token));
    step->outcome = OUTCOME_NONE;
    const enum pawl_error error = wf_visit(decide, run, token, &step->visit);
    return error == PAWL_E_EXPRESSION ? wf_refuse_fault(decide, "cannot use a new key") : error;
}
