/* Functions that a call names and that are not in the document: at an address, or in a catalog. No
 * node fetches anything. Whoever deploys a definition puts them under use.functions before. */
#ifndef PAWL_WORKFLOW_DEFINITION_ELSEWHERE_H
#define PAWL_WORKFLOW_DEFINITION_ELSEWHERE_H

#include "proto/value/value.h"

struct compile;

/* PAWL_OK: the name is that of a step type, without the catalog of workers behind it. node: where
 * it stands. A linter notes how the function can be had. */
MUST_USE enum pawl_error compile_elsewhere(struct compile *compile, struct bytes node,
                                           struct bytes *name);

#endif
