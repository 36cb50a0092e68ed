#include "workflow/tasks/code/may_fail.h"

#include "workflow/definition/calls/reads.h"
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

bool code_error_may_fail(struct bytes error, bool is_of_child)
{
    /* The error of a child has an effect only if the child has work that must not be repeated. */
    const struct bytes effect = value_map_string(error, BYTES_LITERAL("effect"));
    return is_of_child ? effect.size == 0
                       : !bytes_equal(effect, bytes_string(step_effect_name(EFFECT_DONE)));
}
