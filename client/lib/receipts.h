/* The calls with which the gateway replays operations that the cluster does not remember by itself,
 * and those of pawl serve. They are not part of the public interface, and behave like its blocking
 * calls. */
#ifndef PAWL_CLIENT_LIB_RECEIPTS_H
#define PAWL_CLIENT_LIB_RECEIPTS_H

#include "client/pawl.h"
#include "proto/base/bytes.h"

/* Stores the value `answer` under the scope's request ID, unless it is empty or the ID already has
 * one. Answer: the stored value, or null. */
enum pawl_error receipt_ask(struct pawl *pawl, struct bytes answer, struct pawl_answer **answer_out,
                            struct pawl_diag *diag);
/* Ends a browser session of the handle's credential. PAWL_E_VERSION: below cluster version 17. */
enum pawl_error log_out_ask(struct pawl *pawl, struct id128 login, struct pawl_answer **answer_out,
                            struct pawl_diag *diag);
/* Changes nothing. Answer: successor, the node that pawl_transfer would choose. */
enum pawl_error successor_ask(struct pawl *pawl, struct pawl_answer **answer_out,
                              struct pawl_diag *diag);
/* Ends the pause of a restored cluster, if it has one. Answer: as of pawl_change_members. */
enum pawl_error cluster_resume_ask(struct pawl *pawl, struct pawl_answer **answer_out,
                                   struct pawl_diag *diag);
/* Like pawl_drain, but puts the node's machine in maintenance, and does not wait for a new
 * leader. */
enum pawl_error maintenance_ask(struct pawl *pawl, uint64_t node, struct pawl_answer **answer_out,
                                struct pawl_diag *diag);

/* Replaces the record of pawl serve with `value`, unless that is empty. Answer: version, value.
 * PAWL_E_CONFLICT: the record's version is not `version`. */
enum pawl_error serve_record_ask(struct pawl *pawl, uint64_t version, struct bytes value,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag);
/* Renames the credential with this key and adds permissions, without ending the credentials that it
 * has issued. PAWL_E_CONFLICT: it would lose a permission. */
enum pawl_error credential_extend_ask(struct pawl *pawl, const struct pawl_credential *credential,
                                      struct pawl_diag *diag);

/* Suspends or resumes all retention rules of a namespace. Answer: as of pawl_retention. */
enum pawl_error retention_suspend_ask(struct pawl *pawl, const char *namespace_name, bool suspends,
                                      struct pawl_answer **answer_out, struct pawl_diag *diag);

struct archive_erasure {
    const char *namespace_name, *query;
    const char *reason; /* may be NULL */
    bool includes_children;
};
/* Records in the audit log that the caller starts to erase runs from an archive. It needs
 * `control`. */
enum pawl_error archive_erasure_record_ask(struct pawl *pawl, const struct archive_erasure *erasure,
                                           struct pawl_answer **answer_out, struct pawl_diag *diag);

struct msg_serve_record;
/* Reads or replaces a login record of the handle's namespace, with a short timeout. Answer:
 * version, ageMs, value. It has the errors of serve_record_ask. */
enum pawl_error login_record_ask(struct pawl *pawl, const struct msg_serve_record *record,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag);

#endif
