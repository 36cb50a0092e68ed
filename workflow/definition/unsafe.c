#include "workflow/definition/unsafe.h"

#include "proto/value/code_step.h"
#include "workflow/definition/clauses/task.h"

const struct unsafe_kind *definition_unsafe_kind(const struct definition *definition)
{
    static const struct unsafe_kind
        written = {"definition", "add \"metadata: { pawl: { defaults: safe } }\" to 'document'"},
        function = {"function", "give the function the option 'defaults' with the value 'safe'"},
        uses = {"uses", "rewrite the workflow with 'uses' as a function with safe defaults"};

    /* The documents of generated definitions can have the setting without their author's choice. */
    if (definition->is_code)
        return definition->is_safe_function ? NULL : &function;
    if (code_is_generated(definition->value))
        return &uses;
    return definition->is_safe ? NULL : &written;
}
