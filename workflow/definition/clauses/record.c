#include "workflow/definition/clauses/record.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/compile.h"

enum pawl_error compile_record(struct compile *compile, struct bytes pawl, bool *records_arguments)
{
    struct bytes list, element, text;
    if (!node_get(pawl, "record", &list))
        return PAWL_OK;
    TRY(node_want_array(compile, list, "'record'"));
    struct node_elements elements = node_elements_of(list);
    *records_arguments = elements.left > 0;
    while (node_element_next(&elements, &element))
        if (!value_string(element, &text) || !bytes_equal(text, BYTES_LITERAL("arguments")))
            return compile_fail(compile, element, PAWL_E_INVALID,
                                FINDING(compile, INVALID_VALUE, named_string("key", "record")),
                                "'record' can contain only 'arguments'");
    return PAWL_OK;
}
