#include "workflow/definition/analysis/repeated_write.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/analysis/step_source.h"
#include "workflow/definition/calls/repetition.h"

/* Returns what the task can repeat, or NULL if repeating it is harmless or up to a worker. */
static const char *write_describe(const struct compile *compile, const struct task *task)
{
    if (step_is_program(task))
        return "run its program";

    const struct bytes method = step_argument(compile, task, "method");
    if (step_has_type(task, "http") &&
        (method_can_be(method, "post") || method_can_be(method, "patch")))
        return "send its request";
    if (step_has_type(task, "mcp") && method_can_be(method, "tools/call"))
        return "call its tool";

    /* Lint does not fetch the document, so only a body shows that an operation writes. */
    if (step_has_type(task, "openapi") &&
        value_map_part(step_argument(compile, task, "parameters"), BYTES_LITERAL("body")).size > 0)
        return "send its request";
    return NULL;
}

static struct bytes headers_of(const struct compile *compile, const struct task *task)
{
    const bool is_operation = step_has_type(task, "openapi");
    return step_argument(compile, task, is_operation ? "parameters" : "headers");
}

static bool is_stated(const struct compile *compile, const struct task *task)
{
    return task_states_repetition(compile->tasks, task) ||
           headers_have_key(headers_of(compile, task));
}

bool repeated_write_is_certain(const struct compile *compile, const struct task *task)
{
    const bool hides_method = step_argument(compile, task, "operation").size > 0 &&
                              step_argument(compile, task, "body").size == 0;
    return !hides_method && !argument_is_computed(step_argument(compile, task, "method")) &&
           !argument_is_computed(headers_of(compile, task));
}

bool repeated_write_is_of_service(const struct compile *compile, const struct task *task)
{
    const struct bytes repeatable = step_argument(compile, task, "repeatable");
    bool is_repeatable = repeatable.size > 0; /* an expression is a statement too */
    if (is_repeatable && value_kind_of(repeatable) == VALUE_BOOL)
        (void)value_boolean(repeatable, &is_repeatable);
    if (!bytes_have_prefix(task->call_type, BYTES_LITERAL("api.")) || is_repeatable ||
        is_stated(compile, task))
        return false;

    /* Only the connector knows the method of an operation. */
    const struct bytes method = step_argument(compile, task, "method");
    return method_can_be(method, "post") || method_can_be(method, "patch") ||
           step_argument(compile, task, "operation").size > 0;
}

/* Functions and extensions are compiled at each use. */
static bool is_first_use(const struct compile *compile, const struct task *task)
{
    for (uint32_t i = 1; i < task->index; i++)
        if (compile->tasks[i]->source.data == task->source.data &&
            compile->tasks[i]->call_type.size > 0 && !is_stated(compile, compile->tasks[i]))
            return false;
    return true;
}

enum pawl_error repeated_writes_find(struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct task *task = compile->tasks[i];
        if (task->call_type.size == 0 || is_stated(compile, task))
            continue;

        const char *write = write_describe(compile, task);
        if (write == NULL || !is_first_use(compile, task))
            continue;

        const char *key =
            value_map_part(task->source, BYTES_LITERAL("call")).size > 0 ? "call" : "run";
        TRY(compile_warn(compile, node_key(task->source, key),
                         FINDING(compile, REPEATABLE_WRITE, named_text("task", task->name)),
                         "'%.*s' does not state whether it may %s again after an unknown outcome; "
                         "in metadata.pawl, set 'atMostOnce: true' to prevent that, or "
                         "'atMostOnce: false' if repeating it is safe",
                         TEXT_OF(task->name), write));
        compile_mark_code(compile);
        compile_mark_blocking(compile, !compile->definition->is_standard &&
                                           repeated_write_is_certain(compile, task));
    }
    return PAWL_OK;
}
