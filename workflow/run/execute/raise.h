/* Raising a fault: from the task that failed outwards to the try that catches it, or to the end of
 * the run. */
#ifndef PAWL_WORKFLOW_RUN_RAISE_H
#define PAWL_WORKFLOW_RUN_RAISE_H

#include "workflow/run/eval/run.h"

/* Raise decide->fault at the innermost task. */
MUST_USE enum pawl_error wf_fault_raise(struct decide *decide, struct run *run,
                                        struct token *token);
/* The innermost task, a try, has kept its fault for a person, who gives up: it goes on outwards. */
MUST_USE enum pawl_error wf_fault_let_go(struct decide *decide, struct run *run,
                                         struct token *token);
/* End everything inside frame number `depth` and raise decide->fault there; is_inside: so that the
 * frame, a try, may catch it itself. */
MUST_USE enum pawl_error wf_fault_interrupt(struct decide *decide, struct run *run,
                                            struct token *token, uint32_t depth, bool is_inside);

#endif
