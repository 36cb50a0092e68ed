/* Keeps the retry policy of a `try` from repeating an unrepeatable step (state/outcome.h).
 *
 * A `try` that retries runs its whole list again, including steps that no token refers to any more.
 * Its frame therefore counts the unrepeatable steps inside it. Every branch inside the `try` has a
 * copy of that frame, and all copies have the same count.
 *
 * For example, an at-most-once charge fails with an unknown outcome, and an inner `catch` handles
 * the error. A later step then fails inside an outer `try` that has a retry policy. That `try` has
 * the count 1, so it does not retry, and the charge is not sent twice.
 */
#include "workflow/run/repetition/try_guard.h"

#include <assert.h>

#include "workflow/run/state/visit.h"

bool wf_try_covers(const struct task *task, const struct task_frame *frame)
{
    return task->catch_spec != NULL &&
           (frame->phase == PHASE_BODY || (frame->phase == PHASE_CATCH && task->asks_person));
}

void wf_unrepeatable_count(const struct run *run, const struct token *token, int change)
{
    assert(change == 1 || change == -1);

    /* A quarantined run has no definition. */
    for (uint32_t i = 1; i < token->frame_count && run->definition != NULL; i++) {
        const struct task_frame *frame = &token->frames[i];
        const int count = frame->unrepeatable_count + change;
        /* A count that has reached its maximum is no longer exact, so it never decreases. */
        const bool is_saturated = frame->unrepeatable_count == UINT8_MAX;
        if (!wf_try_covers(wf_run_task(run, frame), frame) || is_saturated || count < 0)
            continue;

        for (const struct token *other = run->tokens; other != NULL; other = other->next)
            if (other == token || wf_frames_shared(token, other) > i)
                other->frames[i].unrepeatable_count = (uint8_t)count;
    }
}

bool wf_try_is_unrepeatable(const struct run *run, const struct task_frame *frame)
{
    /* A replay follows the history, which may be older than this rule. */
    return frame->unrepeatable_count > 0 &&
           (run->reliving == NULL ||
            !bytes_equal(run->reliving->retried, wf_run_task(run, frame)->pointer));
}

bool wf_unknown_is_inside(const struct definition *definition, const struct task_frame *frames,
                          uint32_t depth, const struct unknown_step *step)
{
    const struct task *task = definition->tasks[frames[depth].task];
    const struct bytes scope = task->pointer;
    if (step->task.size <= scope.size || !bytes_have_prefix(step->task, scope))
        return false;

    const struct bytes rest = bytes_of(step->task.data + scope.size, step->task.size - scope.size);
    const bool is_covered =
        bytes_have_prefix(rest, BYTES_LITERAL("/try/")) ||
        (task->asks_person && bytes_have_prefix(rest, BYTES_LITERAL("/catch/")));
    return is_covered && wf_key_has_iterations(step->key, frames, depth);
}
