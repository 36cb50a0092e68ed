/* Scopes, and the life of a call that a user has made through a scope or a handle.
 *
 * 1. A call holds a reference to its scope, and a scope to its root, so they can be closed in any
 *    order. A closed root keeps only what is needed to reject calls.
 * 2. Cancelling increments the scope's epoch. The library's thread then cancels every call of an
 *    earlier epoch, whether the core has it or it is still queued.
 */
#ifndef PAWL_CLIENT_SCOPE_H
#define PAWL_CLIENT_SCOPE_H

#include "client/lib/handle.h"
#include "client/names/names.h"

/* For a function that needs several requests. Runs on the library's thread with each answer.
 * Returns true if it has turned the call into the next request, false if the answer is final. */
typedef bool (*call_follow_up)(struct user_call *call, struct pawl_answer *answer);

struct user_call {
    struct call call;
    struct pawl *scope;
    LIST_LINK(struct user_call) link;
    uint32_t epoch;
    bool is_blocking;         /* its callback wakes a thread, also after the scope is closed */
    call_follow_up follow_up; /* may be NULL */
    uint32_t follow_up_timeout_ms;
    struct restoration *restoration; /* instead of a request; NULL: none */
    bool is_restored;                /* its answer is that of a download */
    enum api_schema schema;          /* of a successful answer */
    pawl_answered answered;          /* may be NULL */
    void *user;
};

/* Submits a call whose request, body and callback are set. After success the library frees it.
 * Returns false if the root is closing. */
MUST_USE bool scope_submit(struct pawl *scope, struct user_call *call);
void user_call_free(struct user_call *call);
/* Implements pawl_close for a scope that is not a root. */
void scope_close(struct pawl *scope);
/* Initializes the scope and the mutex of a zeroed struct pawl, with one reference. */
void scope_init(struct pawl *pawl, struct pawl *root);
void scope_hold(struct pawl *pawl);
void scope_release(struct pawl *pawl);
/* Leaves id_out unchanged if text is NULL. Returns PAWL_E_INVALID if text is not a UUID. */
MUST_USE enum pawl_error request_id_parse(const char *text, struct id128 *id_out,
                                          struct pawl_diag *diag);

#endif
