/* A cluster can require `defaults: safe` of every version that becomes available. */
#ifndef PAWL_WORKFLOW_RUN_REQUIRED_DEFAULTS_H
#define PAWL_WORKFLOW_RUN_REQUIRED_DEFAULTS_H

#include "workflow/run/decision/decide.h"

MUST_USE enum pawl_error wf_defaults_are_required(struct decide *decide, bool *are_required_out);

#endif
