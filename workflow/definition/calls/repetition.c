#include "workflow/definition/calls/repetition.h"

#include "proto/base/http_method.h"
#include "proto/reasons/argument_notes.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"

bool task_states_repetition(struct task *const *tasks, const struct task *task)
{
    if (task->is_harmless)
        return true;

    for (; task->index != 0; task = tasks[task->owner])
        if (value_map_part(task_options(task), BYTES_LITERAL("atMostOnce")).size > 0)
            return true;
    return false;
}

bool headers_have_key(struct bytes headers)
{
    struct node_pairs pairs = node_pairs_of(headers);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);)
        if (header_is_idempotency_key(pair.key) && value_kind_of(pair.value) != VALUE_NULL)
            return true;
    return false;
}

static bool source_accepts(struct bytes source)
{
    static const char *const path[] = {"metadata", "lint", "accept"};
    for (size_t i = 0; i < sizeof path / sizeof path[0]; i++)
        source = value_map_part(source, bytes_string(path[i]));

    return value_map_string(source, REASON(REPEATABLE_WRITE).name).size > 0 ||
           value_map_string(source, REASON(REPEATED_REQUEST).name).size > 0;
}

bool task_accepts_repetition(const struct definition *definition, const struct task *task)
{
    /* The author cannot edit a remote reusable task, so the document accepts its findings. */
    const bool is_reusable = memmem(task->pointer.data, task->pointer.size, "/call/", 6) != NULL;
    return source_accepts(task->source) ||
           (is_reusable &&
            source_accepts(value_map_part(definition->value, BYTES_LITERAL("document"))));
}

bool request_has_key(struct bytes type, struct bytes arguments)
{
    const bool is_operation = bytes_equal(type, BYTES_LITERAL("openapi"));
    return headers_have_key(
        value_map_part(arguments, bytes_string(is_operation ? "parameters" : "headers")));
}

bool step_may_write_twice(struct bytes type, struct bytes arguments)
{
    const struct bytes method = value_map_string(arguments, BYTES_LITERAL("method"));
    if (bytes_equal(type, BYTES_LITERAL("http")))
        return !http_method_is_idempotent(method);
    if (bytes_equal(type, BYTES_LITERAL("mcp")))
        return bytes_equal(method, BYTES_LITERAL("tools/call"));

    return bytes_equal(type, BYTES_LITERAL("openapi")) ||
           bytes_equal(type, BYTES_LITERAL("script")) ||
           bytes_equal(type, BYTES_LITERAL("shell")) ||
           bytes_equal(type, BYTES_LITERAL("container"));
}
