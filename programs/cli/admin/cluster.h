/* What all nodes of a cluster say of themselves. */
#ifndef PAWL_CLI_CLUSTER_H
#define PAWL_CLI_CLUSTER_H

#include "programs/common/shell/session.h"

/* Append the report on them (report.h); it stays empty where a node answers that is in no cluster.
 * The answer of that node is the session's. */
MUST_USE enum pawl_error cluster_look(struct session *session, struct buffer *report);

#endif
