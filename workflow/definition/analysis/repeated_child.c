#include "workflow/definition/analysis/repeated_child.h"

#include "proto/reasons/reasons.h"

/* Returns the option by which `around` can start the child again, or NULL. A pause also covers the
 * tasks of the catch. */
static const char *repeating_option(const struct task *around, const struct task *child)
{
    const struct catch_spec *spec = around->catch_spec;
    if (around->asks_person)
        return "onFault: pause";
    if (spec == NULL || spec->retry == NULL || (spec->first != 0 && child->index >= spec->first))
        return NULL;
    return !spec->retry->has_count || spec->retry->count > 0 ? "retry" : NULL;
}

/* Functions and extensions are compiled at each use, so the owners include their tasks. */
static enum pawl_error child_check(const struct compile *compile, const struct task *child)
{
    for (uint32_t i = child->owner; i != 0; i = compile->tasks[i]->owner) {
        const struct task *around = compile->tasks[i];
        const char *option = repeating_option(around, child);
        if (option != NULL)
            return compile_fail(compile, node_key(child->source, "run"), PAWL_E_INVALID,
                                FINDING(compile, REPEATED_CHILD, named_text("try", around->name),
                                        named_text("task", child->name)),
                                "the '%s' of '%.*s' would start '%.*s' as a new child and repeat "
                                "its completed steps; move the child out of this 'try', because a "
                                "child retries its own steps",
                                option, TEXT_OF(around->name), TEXT_OF(child->name));
    }
    return PAWL_OK;
}

enum pawl_error repeated_children_reject(struct compile *compile)
{
    /* The specification defines the retry of a child, so lint only warns of it there. */
    if (compile->definition->is_standard)
        return PAWL_OK;

    for (uint32_t i = 1; i < compile->task_count; i++)
        if (compile->tasks[i]->awaits_child)
            CHECK(compile, child_check(compile, compile->tasks[i]));
    return PAWL_OK;
}
