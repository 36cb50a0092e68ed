/* A transfer moves chunks between a program and the cluster, on a thread of its own.
 *
 * 1. That thread compresses, expands and checks. The handle's thread only sends and receives, so
 *    heartbeats and small requests keep flowing.
 * 2. A handle has at most one chunk in flight in each direction.
 * 3. Its timeout measures silence: it starts again whenever any chunk is answered.
 * 4. `done` is called once, on the handle's thread. After a cancellation that happens immediately,
 *    and the transfer's thread ends after its chunk. It therefore uses nothing of its owner's.
 */
#ifndef PAWL_CLIENT_TRANSFER_H
#define PAWL_CLIENT_TRANSFER_H

#include "client/lib/handle.h"

struct transfer_kind {
    /* On the transfer's thread. Leaves its result or its error in `outcome`. */
    void (*work)(struct transfer *transfer);
    void (*done)(struct transfer *transfer, struct pawl_answer *outcome);
    /* On any thread. Frees the struct in which the transfer is embedded. */
    void (*free)(struct transfer *transfer);
};

struct transfer {
    struct submission finish;
    LIST_LINK(struct transfer) link;
    const struct transfer_kind *kind;
    struct pawl *pawl;   /* a root */
    uint32_t timeout_ms; /* 0: it retries until it succeeds or is rejected */
    _Atomic uint32_t reference_count;
    _Atomic bool is_ended;
    const _Atomic bool *is_unwanted; /* stops it with PAWL_E_CANCELLED; may be NULL */
    struct pawl_answer outcome;
};

/* On the handle's thread. The transfer is zeroed, apart from `kind`, `timeout_ms` and
 * `is_unwanted`. Without a thread for it, `done` gets PAWL_E_NO_MEMORY, but never in this call. */
void transfer_start(struct pawl *pawl, struct transfer *transfer);
void transfer_cancel(struct transfer *transfer);
void transfers_cancel(struct pawl *pawl);

/* The following run on the transfer's thread. */

/* Sends a request about a chunk, and waits. Returns an answer to free, or NULL with the error in
 * `outcome`. No such request is a command, so a timeout is no unknown outcome. */
struct pawl_answer *transfer_ask(struct transfer *transfer, enum request_kind kind,
                                 const void *message);
bool transfer_is_wanted(const struct transfer *transfer);
void transfer_fail(struct transfer *transfer, enum pawl_error error, const char *detail);

#endif
