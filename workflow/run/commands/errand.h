/* What one run wants of another. */
#ifndef PAWL_WORKFLOW_RUN_ERRAND_H
#define PAWL_WORKFLOW_RUN_ERRAND_H

#include "workflow/run/decision/decide.h"

/* It has arrived: the decision is about the run that it is for. */
MUST_USE enum pawl_error wf_errand(struct decide *decide, const struct errand *errand);

#endif
