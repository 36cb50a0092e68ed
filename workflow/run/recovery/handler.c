#include "workflow/run/recovery/handler.h"

#include "workflow/rows/mutant.h"
#include "workflow/run/recovery/fault_summary.h"
#include "workflow/run/recovery/freeze.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/outcome.h"

/* No policy retries a scope in which an at-most-once step of another branch may have run. */
static bool has_unrepeatable_step(const struct decide *decide, const struct run *run,
                                  const struct token *token)
{
    for (const struct token *other = run->tokens; other != NULL; other = other->next)
        if (other != token && wf_revoked_is_unrepeatable(decide, &other->row.awaited) &&
            wf_is_in_scope(other, token, token->frame_count))
            return true;
    return false;
}

/* Asks the frames from the innermost outwards, and lowers `frame_count` as it goes. */
static enum pawl_error frames_ask(struct decide *decide, struct run *run, struct token *token,
                                  struct fault_plan *plan)
{
    for (; token->frame_count > 1; token->frame_count--) {
        const struct task *task = wf_run_task(run, wf_token_top(token));
        if (task->kind->would_catch == NULL || decide->fault.is_doubt)
            continue;
        decide->fault.is_final |= has_unrepeatable_step(decide, run, token);
        const struct fault offered = decide->fault;
        const enum pawl_error error = task->kind->would_catch(decide, run, token, &plan->verdict);
        if (error == PAWL_E_EXPRESSION) {
            TRY(wf_fault_replace(decide, &offered));
            TRY(wf_fault_pack(decide, task->pointer));
            continue;
        }
        TRY(error);
        if (plan->verdict != CATCH_PASSES) { /* a tolerated error ends only its item */
            plan->scope = token->frame_count + task->is_batch;
            break;
        }
    }
    return wf_fault_summary(decide, &plan->reason);
}

/* The unwinding asks again, with the same fuel and random numbers, and so gets the same answers. */
static enum pawl_error handler_find(struct decide *decide, struct run *run, struct token *token,
                                    uint32_t frames, struct fault_plan *plan)
{
    const struct fault fault = decide->fault;
    const uint64_t random_state = decide->random_state, fuel_spent = decide->fuel_spent;
    const uint32_t frame_count = token->frame_count;
    token->frame_count = frames;
    const enum pawl_error error = frames_ask(decide, run, token, plan);
    token->frame_count = frame_count;
    decide->fault = fault;
    decide->random_state = random_state;
    decide->fuel_end += decide->fuel_spent - fuel_spent;
    return error;
}

static bool has_incident(const struct run *run, const struct token *token, uint32_t scope)
{
    for (const struct token *other = run->tokens; other != NULL; other = other->next)
        if (wf_token_state(other).tag == BRANCH_FAILED && wf_is_in_scope(other, token, scope))
            return true;
    return false;
}

/* Returns whether a `catch` may evaluate something, and the token could stop for that. */
static bool may_doubt(const struct run *run, const struct token *token, uint32_t depth)
{
    const enum branch_tag tag = wf_token_state(token).tag;
    const bool can_stop =
        tag == BRANCH_MOVING || tag == BRANCH_PARKED ||
        (tag == BRANCH_CALLING && step_state_of(&token->row.awaited) == STEP_SHELVED);

    for (uint32_t i = 1; can_stop && depth + 1 == token->frame_count && i < depth; i++) {
        const struct catch_spec *spec = wf_run_task(run, &token->frames[i])->catch_spec;
        if (spec != NULL &&
            (spec->when != NULL || spec->except_when != NULL || spec->retry != NULL))
            return true;
    }
    return false;
}

/* Errors differ in their members, so a condition may compare one that is absent. */
static enum pawl_error handler_watch(struct decide *decide, struct run *run, struct token *token,
                                     bool is_watched, uint32_t frames, struct fault_plan *plan)
{
    const struct doubt_watch outer = decide->watch;
    decide->watch = (struct doubt_watch){.token = is_watched ? token : NULL, .allows_absent = true};
    const enum pawl_error error = handler_find(decide, run, token, frames, plan);
    decide->watch = outer;
    return error;
}

enum pawl_error wf_fault_plan(struct decide *decide, struct run *run, struct token *token,
                              enum error_source kind, uint32_t depth, struct fault_plan *plan_out)
{
    const struct definition *definition = run->definition;
    const uint32_t expired = kind == ERROR_OF_TASK ? 0 : depth + 1;
    const bool may_stop = !definition->is_standard && !definition->compensates_on_fault &&
                          !WF_MUTANT(ERROR_NOT_STOPPED);
    *plan_out = (struct fault_plan){.course = FAULT_UNWINDS, .scope = 1};
    if (kind == ERROR_OF_TASK && branch_is_in_drain(&token->row)) {
        plan_out->course = FAULT_WAITS;
        plan_out->scope = branch_drain_scope(&token->row);
        return PAWL_OK;
    }
    const bool needs_plan = may_stop || wf_drain_is_needed(decide, run, token, 1, expired);
    const bool is_watched = kind == ERROR_OF_TASK && may_doubt(run, token, depth);
    if (!needs_plan && !is_watched)
        return PAWL_OK;

    struct fault_plan found = *plan_out;
    TRY(wf_fault_pack(decide, wf_run_task(run, &token->frames[depth])->pointer));
    const enum pawl_error error =
        handler_watch(decide, run, token, is_watched, depth + (kind == ERROR_OF_ATTEMPT), &found);
    if (error == PAWL_E_DOUBT)
        plan_out->course = FAULT_DOUBTED;
    if (error != PAWL_OK || !needs_plan)
        return error == PAWL_E_DOUBT ? PAWL_OK : error;

    *plan_out = found;
    const bool stops = may_stop && plan_out->verdict == CATCH_PASSES;
    const bool repeats = kind == ERROR_OF_ATTEMPT || plan_out->verdict == CATCH_RETRIES;
    if ((stops || repeats) && expired != 0 && has_incident(run, token, expired))
        plan_out->course = FAULT_POSTPONED;
    else if (stops && !decide->fault.is_deliberate)
        plan_out->course = FAULT_STOPS;
    else if (wf_drain_is_needed(decide, run, token, plan_out->scope, expired))
        plan_out->course = FAULT_DRAINS;
    return PAWL_OK;
}
