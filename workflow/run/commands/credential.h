/* Credentials in rows. */
#ifndef PAWL_WORKFLOW_RUN_CREDENTIAL_H
#define PAWL_WORKFLOW_RUN_CREDENTIAL_H

#include "workflow/run/decision/decide.h"

/* A token that names no nodes lets this one in, and no other from now on. Of one that names some,
 * has let one in before, or is gone, nothing changes. */
MUST_USE enum pawl_error wf_token_redeem(struct decide *decide, struct bytes key,
                                         struct id128 joined);
/* Finds the row key of the ordinary credential with this name. It is empty if there is none. */
MUST_USE enum pawl_error wf_credential_key_find(struct decide *decide, struct bytes name,
                                                struct bytes *key_out);

#endif
