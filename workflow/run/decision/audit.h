/* The audit trail: who has done what to the cluster, the newest AUDIT_ROWS_MAX acts. */
#ifndef PAWL_WORKFLOW_RUN_AUDIT_H
#define PAWL_WORKFLOW_RUN_AUDIT_H

#include "workflow/run/decision/decide.h"

/* What this command does is on record, with who asks for it; nothing when it is the replica. */
MUST_USE enum pawl_error wf_audit(struct decide *decide, const char *act, struct bytes detail);
/* The same for an operation in a namespace. An empty name is "default". */
MUST_USE enum pawl_error wf_audit_in(struct decide *decide, struct bytes namespace_name,
                                     const char *act, struct bytes detail);
MUST_USE enum pawl_error wf_audit_with_reason(struct decide *decide, struct bytes namespace_name,
                                              const char *act, struct bytes detail,
                                              struct bytes reason);
/* Counts the operation in a recent equal record if there is one, so that a bulk repair that sends a
 * request for each run does not displace the rest of the log. */
MUST_USE enum pawl_error wf_audit_counted(struct decide *decide, struct bytes namespace_name,
                                          const char *act, struct bytes detail,
                                          struct bytes reason);
/* Likewise for work that goes on all day, so that a caller adds one record an hour. */
MUST_USE enum pawl_error wf_audit_hourly(struct decide *decide, struct bytes namespace_name,
                                         const char *act);
MUST_USE enum pawl_error wf_audit_put(struct decide *decide, const struct audit_row *row);
/* For what no caller has asked for. While the log grows quickly, the record is only counted, with
 * `summary` as its detail, so that it does not displace the operations of people. */
MUST_USE enum pawl_error wf_audit_sparingly(struct decide *decide, struct audit_row row,
                                            const char *summary);

#endif
