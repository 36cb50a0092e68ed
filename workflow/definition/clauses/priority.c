#include "workflow/definition/clauses/priority.h"

#include "proto/messages/client_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"

bool priority_read(struct bytes value, uint8_t *priority_out)
{
    int64_t number;
    if (!value_integer(value, &number) || number < PRIORITY_FIRST || number > PRIORITY_LAST)
        return false;
    *priority_out = (uint8_t)number;
    return true;
}

enum pawl_error compile_priority(struct compile *compile, struct bytes node,
                                 enum expression_place place, const struct template **template_out)
{
    struct bytes text;
    uint8_t priority;
    if (!priority_read(node, &priority) && !(value_string(node, &text) && text_is_expression(text)))
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, OUT_OF_RANGE, named_string("key", "priority"),
                                    named_number("min", 1), named_number("max", 5)),
                            "a priority must be a number from 1 (highest) to 5, or a ${ } "
                            "expression that returns one");
    return compile_template(compile, node, place, template_out);
}
