/* This machine's standing in the cluster, which decides which of its parts may run, and what the
 * leader's machine does when the members have changed. */
#ifndef PAWL_CLI_SERVE_STANDING_H
#define PAWL_CLI_SERVE_STANDING_H

#include "programs/cli/serve/provision.h"

/* A removed machine notices within 10 seconds, and then gives its running steps 30 more. */
enum { LEFTOVER_GRACE_MS = 45000 };

/* Starts zeroed. A part with a credential cannot start before the first status is read. */
struct standing {
    enum standing_state {
        STANDING_ACTIVE,
        STANDING_PAUSED,  /* the cluster was restored paused */
        STANDING_STANDBY, /* the node waits to be promoted */
        STANDING_STOPPED, /* the node was removed or superseded */
    } state;
    bool is_leader;
    bool lacks_voters;           /* the cluster has one voter, and the file lists more */
    uint64_t leftovers;          /* a digest of the credentials of former members; 0: none */
    uint64_t leftovers_since_ms; /* when that digest last changed */
};

/* `status` is that of this machine's node. */
void standing_read(struct standing *standing, const struct config *config, struct bytes status);
/* Returns true if the node has not reached the entry that made it a member. Until then, it does not
 * know whether it is a standby, or whether the cluster is paused. */
bool standing_is_joining(struct bytes status);
/* Returns whether a part must not run. */
bool standing_holds(const struct standing *standing, enum role role);
/* Returns whether an operator is waiting for this machine to notice a change. */
bool standing_is_transient(const struct standing *standing);
/* Returns whether the cluster keeps its majority while this node restarts, or has none to lose. */
bool standing_allows_restart(const struct standing *standing, struct provision *provision);
/* On the leader's machine, gives a vote to the file's nodes once all have joined a cluster with one
 * voter, and deletes the credentials of former members. Call this after provision_list. */
MUST_USE enum pawl_error standing_provision(struct standing *standing, struct provision *provision);

#endif
