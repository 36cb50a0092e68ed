/* Keeps a user from submitting another's file in a form, which a request or a task might then show
 * to that user, or a step send to them. */
#ifndef PAWL_WORKFLOW_RUN_OWN_FILES_H
#define PAWL_WORKFLOW_RUN_OWN_FILES_H

#include "workflow/run/decision/decide.h"

/* Returns PAWL_E_INVALID if `data` refers to a file that the caller has not uploaded, cannot read
 * anyway, and does not find in `shown`, which may be empty. `outcome` ends the message. */
MUST_USE enum pawl_error wf_own_files_check(struct decide *decide, struct bytes space,
                                            struct bytes data, struct bytes shown,
                                            const char *outcome);

#endif
