/* An exact decimal often travels as a string. jq takes it for text: "5.25" >= 1000 is true, and
 * "5.00" * 2 is "5.005.00". An evaluation keeps those results, and reports such a use. */
#ifndef PAWL_WORKFLOW_EXPRESSION_NUMERIC_STRING_H
#define PAWL_WORKFLOW_EXPRESSION_NUMERIC_STRING_H

#include <stdbool.h>

struct datum;

enum numeric_string_use {
    NUMERIC_STRING_UNUSED,
    NUMERIC_STRING_ORDERED, /* against a number */
    NUMERIC_STRING_MULTIPLIED,
};

/* Returns true if one of the two is a number, and the other a string such as "-5.25" or "1E+3". */
bool is_numeric_string_with_number(const struct datum *a, const struct datum *b);

#endif
