/* The seams between pawl's logic and the world. pawld and the simulator both implement them.
 *
 * 1. Each slot says which thread calls it and whether it may block.
 * 2. The replica loop calls only these, which never block. The log thread calls the disk
 *    (node/log/disk.h); the store thread and the readers call rows (node/store/rows_port.h).
 */
#ifndef PAWL_NODE_REPLICA_PORTS_H
#define PAWL_NODE_REPLICA_PORTS_H

#include "node/store/rows_port.h"

/* Time. Never blocks; any thread. */
struct clock_port {
    void *self;
    uint64_t (*monotonic_us)(void *self); /* never runs back; the origin means nothing */
    uint64_t (*wall_us)(void *self);      /* since 1970 UTC, as the host believes; may jump */
};

/* Random bytes; never blocks; the replica loop. */
struct entropy_port {
    void *self;
    void (*fill)(void *self, void *out, size_t size);
};

/* Frames to peers and clients. Never blocks; the replica loop. A frame is borrowed for the call;
 * one to a peer is its parts, one behind the other. A send may be lost with its connection; a lost
 * connection is reported as an input of the loop. */
struct links_port {
    void *self;
    void (*peer_send)(void *self, uint64_t node, uint8_t type, const struct bytes *parts,
                      size_t part_count);
    /* False: the connection's output is over its limit and the connection is being closed. */
    bool (*client_send)(void *self, uint64_t connection, uint8_t type, struct bytes body);
    void (*client_close)(void *self, uint64_t connection);
    /* Connect to where another node serves clients; frames may be sent at once, and what comes back
     * is an input like that of any client. 0: not now. NULL: never. */
    uint64_t (*client_dial)(void *self, struct bytes address);
    /* client_send for a frame that nothing waits for: it may be delayed by some milliseconds, to
     * leave with the connection's next frame. NULL: use client_send. */
    bool (*client_defer)(void *self, uint64_t connection, uint8_t type, struct bytes body);
    /* Returns the bytes that a connection has in memory. May be NULL. */
    size_t (*client_buffered)(void *self, uint64_t connection);
};

/* Where a node that is filled puts the rows, beside the store in use. Blocks; the store's thread.
 */
struct staging_port {
    void *self;
    /* The staged store, with what an earlier life has left; is_new: an empty one in its place.
     * Errors of the store; PAWL_E_CORRUPT: what was left is damaged. */
    enum pawl_error (*open)(void *self, bool is_new, struct rows_port *rows_out,
                            struct pawl_diag *diag);
    /* It has everything: from the next start on it is the node's store. */
    enum pawl_error (*done)(void *self, struct pawl_diag *diag);
    /* There is none any more. */
    enum pawl_error (*drop)(void *self, struct pawl_diag *diag);
};

/* The store's file, which gets shorter only when the store is written anew. Blocks; the store's
 * thread. */
struct compacting_port {
    void *self;
    void (*measure)(void *self, struct rows_size *size_out);
    /* Write some more of the store anew, about so many bytes of rows; *is_over_out: the node goes
     * on with what was written. PAWL_E_CORRUPT: the store is damaged; PAWL_E_IO: end the process.
     * After any other error the store is as it was, and it begins again. */
    enum pawl_error (*go_on)(void *self, bool is_first, size_t bytes_max, bool *is_over_out,
                             struct pawl_diag *diag);
};

#endif
