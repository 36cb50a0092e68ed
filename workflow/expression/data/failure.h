/* Failures that a program can catch, in words that name the values in question. */
#ifndef PAWL_WORKFLOW_EXPRESSION_FAILURE_H
#define PAWL_WORKFLOW_EXPRESSION_FAILURE_H

#include "workflow/expression/data/work.h"

/* Fail with a message made of parts: %s a C string, %t the type of a datum, %v a datum as "type
 * (text)" cut as jq cuts it, %j the text of a datum cut the same way, %a a string datum as it is.
 * The arguments for %t, %v, %j and %a are pointers to datums. A large one stops instead. */
bool work_fail(struct work *work, const char *format, ...);

#endif
