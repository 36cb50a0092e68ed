#include "workflow/run/recovery/handled.h"

#include <assert.h>

#include "proto/value/code_step.h"
#include "workflow/definition/clauses/request_form.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/storage/unknown.h"

uint32_t wf_handled_candidate(const struct decide *decide, const struct run *run,
                              const struct token *token, const struct step_row *step)
{
    /* A quarantined run has no definition that could show a compensation. */
    if (run->definition == NULL)
        return 0;
    if (step->is_at_most_once || step->has_compensation || wf_outcome_is_unrepeatable(step))
        return 0;

    /* A step that has failed has already passed its number from the token to the fault. */
    return token->row.step != 0 ? token->row.step : decide->fault.step;
}

/* This includes a `try` that has paused for an operator. */
static bool awaits_retry(const struct token *token)
{
    return token->frame_count > 0 && wf_token_top(token)->phase == PHASE_RETRY;
}

uint32_t wf_handled_cause(const struct decide *decide, const struct token *token)
{
    /* A withdrawal is caught like a timeout, but its `catch` knows nothing about the step. */
    if (bytes_equal(decide->fault.problem.type, BYTES_LITERAL(REQUEST_EXIT_TYPE)))
        return 0;

    return awaits_retry(token) ? wf_token_top(token)->retried_step : decide->fault.step;
}

enum pawl_error wf_handled_catch(struct decide *decide, struct run *run, const struct token *token,
                                 uint32_t step)
{
    if (step == 0 || run->row.unknown_count == 0 || awaits_retry(token))
        return PAWL_OK;
    return wf_unknown_handle(decide, run, step, true);
}

enum pawl_error wf_handled_uncaught(struct decide *decide, struct run *run, uint32_t step)
{
    if (step == 0 || run->row.handled_count == 0 || !run->row.keeps_notes)
        return PAWL_OK;
    return wf_unknown_handle(decide, run, step, false);
}

static bool has_failed_in_catch(const struct run *run)
{
    const struct token_row *tokens = run->failed.elements;
    for (size_t i = 0; i < run->failed.count; i++) {
        const struct task_frame *frames = tokens[i].frames.elements;
        for (size_t depth = 0; depth < tokens[i].frames.count; depth++)
            if (frames[depth].phase == PHASE_CATCH)
                return true;
    }
    return false;
}

static bool may_have_rethrown(const struct run *run)
{
    if (run->row.status == RUN_COMPLETED)
        return false;

    /* A function receives every error, and only its completion shows that it has caught them. */
    if (run->row.code.count > 0 || run->definition == NULL ||
        code_is_generated(definition_value(run->definition)))
        return true;

    /* A run that has compensated after its failure no longer knows where it has failed. */
    return run->row.status == RUN_FAULTED && (run->failed.count == 0 || has_failed_in_catch(run));
}

enum pawl_error wf_handled_close(struct decide *decide, struct run *run)
{
    assert(!run_status_is_open(run->row.status));

    /* Loading the list records the counts that the parent knows, so it comes first. */
    struct list listed;
    if (run->row.unknown_count > 0)
        TRY(wf_unknown_list(decide, run, &listed));

    /* A further late report can turn a note back into a handled failure. */
    const bool may_matter = run->row.handled_count + run->row.note_count > 0;
    run->row.may_have_rethrown = may_matter && may_have_rethrown(run);
    return PAWL_OK;
}
