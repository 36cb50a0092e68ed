/* Stores in the cluster what all machines share: the namespaces' rules, the join token and the
 * issuer of single sign-on. Every function can be repeated, also by several machines at once. */
#ifndef PAWL_CLI_SERVE_PROVISION_H
#define PAWL_CLI_SERVE_PROVISION_H

#include "client/pawl.h"
#include "programs/cli/serve/plan.h"
#include "programs/cli/serve/record.h"
#include "proto/files/files_credential.h"

struct provision {
    struct plan *plan;
    struct pawl_options options; /* of an administrator */
    struct pawl *admin;
    struct arena arena;
    struct texts names; /* of the credentials that pawl serve manages */
    struct record record;
    bool has_record;  /* false under pawl dev */
    bool is_outdated; /* this machine's file is not the revision in force */
    struct pawl_diag diag;
};

/* Fills `names`. Call this first. */
MUST_USE enum pawl_error provision_list(struct provision *provision);
MUST_USE enum pawl_error provision_revoke(struct provision *provision, const char *name);
/* Reads the record, and enters this machine's file. Returns PAWL_E_CONFLICT if another machine was
 * faster. */
MUST_USE enum pawl_error provision_revision(struct provision *provision, uint64_t reloaded_from);
/* Replaces the cluster's record with `record`. Fails in the same way. */
MUST_USE enum pawl_error provision_store_record(struct provision *provision);
/* Replaces the shared credentials unless they are current, or belong to a newer secret or file. */
MUST_USE enum pawl_error provision_shared(struct provision *provision,
                                          struct pawl_diag *rejection_out);
/* Sets the rules that the file names, except those that a file has last set to the same value; so
 * an operator's change stays. An outdated file sets none. A rejected rule stops no other.
 * A namespace's retention leaves with its line. */
MUST_USE enum pawl_error provision_rules(struct provision *provision,
                                         struct pawl_diag *rejection_out);

#endif
