/* Finds what names a definition version: a stored run, a child that is about to start, or another
 * definition. No index exists for this, so that starts do not pay for one.
 *
 * The scan takes many calls, each on a newer snapshot. A row that changes meanwhile can be missed,
 * so the leader also passes the writes of all later decisions to wf_writes_concern_version.
 */
#ifndef PAWL_WORKFLOW_QUERY_SCAN_VERSION_USES_H
#define PAWL_WORKFLOW_QUERY_SCAN_VERSION_USES_H

#include "workflow/rows/deletion.h"

struct query;

/* Advances the scan by a bounded amount. The body and the answer are an encoded struct undeploy. */
MUST_USE enum pawl_error query_version_uses(struct query *query, struct bytes body,
                                            struct bytes *answer_out);
/* Returns true if the writes may change the result of the scan. */
bool wf_writes_concern_version(const struct row_write *writes, size_t count,
                               const struct undeploy *target);

#endif
