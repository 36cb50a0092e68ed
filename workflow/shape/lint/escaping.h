/* Warns of data that becomes syntax in an argument of a connector: a URL, a form, markup or JSON
 * text. SQL and programs take their data apart from their text, so sql_check.h and program_check.h
 * warn of any value in those. */
#ifndef PAWL_WORKFLOW_SHAPE_LINT_ESCAPING_H
#define PAWL_WORKFLOW_SHAPE_LINT_ESCAPING_H

#include "workflow/shape/scope.h"

MUST_USE enum pawl_error escaping_check(struct compile *compile, struct data_flow *flow);

#endif
