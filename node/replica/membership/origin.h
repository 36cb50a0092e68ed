/* How the rows of one cluster become those of a new one (node/offline/new_cluster.h).
 *
 * 1. Terms, and with them fences, are above all that the old cluster can have given out since, and
 *    above those of earlier restores. Only the clock relates two restores, so the first term is the
 *    Unix time in milliseconds: no cluster holds elections at that rate.
 * 2. Its clients are taken for the new one's own, but not their sessions: what was out when the
 *    rows were read is taken back, as from workers that are gone, and handed out again under a
 *    higher fence. Under the old one it may have been done, and more may have followed.
 * 3. A paused cluster dispatches no step, fires no timer and answers no read of the event feed. The
 *    pause is stored in the old cluster's configuration, from which the new cluster inherits it.
 *    Only an operator's request ends it, and nothing starts it again.
 * 4. The cluster is then resuming: timers fire, but no step is dispatched until the overdue ones
 *    have fired. They include the errands that take a parent's termination to its children.
 */
#ifndef PAWL_NODE_REPLICA_ORIGIN_H
#define PAWL_NODE_REPLICA_ORIGIN_H

#include "node/store/rows_port.h"

struct origin_cluster {
    struct id128 cluster;
    struct rows_mark mark; /* the rows are as of here */
    uint64_t term;         /* the newest that is known of it */
    uint64_t now_us;       /* Unix time of the restore */
    struct origin_choices {
        bool is_paused;
        bool drops_credentials; /* and join tokens; blocked names stay blocked */
    } choices;
};

/* The last flush of a store that has all of its rows. line: what was done, for people. Errors of
 * the store. Blocks. */
MUST_USE enum pawl_error origin_write(const struct rows_port *rows,
                                      const struct origin_cluster *origin, struct bytes line,
                                      struct pawl_diag *diag);

#endif
