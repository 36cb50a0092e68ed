/* Decides whether lint lets a new version of a definition be deployed. */
#ifndef PAWL_WORKFLOW_SHAPE_DEPLOY_ADMISSION_H
#define PAWL_WORKFLOW_SHAPE_DEPLOY_ADMISSION_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* Fails with the first error that lint finds in the text, and the name of that finding, which is
 * static. The result depends on the text alone, and the work is bounded. */
MUST_USE enum pawl_error admission_check(struct bytes source, struct bytes *finding_out,
                                         struct pawl_diag *diag);

#endif
