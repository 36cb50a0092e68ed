/* Stores in the cluster what all machines share: the namespaces' rules, the join token and the
 * issuer of single sign-on. Every function can be repeated, also by several machines at once. */
#ifndef PAWL_CLI_SERVE_PROVISION_H
#define PAWL_CLI_SERVE_PROVISION_H

#include "client/pawl.h"
#include "programs/cli/serve/plan.h"

#define CREDENTIAL_PREFIX "serve."

struct provision {
    struct plan *plan;
    struct pawl_options options; /* of an administrator */
    struct pawl *admin;
    struct arena arena;
    struct texts names; /* of the credentials that pawl serve manages */
    struct pawl_diag diag;
};

/* Fills `names`. Call this first. */
MUST_USE enum pawl_error provision_list(struct provision *provision);
MUST_USE enum pawl_error provision_revoke(struct provision *provision, const char *name);
/* Replaces the shared credentials unless they are current or belong to a newer secret. */
MUST_USE enum pawl_error provision_shared(struct provision *provision);
/* Sets the rules that the file names, and no others. A rejected rule does not stop the rest. */
MUST_USE enum pawl_error provision_rules(struct provision *provision,
                                         struct pawl_diag *rejection_out);

#endif
