/* Requests: runs that a person has submitted from a form, and their forks.
 *
 * 1. `submission` in the header is the requester (requester_of), followed by the title. A run
 *    without it, such as a child, is nobody's request.
 * 2. Until it is deleted, a request has a row in TABLE_SEARCH under its requester, newest first.
 */
#ifndef PAWL_WORKFLOW_RUN_SUBMISSION_H
#define PAWL_WORKFLOW_RUN_SUBMISSION_H

#include "workflow/definition/clauses/request_form.h"
#include "workflow/run/eval/run.h"
#include "workflow/run/state/human.h"

/* Reads the form of a definition's newest release. Returns the same PAWL_E_NOT_FOUND whether the
 * definition is missing or offers no form. */
MUST_USE enum pawl_error wf_request_form_find(struct changes *rows, struct bytes namespace_name,
                                              struct bytes name, struct request_form *form_out,
                                              struct pawl_diag *diag);

bool wf_submission_is_of(const struct run_row *row, struct id128 requester);
/* Returns whether the run is the viewer's request, and its task names the viewer. Membership of a
 * group is not enough, or the permission `request` would let an approver approve. */
bool wf_submission_asks(const struct run_row *row, const struct human_task *task,
                        const struct task_viewer *viewer);
/* Returns the key of a request, or without a run the prefix of the requester's keys. */
struct bytes wf_submission_key(struct arena *arena, struct bytes namespace_name,
                               struct id128 requester, const struct id128 *run);
struct id128 wf_submission_key_run(struct bytes key);

/* Makes a new run a request, unless `submission` is empty. */
MUST_USE enum pawl_error wf_submission_add(struct decide *decide, struct run *run,
                                           struct bytes submission);
MUST_USE enum pawl_error wf_submission_remove(struct decide *decide, struct id128 run,
                                              struct run_row *row);

/* Decides a CMD_START that has the verb `request`. */
MUST_USE enum pawl_error wf_submit(struct decide *decide);

#endif
