/* The handle: one thread that owns the network and the core, and a queue by which every other
 * thread reaches it.
 *
 * 1. Only the library's thread touches wire, core and calls.
 * 2. A submission is made under the mutex; the thread is woken only when it sleeps.
 * 3. Outputs of a step are carried out before the next step; frames leave once in a turn.
 * 4. A handle in a loop (loop.c) has no thread: the loop's thread takes that role. Other threads
 *    submit to such a handle only for the tasks of its worker, and for transfers.
 */
#ifndef PAWL_CLIENT_HANDLE_H
#define PAWL_CLIENT_HANDLE_H

#include <pthread.h>

#include "client/core/core.h"
#include "client/lib/answer.h"
#include "client/lib/ids.h"
#include "client/values/restoration.h"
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
    uint32_t timeout_ms;       /* 0: none */
    bool keeps_body;           /* after the core has copied it */
    uint8_t missing_count;     /* answers with PAWL_E_CHUNKS_MISSING */
    struct parcel parcel;      /* is uploaded first; a call that has one keeps its body */
    struct transfer *transfer; /* has the call instead of the core; NULL: none */
    void (*answered)(struct pawl *pawl, struct call *call, struct pawl_answer *answer);
};

struct user_call;

/* The functions of client/large/, which itself makes calls. */
struct transfer_hooks {
    void (*upload)(struct pawl *pawl, struct call *call);
    void (*upload_again)(struct pawl *pawl, struct call *call, struct reason reason);
    bool (*download_for_answer)(struct pawl *pawl, struct user_call *call,
                                struct pawl_answer *answer);
    bool (*download_for_call)(struct pawl *pawl, struct user_call *call,
                              const struct restoration *restoration);
    void (*cancel)(struct transfer *transfer);
    void (*cancel_all)(struct pawl *pawl);
};

/* What the handle tells its worker, on the library's thread. There may be no worker any more. */
struct worker_hooks {
    void (*handed_out)(struct pawl *pawl, const struct client_output *output);
    void (*withdrawn)(struct pawl *pawl, const struct msg_fence *fence, uint64_t silent_ms);
    void (*offer_changed)(struct pawl *pawl); /* offer_state, or the reason why it is pending */
    void (*refused)(struct pawl *pawl, enum pawl_error error, struct bytes detail);
    void (*due)(struct pawl *pawl);           /* worker_due_ms has come */
    void (*lease_renewed)(struct pawl *pawl); /* while steps waited for it */
    void (*left)(struct pawl *pawl);   /* the goodbye of `leaving` is said, or never will be */
    void (*closed)(struct pawl *pawl); /* a handle in a loop has ended */
};

/* What a handle tells its loop. */
struct loop_hooks {
    void (*submitted)(struct pawl *pawl); /* handle_work is due */
    /* The events of a new connection belong to the handle. Returns false if memory is exhausted. */
    bool (*dialled)(struct pawl *pawl, uint64_t connection);
};

enum { CONNECTIONS_KEPT = 16 };

/* The calls that were made through one struct pawl (scope.c). */
struct scope {
    struct pawl *root; /* the handle that pawl_open returned; may be this one */
    struct id128 request_id, request_alias;
    pawl_answered answered;
    void *user;
    struct relay relay;
    _Atomic uint32_t reference_count; /* the user, calls, `cancel`; of a root: scopes, its loop */
    _Atomic uint32_t pending_count;
    _Atomic uint32_t epoch; /* calls of an earlier one are cancelled */
    _Atomic bool is_cancel_queued;
    bool is_closed; /* under the mutex, or on the library's thread */
    struct submission cancel;
    LIST_OF(struct user_call) calls; /* that the core has; on the library's thread */
};

struct pawl {
    bool *is_own; /* true; a page that the system empties in a forked child */
    struct scope scope;
    char *namespace_name;
    uint32_t timeout_ms;
    pthread_mutex_t mutex; /* of a scope: held during its callbacks */

    /* Only a root uses the rest. */
    bool is_raw;        /* see handle_open_raw */
    struct id128 login; /* see handle_open_login */
    pthread_t thread;
    const struct worker_hooks *hooks;
    _Atomic uint32_t waking_count; /* other threads that are about to call wire_wake */
    struct pawl_loop *loop;        /* NULL: it has a thread */
    const struct loop_hooks *loop_hooks;
    LIST_LINK(struct pawl) loop_link, active_link;
    bool is_active; /* it is in the loop's list of handles with submissions */
    void (*loop_poke)(struct pawl_loop *loop); /* from any thread */
    _Atomic bool is_poked;                     /* by handle_submit_foreign */
    struct {
        const struct transfer_hooks *hooks;
        LIST_OF(struct transfer) running;           /* on the library's thread */
        pthread_mutex_t upload_gate, download_gate; /* held while a chunk is in flight */
        _Atomic uint64_t answered_ms;               /* the last chunk */
    } transfers;

    /* Under the mutex. */
    LIST_OF(struct submission) submitted;
    bool is_asleep;
    bool is_closing;
    struct pawl_worker *worker; /* the worker clears it */
    /* Steps may begin until then, as the core has it. */
    _Atomic uint64_t lease_until_ms;
    _Atomic bool is_lease_awaited; /* a step waits for it */
    _Atomic bool is_renewal_queued;
    struct submission renewal;
    _Atomic bool had_legacy_names; /* as the core has it */

    /* The library's thread. */
    struct wire *wire;
    struct wire_keys *keys;   /* of links to ports; NULL: it came by a socket */
    struct noise_key cluster; /* whom those must lead to */
    struct client_core *core;
    uint64_t now_ms;        /* of the last step */
    uint64_t worker_due_ms; /* 0: the worker has no timer */
    enum offer_state offer_state;
    struct ids *ids;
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
/* The same from a thread that a handle in a loop does not expect. */
MUST_USE bool handle_submit_foreign(struct pawl *pawl, struct submission *submission);
/* On the library's thread: step the core and do what it says. */
enum pawl_error handle_step(struct pawl *pawl, struct client_input input);
/* From any thread: a step waits, and the lease is over. */
void handle_renew(struct pawl *pawl);
/* The run of a call's submission. */
void call_run(struct pawl *pawl, struct submission *submission);
/* Gives a call to the core, once its parcel is uploaded. */
void call_send(struct pawl *pawl, struct call *call);
/* Like call_end, but a report is tried again after a passing error. */
void call_stall_or_end(struct pawl *pawl, struct call *call, enum pawl_error error);
/* Answers a call that the core does not have. */
void call_end(struct pawl *pawl, struct call *call, enum pawl_error error);
void handle_event(struct pawl *pawl, const struct wire_event *event);
/* Runs submissions and timers. Returns false if the handle is closing. */
bool handle_work(struct pawl *pawl);
/* Returns when handle_work is due without new input, on the clock of handle_now_ms. */
uint64_t handle_deadline_ms(const struct pawl *pawl);
/* Answers all calls with PAWL_E_CANCELLED, after handle_work has returned false. */
void handle_end(struct pawl *pawl);
/* Frees the core, the keys and the network, unless the network is a loop's. */
void handle_stop(struct pawl *pawl);
/* The library's thread, from its beginning until is_closing. */
void *handle_run(void *pawl);
uint64_t handle_now_ms(void);
bool handle_is_own_thread(const struct pawl *pawl);

#endif
