/* Whether who asks may do what the command does: the command's verb, where it does it. A refusal is
 * a rejection like any other. */
#ifndef PAWL_WORKFLOW_RUN_PERMIT_H
#define PAWL_WORKFLOW_RUN_PERMIT_H

#include "workflow/run/decision/decide.h"

/* Before anything else: in some namespace at least. PAWL_E_UNAUTHENTICATED, PAWL_E_FORBIDDEN. */
MUST_USE enum pawl_error wf_permit_command(struct decide *decide);
/* In this namespace; empty: "default". PAWL_E_FORBIDDEN. */
MUST_USE enum pawl_error wf_permit(struct decide *decide, struct bytes namespace_name);
/* Who asks, for the history: by the name of his credential, and beside it by his own word. */
struct bytes wf_asker(struct decide *decide, struct bytes claimed);

#endif
