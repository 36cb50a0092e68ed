#include "workflow/definition/read/variable.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"

static bool is_variable_name(struct bytes text)
{
    static const char *const reserved[] = {"context",  "input",   "output",  "task",
                                           "workflow", "runtime", "secrets", "authorization"};
    if (text.size == 0 || text.size > NAME_BYTES_MAX)
        return false;
    for (size_t i = 0; i < sizeof reserved / sizeof reserved[0]; i++)
        if (bytes_equal(text, bytes_string(reserved[i])))
            return false;
    for (size_t i = 0; i < text.size; i++) {
        uint8_t c = text.data[i];
        bool is_letter = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || c == '_';
        if (!is_letter && (i == 0 || c < '0' || c > '9'))
            return false;
    }
    return true;
}

/* What stands inside may mean it by the part of it that is a name. */
static struct bytes name_part(struct bytes text)
{
    size_t size = 0;
    if (text.size > 0 && text.data[0] == '$')
        text = bytes_of(text.data + 1, text.size - 1);
    while (size < text.size && is_variable_name(bytes_of(text.data, size + 1)))
        size++;
    return bytes_of(text.data, size);
}

enum pawl_error compile_variable(struct compile *compile, struct bytes node, const char *what,
                                 const char *usual, uint32_t *slot_out)
{
    struct bytes name = bytes_string(usual);
    if (node.size > 0)
        CHECK(compile, node_want_string(compile, node, what, &name));
    if (node.size > 0 && !is_variable_name(name)) {
        CHECK(compile, compile_fail(compile, node, PAWL_E_INVALID,
                                    FINDING(compile, INVALID_NAME, named_text("name", name)),
                                    "%s '%.*s' is not a valid variable name: use letters, digits "
                                    "and _, and no built-in variable name",
                                    what, TEXT_OF(name)));
        name = name_part(name);
    }
    if (compile->variable_count == VARIABLES_MAX)
        return compile_fail(compile, node, PAWL_E_LIMIT,
                            FINDING(compile, TOO_MANY, named_number("limit", VARIABLES_MAX)),
                            "more than %d variables of enclosing tasks", VARIABLES_MAX);
    const char *text = arena_string(compile->arena, name);
    *slot_out = SLOT_TASKS_FIRST + compile->variable_count;
    compile->variables[compile->variable_count++] = text;
    compile->error_slots &= ~((uint64_t)1 << *slot_out);
    return PAWL_OK;
}

enum pawl_error compile_error_variable(struct compile *compile, struct bytes node, const char *what,
                                       uint32_t *slot_out)
{
    TRY(compile_variable(compile, node, what, "error", slot_out));
    compile->error_slots |= (uint64_t)1 << *slot_out;
    return PAWL_OK;
}

void compile_variables_hide(struct compile *compile, const char *around[VARIABLES_MAX])
{
    memcpy(around, compile->variables, sizeof compile->variables);
    for (uint32_t i = 0; i < compile->variable_count; i++)
        compile->variables[i] = ""; /* no expression can write it */
}

void compile_variables_show(struct compile *compile, const char *const around[VARIABLES_MAX])
{
    memcpy(compile->variables, around, sizeof compile->variables);
}
