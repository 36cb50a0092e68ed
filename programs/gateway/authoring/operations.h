/* The authoring operations. Each reads job->body and writes job->response, or fails with
 * job->diag. */
#ifndef PAWL_GATEWAY_AUTHORING_OPERATIONS_H
#define PAWL_GATEWAY_AUTHORING_OPERATIONS_H

#include "programs/gateway/authoring/job.h"

MUST_USE enum pawl_error job_lint(struct job *job);
MUST_USE enum pawl_error job_shapes(struct job *job);
MUST_USE enum pawl_error job_diff(struct job *job);
MUST_USE enum pawl_error job_graph(struct job *job);
MUST_USE enum pawl_error job_evaluate(struct job *job);
MUST_USE enum pawl_error job_schema(struct job *job);
MUST_USE enum pawl_error job_test(struct job *job);

#endif
