/* The handle: one thread that owns the network and the core, and a queue by which every other
 * thread reaches it.
 *
 * 1. Only the library's thread touches wire, core and calls.
 * 2. A submission is made under the mutex; the thread is woken only when it sleeps.
 * 3. Outputs of a step are carried out before the next step; frames leave once in a turn.
 */
#ifndef PAWL_CLIENT_HANDLE_H
#define PAWL_CLIENT_HANDLE_H

#include <pthread.h>

#include "client/core/core.h"
#include "client/lib/answer.h"
#include "client/lib/ids.h"
#include "proto/base/list.h"
#include "wire/wire.h"

/* Something to do on the library's thread, once. Embedded in what it is about. */
struct submission {
    LIST_LINK(struct submission) link;
    void (*run)(struct pawl *pawl, struct submission *submission);
};

/* One request on its way. Its memory belongs to `answered`, which is called once. A mutating
 * request without an id gets one. */
struct call {
    struct submission submission;
    LIST_LINK(struct call) link;
    struct client_request request;
    struct buffer body;
    uint32_t timeout_ms; /* 0: none */
    void (*answered)(struct pawl *pawl, struct call *call, struct pawl_answer *answer);
};

/* What the handle tells its worker, on the library's thread. There may be no worker any more. */
struct worker_hooks {
    void (*handed_out)(struct pawl *pawl, const struct client_output *output);
    void (*withdrawn)(struct pawl *pawl, const struct msg_fence *fence);
    void (*refused)(struct pawl *pawl, enum pawl_error error, struct bytes detail);
    void (*lease_renewed)(struct pawl *pawl); /* while steps waited for it */
    void (*left)(struct pawl *pawl); /* the goodbye of `leaving` is said, or never will be */
};

enum { CONNECTIONS_KEPT = 16 };

struct pawl {
    const bool *is_own; /* true; a page that the system empties in a forked child */
    pthread_t thread;
    const struct worker_hooks *hooks;
    char *namespace_name;
    uint32_t timeout_ms;
    int wake_fd;
    bool has_first_abi; /* opened with the pawl_options of the first release */

    pthread_mutex_t mutex;
    LIST_OF(struct submission) submitted;
    bool is_asleep;
    bool is_closing;
    struct pawl_worker *worker; /* the worker clears it */
    /* Steps may begin until then, as the core has it. */
    _Atomic uint64_t lease_until_ms;
    _Atomic bool is_lease_awaited; /* a step waits for it */
    _Atomic bool is_renewal_queued;
    struct submission renewal;

    /* The library's thread. */
    struct wire *wire;
    struct wire_keys *keys;   /* of links to ports; NULL: it came by a socket */
    struct noise_key cluster; /* whom those must lead to */
    struct client_core *core;
    uint64_t now_ms; /* of the last step */
    struct ids ids;
    struct pawl_answer answer;          /* the one that is being given */
    struct pawl_worker *leaving;        /* its goodbye is not said yet; holds a reference */
    LIST_OF(struct call) calls;         /* that the core has */
    LIST_OF(struct call) stalled;       /* reports that it had no room for */
    uint64_t dialled[CONNECTIONS_KEPT]; /* connections, not dials; 0: a free place */
    uint32_t failed_slots[CONNECTIONS_KEPT];
    size_t failed_slot_count;
};

/* PAWL_E_CLOSED in a forked child. */
MUST_USE enum pawl_error handle_enter(struct pawl *pawl);
/* False: it is closing; the submission was not taken. */
MUST_USE bool handle_submit(struct pawl *pawl, struct submission *submission);
/* On the library's thread: step the core and do what it says. */
enum pawl_error handle_step(struct pawl *pawl, struct client_input input);
/* From any thread: a step waits, and the lease is over. */
void handle_renew(struct pawl *pawl);
/* The run of a call's submission. */
void call_run(struct pawl *pawl, struct submission *submission);
/* The library's thread, from its beginning until is_closing. */
void *handle_run(void *pawl);
/* It looks at its queue and at is_closing, even if it sleeps. */
void handle_wake(struct pawl *pawl);
uint64_t handle_now_ms(void);
bool handle_is_own_thread(const struct pawl *pawl);

#endif
