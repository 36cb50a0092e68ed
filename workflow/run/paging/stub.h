/* Decides which operations can be paged out, and makes the stubs by which they are found again.
 * The two belong together: a stub must name everything that can make its lane move. */
#ifndef PAWL_WORKFLOW_RUN_PAGING_STUB_H
#define PAWL_WORKFLOW_RUN_PAGING_STUB_H

#include "workflow/rows/code/pages.h"
#include "workflow/run/decision/sum.h"

/* A collision only pages in an operation unnecessarily. */
static inline uint64_t wf_stub_hash(struct bytes text)
{
    return wf_sum(0x73747562 /* "stub" */, text);
}

/* Returns whether the operation only waits. `lane` is NULL if it has none. */
bool wf_operation_is_waiting(const struct run_row *row, const struct code_operation *operation,
                             const struct token_row *lane);
/* Makes the stub of such an operation, without the position of its body. Returns PAWL_E_BUSY for a
 * listen whose topic is still being filled with older events, which must stay in the header. */
MUST_USE enum pawl_error wf_stub_make(struct arena *arena, struct id128 run,
                                      const struct code_operation *operation,
                                      const struct token_row *lane, struct stub *stub_out);

#endif
