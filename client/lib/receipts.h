/* The calls with which the gateway replays operations that the cluster does not remember by itself.
 * They are not part of the public interface, and behave like its blocking calls. */
#ifndef PAWL_CLIENT_LIB_RECEIPTS_H
#define PAWL_CLIENT_LIB_RECEIPTS_H

#include "client/pawl.h"
#include "proto/base/bytes.h"

/* Stores the value `answer` under the scope's request ID, unless it is empty or the ID already has
 * one. Answer: the stored value, or null. PAWL_E_VERSION: not all nodes support receipts. */
enum pawl_error receipt_ask(struct pawl *pawl, struct bytes answer, struct pawl_answer **answer_out,
                            struct pawl_diag *diag);
/* Changes nothing. Answer: successor, the node that pawl_transfer would choose. */
enum pawl_error successor_ask(struct pawl *pawl, struct pawl_answer **answer_out,
                              struct pawl_diag *diag);

#endif
