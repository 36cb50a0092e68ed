#include "workflow/tasks/code/may_fail.h"

#include "proto/messages/peer_messages.h"
#include "workflow/definition/calls/reads.h"
#include "workflow/run/recovery/attempt.h"
#include "workflow/tasks/code/tasks.h"

static bool call_may_fail(const struct task *call, struct bytes input)
{
    if (call->compensation != NULL || call->is_at_most_once || call->is_committing_step)
        return false;

    /* A template that is a single expression can turn out to be any request. */
    const struct bytes with = value_map_part(call->source, BYTES_LITERAL("with"));
    const bool is_computed = value_kind_of(with) == VALUE_STRING;
    return call->is_harmless ||
           !(is_computed ? step_is_of_service(call->call_type)
                         : step_may_be_unrepeatable(call->call_type, with.size > 0 ? with : input));
}

bool code_may_fail(const struct definition *definition, const struct code_operation *operation,
                   struct bytes arguments)
{
    if (!definition->may_fail || operation->commits_workflow)
        return false;
    if (operation->task > CODE_STEP)
        return call_may_fail(definition->tasks[operation->task], arguments);
    if (operation->task != CODE_STEP)
        return operation->task == CODE_CHILD || operation->task == CODE_SIGNAL;

    if (operation->compensation.size > 0 || operation->is_at_most_once)
        return false;
    return operation->is_harmless || !step_may_be_unrepeatable(operation->type, arguments);
}

bool code_fails_for_results(const struct decide *decide, const struct run *run)
{
    return run->definition->may_fail && decide->context->level >= LEVEL_LOST_RESULTS;
}

enum tolerance code_tolerance(const struct decide *decide, const struct run *run,
                              const struct code_operation *operation)
{
    if (operation->may_fail)
        return operation->task == CODE_CHILD ? TOLERATES_CHILD : TOLERATES_STEP;

    /* Such a compensation needs no result, so the failing job reverses the step. */
    return operation->compensates_unknown && code_fails_for_results(decide, run)
               ? TOLERATES_LOST_RESULT
               : TOLERATES_NOTHING;
}

bool code_error_may_fail(struct bytes error, enum tolerance tolerance)
{
    struct problem problem;
    problem_unpack(error, &problem);

    switch (tolerance) {
    case TOLERATES_STEP:
        return step_effect_parse(problem.effect) != EFFECT_DONE;
    case TOLERATES_CHILD: /* its error has an effect only if its work must not be repeated */
        return problem.effect.size == 0;
    case TOLERATES_LOST_RESULT:
        return wf_problem_is_of_result(&problem);
    case TOLERATES_NOTHING:
        break;
    }
    return false;
}
