/* A node's end of the dialogue with `pawl dev --chaos` (proto/chaos/chaos_note.h).
 *
 * A node obeys only a socket on which its own parent process listens. No setting, variable or
 * request can therefore enable faults under `pawl serve` or a service manager. */
#ifndef PAWL_NODE_CHAOS_LINK_H
#define PAWL_NODE_CHAOS_LINK_H

#include "node/replica/replica.h"

/* Starts zeroed, and lasts until the process exits. */
struct chaos_link {
    bool is_open;
    int fd;
    uint64_t partitioned_until_ms; /* 0: it never was */
};

/* Connects unless it has. Returns an empty port in every cluster but that of pawl dev --chaos. */
struct chaos_port chaos_link_open(struct chaos_link *link);
bool chaos_link_is_partitioned(const struct chaos_link *link);

#endif
