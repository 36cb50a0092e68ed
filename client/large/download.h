/* Restores the large members of a stored value: of an answer, or of a step's input. */
#ifndef PAWL_CLIENT_DOWNLOAD_H
#define PAWL_CLIENT_DOWNLOAD_H

#include "client/large/transfer.h"
#include "client/lib/scope.h"

struct download_order {
    const struct restoration *restoration; /* is copied */
    uint32_t timeout_ms;                   /* as in struct transfer, like the next */
    const _Atomic bool *is_unwanted;
    /* Polled on the transfer's thread, which takes no memory until it returns true; or NULL. */
    bool (*may_begin)(void *user);
    /* Called once, on the handle's thread. It can take `outcome->kept`, which holds the value. */
    void (*done)(struct pawl *pawl, void *user, struct pawl_answer *outcome);
    void (*release)(void *user); /* on any thread, when `is_unwanted` is no longer read; or NULL */
    void *user;
};

/* On the handle's thread. Returns NULL without memory, and then calls nothing. */
struct transfer *download_start(struct pawl *pawl, const struct download_order *order);

/* Makes a call's answer fit for its user, as the scope's `relay` asks. Returns true if it has
 * started a download, after which the call is answered again. */
bool download_for_answer(struct pawl *pawl, struct user_call *call, struct pawl_answer *answer);
/* Starts the download of a call that has no request, but a restoration. Returns false without
 * memory. */
bool download_for_call(struct pawl *pawl, struct user_call *call,
                       const struct restoration *restoration);

#endif
