/* Checks the form of a human task that no deployment has checked. */
#ifndef PAWL_WORKFLOW_RUN_FORM_SCHEMA_H
#define PAWL_WORKFLOW_RUN_FORM_SCHEMA_H

#include "workflow/run/eval/evaluate.h"

/* Returns an error, and explains it in `diag`, unless the form is a valid JSON Schema. */
MUST_USE enum pawl_error wf_form_schema_check(struct arena *arena, struct bytes form,
                                              struct pawl_diag *diag);

#endif
