/* Stops a run that needs the content of a large member (proto/value/handle.h), which no node reads.
 *
 * Other doubts leave a value with which the run could continue. These leave none, so the work ends
 * even where no token can stop, as for a migration or the arguments of a compensation. */
#ifndef PAWL_WORKFLOW_RUN_WARNINGS_LARGE_MEMBER_H
#define PAWL_WORKFLOW_RUN_WARNINGS_LARGE_MEMBER_H

#include "workflow/run/eval/run.h"

/* Returns PAWL_E_DOUBT if the watched token is this one, and can stop. Otherwise it returns
 * PAWL_E_EXPRESSION, with a fault that has the same text, and the doubt in `large`. The caller then
 * rejects its command, or opens the incident at a place where the token can stop. */
MUST_USE enum pawl_error wf_large_stop(struct decide *decide, struct run *run,
                                       const struct token *token, struct doubt doubt);

/* Stops like that if `value` contains a large member. `template` has made the value, or is NULL. */
MUST_USE enum pawl_error wf_small_check(struct decide *decide, struct run *run,
                                        const struct token *token, const struct template *template,
                                        struct bytes value);

/* Checks the arguments of a step. The engine reads some of a connector's arguments, to find flaws
 * and to tell a read from a write, so only the others can be large. */
MUST_USE enum pawl_error wf_large_arguments_check(struct decide *decide, struct run *run,
                                                  const struct token *token, struct bytes type,
                                                  const struct template *with,
                                                  struct bytes arguments);

/* An expression can repeat a handle. Notes a fault if a value that a client will receive has grown
 * beyond the limit that way. `what`: "output". */
MUST_USE enum pawl_error wf_whole_size_check(struct decide *decide, struct bytes value,
                                             const char *what);

#endif
