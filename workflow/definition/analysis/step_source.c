#include "workflow/definition/analysis/step_source.h"

bool step_has_type(const struct task *task, const char *type)
{
    return bytes_equal(task->call_type, bytes_string(type));
}

struct bytes call_argument(const struct compile *compile, struct bytes call, struct bytes type,
                           const char *name)
{
    enum { CALLS_MAX = 10 }; /* a function can name itself */
    struct bytes found = {0};

    for (int i = 0; i < CALLS_MAX && call.size > 0; i++) {
        const struct bytes callee = value_map_string(call, BYTES_LITERAL("call"));
        const struct bytes argument = value_member(value_member(call, "with"), name);
        if (argument.size > 0)
            found = argument;
        if (callee.size == 0 || bytes_equal(callee, type))
            break;

        call = value_map_part(compile->functions, callee);
    }
    return found;
}

struct bytes step_argument(const struct compile *compile, const struct task *task, const char *name)
{
    return call_argument(compile, task->source, task->call_type, name);
}

bool argument_is_computed(struct bytes argument)
{
    struct bytes text;
    size_t begin, end;
    return argument.size > 0 && value_string(argument, &text) &&
           text_expression_find(text, 0, &begin, &end);
}

bool method_can_be(struct bytes method, const char *word)
{
    struct bytes text;
    size_t at = 0;

    if (method.size == 0 || !value_string(method, &text))
        return false;
    if (argument_is_computed(method))
        return true;

    while (at < text.size && (text.data[at] | 0x20) == word[at])
        at++;
    return at == text.size && word[at] == '\0';
}

bool step_is_program(const struct task *task)
{
    return step_has_type(task, "script") || step_has_type(task, "shell") ||
           step_has_type(task, "container");
}

bool step_states_repetition(const struct task *task)
{
    return value_member(value_member(value_member(task->source, "metadata"), "pawl"), "atMostOnce")
               .size > 0;
}
