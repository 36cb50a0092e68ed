#include "workflow/definition/analysis/repeated_write.h"

#include "proto/reasons/reasons.h"

static struct bytes part_of(struct bytes map, const char *key)
{
    return value_map_part(map, bytes_string(key));
}

static bool has_type(const struct task *task, const char *type)
{
    return bytes_equal(task->call_type, bytes_string(type));
}

/* Returns an argument of the step. A function that is only a call has no task of its own, so the
 * argument can also be there. */
static struct bytes argument_find(const struct compile *compile, const struct task *task,
                                  const char *name)
{
    enum { CALLS_MAX = 10 }; /* a function can name itself */
    struct bytes found = {0}, call = task->source;

    for (int i = 0; i < CALLS_MAX && call.size > 0; i++) {
        const struct bytes callee = value_map_string(call, BYTES_LITERAL("call"));
        const struct bytes argument = part_of(part_of(call, "with"), name);
        if (argument.size > 0)
            found = argument;
        if (callee.size == 0 || bytes_equal(callee, task->call_type))
            break;

        call = value_map_part(compile->functions, callee);
    }
    return found;
}

/* Returns true if the method is `word` in any case, or is computed and so can be. */
static bool method_can_be(struct bytes method, const char *word)
{
    struct bytes text;
    size_t begin, end, at = 0;

    if (method.size == 0 || !value_string(method, &text))
        return false;
    if (text_expression_find(text, 0, &begin, &end))
        return true;

    while (at < text.size && (text.data[at] | 0x20) == word[at])
        at++;
    return at == text.size && word[at] == '\0';
}

/* Returns what the task can repeat, or NULL if repeating it is harmless or up to a worker. */
static const char *write_describe(const struct compile *compile, const struct task *task)
{
    if (has_type(task, "script") || has_type(task, "shell") || has_type(task, "container"))
        return "run its program";

    const struct bytes method = argument_find(compile, task, "method");
    if (has_type(task, "http") && (method_can_be(method, "post") || method_can_be(method, "patch")))
        return "send its request";
    if (has_type(task, "mcp") && method_can_be(method, "tools/call"))
        return "call its tool";

    /* Lint does not fetch the document, so only a body shows that an operation writes. */
    if (has_type(task, "openapi") &&
        part_of(argument_find(compile, task, "parameters"), "body").size > 0)
        return "send its request";

    /* A worker can have such a type too, but the mail connector requires a subject. */
    if (bytes_have_prefix(task->call_type, BYTES_LITERAL("mail.")) &&
        argument_find(compile, task, "subject").size > 0)
        return "send its mail";
    return NULL;
}

bool repeated_write_is_of_service(const struct compile *compile, const struct task *task)
{
    const struct bytes options = part_of(part_of(task->source, "metadata"), "pawl");
    const struct bytes repeatable = argument_find(compile, task, "repeatable");
    bool is_repeatable = repeatable.size > 0; /* an expression is a statement too */
    if (is_repeatable && value_kind_of(repeatable) == VALUE_BOOL)
        (void)value_boolean(repeatable, &is_repeatable);
    if (!bytes_have_prefix(task->call_type, BYTES_LITERAL("api.")) || is_repeatable ||
        part_of(options, "atMostOnce").size > 0)
        return false;

    /* Only the connector knows the method of an operation. */
    const struct bytes method = argument_find(compile, task, "method");
    return method_can_be(method, "post") || method_can_be(method, "patch") ||
           argument_find(compile, task, "operation").size > 0;
}

/* Functions and extensions are compiled at each use. */
static bool is_first_use(const struct compile *compile, const struct task *task)
{
    for (uint32_t i = 1; i < task->index; i++)
        if (compile->tasks[i]->source.data == task->source.data &&
            compile->tasks[i]->call_type.size > 0)
            return false;
    return true;
}

enum pawl_error repeated_writes_find(struct compile *compile)
{
    for (uint32_t i = 1; i < compile->task_count && compile->definition->is_safe; i++) {
        const struct task *task = compile->tasks[i];
        const struct bytes options = part_of(part_of(task->source, "metadata"), "pawl");
        if (task->call_type.size == 0 || part_of(options, "atMostOnce").size > 0)
            continue;

        const char *write = write_describe(compile, task);
        if (write == NULL || !is_first_use(compile, task))
            continue;

        const char *key = part_of(task->source, "call").size > 0 ? "call" : "run";
        TRY(compile_warn(compile, node_key(task->source, key),
                         FINDING(compile, REPEATABLE_WRITE, named_text("task", task->name)),
                         "'%.*s' can %s again after an unknown outcome; in metadata.pawl, set "
                         "'atMostOnce: true' to prevent that, or 'atMostOnce: false' if "
                         "repeating it is safe",
                         TEXT_OF(task->name), write));
        compile_mark_code(compile);
    }
    return PAWL_OK;
}
