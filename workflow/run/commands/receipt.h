/* The counters of stored receipts. */
#ifndef PAWL_WORKFLOW_RUN_RECEIPT_H
#define PAWL_WORKFLOW_RUN_RECEIPT_H

#include "workflow/run/decision/decide.h"

/* Deletes the counter of the credential with this public key, if it has one. */
MUST_USE enum pawl_error wf_receipt_counter_delete(struct decide *decide, struct bytes key);

#endif
