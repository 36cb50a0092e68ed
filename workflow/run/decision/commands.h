/* The commands, a function each in the file of its name. */
#ifndef PAWL_WORKFLOW_RUN_COMMANDS_H
#define PAWL_WORKFLOW_RUN_COMMANDS_H

#include "workflow/run/decision/decide.h"

MUST_USE enum pawl_error wf_start(struct decide *decide);
MUST_USE enum pawl_error wf_report(struct decide *decide);
MUST_USE enum pawl_error wf_finish(struct decide *decide);
MUST_USE enum pawl_error wf_save(struct decide *decide);
MUST_USE enum pawl_error wf_request_withdraw(struct decide *decide);
MUST_USE enum pawl_error wf_task_act(struct decide *decide);
MUST_USE enum pawl_error wf_deploy(struct decide *decide);
MUST_USE enum pawl_error wf_undeploy(struct decide *decide);
MUST_USE enum pawl_error wf_receipt(struct decide *decide);
MUST_USE enum pawl_error wf_chunk_put(struct decide *decide);
MUST_USE enum pawl_error wf_serve_record(struct decide *decide);
MUST_USE enum pawl_error wf_login_record(struct decide *decide);
MUST_USE enum pawl_error wf_timer(struct decide *decide);
MUST_USE enum pawl_error wf_lease(struct decide *decide);
MUST_USE enum pawl_error wf_ready(struct decide *decide);
MUST_USE enum pawl_error wf_clock(struct decide *decide);
MUST_USE enum pawl_error wf_control(struct decide *decide);
MUST_USE enum pawl_error wf_fork(struct decide *decide);
MUST_USE enum pawl_error wf_credential(struct decide *decide);
MUST_USE enum pawl_error wf_issue(struct decide *decide);
MUST_USE enum pawl_error wf_revoke(struct decide *decide);
MUST_USE enum pawl_error wf_log_out(struct decide *decide);
MUST_USE enum pawl_error wf_act(struct decide *decide);
MUST_USE enum pawl_error wf_forget(struct decide *decide);
MUST_USE enum pawl_error wf_retain(struct decide *decide);
MUST_USE enum pawl_error wf_retain_ended(struct decide *decide);
MUST_USE enum pawl_error wf_publish(struct decide *decide);
MUST_USE enum pawl_error wf_schedule(struct decide *decide);
MUST_USE enum pawl_error wf_throttle(struct decide *decide);
MUST_USE enum pawl_error wf_batch(struct decide *decide);
MUST_USE enum pawl_error wf_batch_step(struct decide *decide);
MUST_USE enum pawl_error wf_allot(struct decide *decide);
MUST_USE enum pawl_error wf_census(struct decide *decide);
MUST_USE enum pawl_error wf_index(struct decide *decide);

#endif
