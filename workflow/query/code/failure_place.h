/* Locates the failure of a function's own code, which has no task but the function or its turn. */
#ifndef PAWL_WORKFLOW_QUERY_CODE_FAILURE_PLACE_H
#define PAWL_WORKFLOW_QUERY_CODE_FAILURE_PLACE_H

#include "workflow/definition/definition.h"
#include "workflow/query/scan/answer.h"

/* Packs the map {lastOperation, source} if `task` is the function or its turn, or else no bytes.
 * The map is empty if the recent turns have started no operation. */
MUST_USE enum pawl_error failure_place_find(struct query *query, const struct query_run *run,
                                            const struct definition *definition, struct bytes task,
                                            struct bytes *place_out);

#endif
