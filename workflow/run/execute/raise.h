/* Raising a fault: from the task that failed outwards to the try that catches it, or to the end of
 * the run. */
#ifndef PAWL_WORKFLOW_RUN_RAISE_H
#define PAWL_WORKFLOW_RUN_RAISE_H

#include "workflow/run/eval/run.h"

/* Raise decide->fault at the innermost task. */
MUST_USE enum pawl_error wf_fault_raise(struct decide *decide, struct run *run,
                                        struct token *token);
/* An operator gives up on the error of the token's incident, which then goes on outwards. */
MUST_USE enum pawl_error wf_fault_let_go(struct decide *decide, struct run *run,
                                         struct token *token);
/* Raises the error that the token has kept during a drain. */
MUST_USE enum pawl_error wf_fault_resume(struct decide *decide, struct run *run,
                                         struct token *token);
/* End everything inside frame number `depth` and raise decide->fault there. `kind` tells which of
 * its limits has expired, or is ERROR_OF_TASK. A try may catch the timeout of its own attempt. */
MUST_USE enum pawl_error wf_fault_interrupt(struct decide *decide, struct run *run,
                                            struct token *token, enum error_source kind,
                                            uint32_t depth);

#endif
