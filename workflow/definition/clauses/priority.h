/* A priority as people write it: a number from 1 (first) to 5, or an expression that gives one. */
#ifndef PAWL_WORKFLOW_DEFINITION_PRIORITY_H
#define PAWL_WORKFLOW_DEFINITION_PRIORITY_H

#include "workflow/definition/read/template.h"

/* False: the value is no such number. */
bool priority_read(struct bytes value, uint8_t *priority_out);
MUST_USE enum pawl_error compile_priority(struct compile *compile, struct bytes node,
                                          enum expression_place place,
                                          const struct template **template_out);

#endif
