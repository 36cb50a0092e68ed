#include "workflow/run/repetition/writes.h"

#include <assert.h>

#include "proto/messages/peer_messages.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/definition/calls/repetition.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/repetition/jumps.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/value.h"
#include "workflow/run/state/visit.h"

static bool is_in_try(const struct run *run, const struct token *token)
{
    /* A quarantined run has no definition. */
    for (uint32_t i = 1; i + 1 < token->frame_count && run->definition != NULL; i++)
        if (wf_run_task(run, &token->frames[i])->catch_spec != NULL)
            return true;
    return false;
}

/* The row is in TABLE_TAKEN, which is deleted with its run. It has one byte if the write is known
 * to have happened, and is otherwise empty. */
static struct bytes row_key(struct decide *decide, const struct run *run, struct bytes key)
{
    const uint64_t sum[2] = {0x7772697465 /* "write" */, wf_sum(0, key)};

    return key_taken(decide->arena, run->id, sum);
}

static enum pawl_error earlier_write_find(struct decide *decide, const struct run *run,
                                          struct step_row *step)
{
    struct bytes key, row;
    TRY(wf_idempotency_key(decide->arena, run->id, step, &key));
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_TAKEN, row_key(decide, run, key), &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    step->write = WRITE_SENT;
    step->outcome = row.size > 0 ? OUTCOME_DONE : OUTCOME_UNKNOWN;
    return PAWL_OK;
}

enum pawl_error wf_write_guard(struct decide *decide, const struct run *run,
                               const struct token *token, struct bytes arguments,
                               struct step_row *step)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    const bool is_of_service = step_is_of_service(step->type);
    if (decide->context->level < LEVEL_GUARDED_WRITES ||
        (is_of_service ? !is_in_try(run, token) : !step_may_write_twice(step->type, arguments)))
        return PAWL_OK;
    if (task_states_repetition(run->definition->tasks, task) ||
        task_accepts_repetition(run->definition, task) || request_has_key(step->type, arguments))
        return PAWL_OK;

    step->write = is_of_service ? WRITE_UNGUARDED : WRITE_UNSENT;
    if (!is_in_try(run, token))
        return PAWL_OK;

    /* The retry of a failed run can start a `try` again without counting an attempt. */
    TRY(earlier_write_find(decide, run, step));
    struct failed_write failed;
    TRY(wf_failed_write_find(decide, run, step, arguments, &failed));
    if (failed.outcome != OUTCOME_UNRECORDED) {
        step->write = WRITE_SENT;
        step->outcome = (uint8_t)failed.outcome;
    }
    return PAWL_OK;
}

enum pawl_error wf_write_identify(struct decide *decide, const struct run *run,
                                  struct bytes arguments, struct step_row *step)
{
    struct failed_write failed;
    TRY(wf_failed_write_find(decide, run, step, arguments, &failed));
    if (failed.outcome != OUTCOME_UNRECORDED)
        step->visit = failed.visit;
    return PAWL_OK;
}

void wf_write_report(const struct decide *decide, const struct run *run, struct step_row *step)
{
    /* The history does not have the flag, so a replay lets its incidents decide. */
    const struct msg_report *report = &decide->command->report;
    const bool is_keyless = report->is_keyless || run->reliving != NULL;

    if (bytes_equal(step->type, BYTES_LITERAL("openapi")) && !is_keyless &&
        report->fence.index != 0)
        wf_write_rule_out(step);
    if (is_keyless && report->outcome == REPORT_COMPLETED && step_is_of_service(step->type) &&
        !step->is_undo && decide->context->level >= LEVEL_GUARDED_WRITES)
        step->write = WRITE_SENT;
}

/* Only the connector knows the method of an `operation`. */
static bool is_service_write(const struct decide *decide, const struct run *run,
                             const struct step_row *step, struct bytes arguments)
{
    if (value_map_string(arguments, BYTES_LITERAL("method")).size > 0)
        return step_may_be_unrepeatable(step->type, arguments);
    return step_state_of(step) == STEP_FAILED &&
           (run->reliving != NULL || decide->command->report.is_keyless);
}

static enum pawl_error failure_remember(struct decide *decide, struct run *run,
                                        const struct step_row *step)
{
    const bool is_sent = step->write == WRITE_SENT;
    struct bytes arguments = step->arguments;
    if (!is_sent && wf_step_outcome(step) < OUTCOME_UNKNOWN)
        return PAWL_OK;
    if (step->arguments_value != 0)
        TRY(wf_value_get(decide, run, step->arguments_value, &arguments));

    if (!is_sent && !is_service_write(decide, run, step, arguments))
        return PAWL_OK;
    return wf_failed_write_put(decide, run, step, arguments);
}

enum pawl_error wf_write_remember(struct decide *decide, struct run *run, const struct token *token,
                                  const struct step_row *step)
{
    const bool is_of_service = step_is_of_service(step->type) && !step->is_undo &&
                               step->nature == NATURE_WRITE &&
                               decide->context->level >= LEVEL_GUARDED_WRITES;
    if ((step->write != WRITE_SENT && !is_of_service) || !is_in_try(run, token))
        return PAWL_OK;

    struct bytes key;
    const bool is_completed = step_state_of(step) == STEP_COMPLETED;
    TRY(wf_idempotency_key(decide->arena, run->id, step, &key));
    TRY(is_completed ? wf_failed_write_delete(decide, run, key)
                     : failure_remember(decide, run, step));
    if (step->write != WRITE_SENT)
        return PAWL_OK;

    const bool has_happened = is_completed || step->outcome == OUTCOME_DONE;
    return changes_put(&decide->changes, TABLE_TAKEN, row_key(decide, run, key),
                       has_happened ? BYTES_LITERAL("d") : bytes_of(NULL, 0));
}

enum pawl_error wf_write_forget(struct decide *decide, const struct run *run, struct bytes key)
{
    struct bytes row;
    TRY(wf_failed_write_delete(decide, run, key));
    key = row_key(decide, run, key);
    const enum pawl_error error = changes_get(&decide->changes, TABLE_TAKEN, key, &row);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return changes_delete(&decide->changes, TABLE_TAKEN, key);
}

enum pawl_error wf_write_release(struct decide *decide, const struct run *run,
                                 struct step_row *step)
{
    assert(step->write == WRITE_SENT);
    struct bytes key;
    step->write = WRITE_UNSENT;
    if (step_is_of_service(step->type)) { /* its connector would decline an attempt in doubt */
        step->write = WRITE_UNGUARDED;
        step->outcome = OUTCOME_PRESUMED_NONE;
    }

    TRY(wf_idempotency_key(decide->arena, run->id, step, &key));
    return wf_write_forget(decide, run, key);
}
