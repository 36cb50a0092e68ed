/* A claim of a human task lapses with the credential of its claimant.
 *
 * Revoking a credential cannot visit every task, so a claim stores in `claimant_key` where its
 * credential is in TABLE_CREDENTIAL, and each reader looks there. For an issued credential, that is
 * the row of its name. A claim without that key, such as one of a node's own user, never lapses. */
#ifndef PAWL_WORKFLOW_RUN_FORMS_CLAIM_H
#define PAWL_WORKFLOW_RUN_FORMS_CLAIM_H

#include "workflow/run/state/human.h"

/* Finds the name of the claimant, which is empty if the open task has no claim or it has lapsed.
 * A read has no clock and passes 0, so it still names a credential that has only expired. */
MUST_USE enum pawl_error claimant_find(struct changes *rows, const struct human_task *task,
                                       uint64_t now_us, struct bytes *name_out);

#endif
