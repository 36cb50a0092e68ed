/* The form of a human task, with the arguments `defaults`, `choices` and `requiredToReject`. */
#ifndef PAWL_WORKFLOW_RUN_TASK_FORM_H
#define PAWL_WORKFLOW_RUN_TASK_FORM_H

#include "workflow/definition/read/node.h"

/* Checks the computed `choices` in a task's arguments. PAWL_E_INVALID. */
MUST_USE enum pawl_error wf_task_choices_check(struct bytes arguments, struct pawl_diag *diag);
/* Packs one JSON Schema that includes the defaults and choices, or null if there is no form. If
 * `decision` is a rejection, the schema is the one for rejections. `decision` may be empty. */
void wf_task_form_pack(struct bytes arguments, struct bytes decision, struct buffer *out);
/* True if the form has required fields but no `type`. JSON Schema applies `required` only to
 * objects, so such a form alone would accept null or any other value as a decision. */
bool wf_task_form_implies_object(struct bytes form);
/* Returns the field of a form that holds its decision: the one with `x-buttons`, or else a boolean
 * `approved`. Its key is empty if the form has neither. */
struct node_pair wf_task_answer_field(struct bytes form);

#endif
