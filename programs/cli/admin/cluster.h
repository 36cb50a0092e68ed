/* What all nodes of a cluster say of themselves. */
#ifndef PAWL_CLI_CLUSTER_H
#define PAWL_CLI_CLUSTER_H

#include "programs/common/shell/session.h"

/* Append the report on them (report.h); it stays empty where a node answers that is in no cluster.
 * The answer of that node is the session's. */
MUST_USE enum pawl_error cluster_look(struct session *session, struct buffer *report);

typedef enum pawl_error (*node_request)(struct pawl *pawl, uint64_t node,
                                        struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Sends a request to the member that the command names, and replaces the session's answer. */
MUST_USE enum pawl_error ask_node(struct session *session, node_request request);
/* Runs a command that makes one call, and prints its answer. */
enum exit_code cluster_command_run(const struct arguments *arguments,
                                   enum pawl_error (*call)(struct session *session));

#endif
