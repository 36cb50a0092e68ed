/* The progress of the loops that a run is in, or has failed in. */
#ifndef PAWL_WORKFLOW_QUERY_LOOPS_H
#define PAWL_WORKFLOW_QUERY_LOOPS_H

#include "workflow/query/scan/answer.h"

struct definition;

/* Sets `pair_out` to the packed pair `loops`, or to no bytes if the run is in no loop. `definition`
 * is NULL for a quarantined run. */
MUST_USE enum pawl_error query_loops(struct query *query, const struct query_run *run,
                                     const struct definition *definition, struct bytes *pair_out);

#endif
