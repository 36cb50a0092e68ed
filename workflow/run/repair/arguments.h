/* Lets an operator accept that a function now computes other arguments than its history has.
 *
 * Only an SDK can compare arguments. Its error lists a digest for each operation that differs,
 * which covers the operation and its new values. Accepting copies these digests from the incident
 * into the run, and every later replay reads them with the turns. No turn is rewritten.
 *
 * For example, a release corrects the subject of a mail that was already sent. After the operator
 * has accepted that, a change of the mail's recipient has another digest, and opens an incident.
 */
#ifndef PAWL_WORKFLOW_RUN_REPAIR_ARGUMENTS_H
#define PAWL_WORKFLOW_RUN_REPAIR_ARGUMENTS_H

#include "workflow/run/eval/run.h"

/* Accepts the differences that the token's incident lists, and adds their number to `count`.
 * Returns PAWL_E_LIMIT if the run has no room for them. */
MUST_USE enum pawl_error wf_arguments_accept(struct decide *decide, struct run *run,
                                             const struct token *token, uint32_t *count);
/* Appends the accepted digests to a map, unless there are none. */
void wf_accepted_arguments_pack(const struct code_row *code, const char *key, struct buffer *out);

#endif
