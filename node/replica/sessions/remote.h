/* Sessions of remote workers, which send polls through any gateway instead of attaching.
 *
 * This file holds their state. The folder node/replica/remote/ handles their requests.
 *
 * 1. The session ID is derived from the credential, the namespace and the worker ID. It carries a
 *    mark, so that a new leader recognises it in the recorded assignments.
 * 2. A session has at most one open poll. It is offered steps while it has one, and briefly after a
 *    response, but not after a poll was cancelled.
 * 3. No connection affects the lease.
 */
#ifndef PAWL_NODE_REPLICA_REMOTE_H
#define PAWL_NODE_REPLICA_REMOTE_H

#include "node/replica/sessions/sessions.h"
#include "proto/messages/remote_messages.h"

enum poll_state {
    POLL_NONE,
    POLL_ARRIVED,  /* its slots and types are not in force yet */
    POLL_ADMITTED, /* they are, since this loop iteration */
    POLL_WAITING,  /* for `index` and `round`, and then for something to return */
};

struct remote_poll {
    enum poll_state state;
    struct origin origin;
    uint64_t arrived_us, until_us; /* monotonic */
    uint64_t index, round;         /* must be applied and confirmed before the response */
};

struct remote_worker {
    LIST_LINK(struct remote_worker) link;
    LIST_LINK(struct remote_worker) awake;
    bool is_awake;
    struct client_session *session;
    struct caller caller;
    uint64_t since_us;       /* monotonic: the first poll that this leader saw */
    uint64_t due_us;         /* monotonic: the worker is woken then */
    uint64_t sequence;       /* of the newest poll */
    uint64_t admitted_count; /* of its polls */
    uint64_t sent_index;     /* this leader has sent no fence with a higher index */
    struct buffer offer;     /* a struct msg_attach with the newest poll's types and slots */
    bool is_offer_changed;   /* since it was last put in force */
    struct fences *held;     /* as the newest poll lists them */
    struct fences *told;     /* listed as revoked in the last response; may be NULL */
    struct {
        struct msg_fence *at;
        size_t count, capacity;
    } reported; /* held fences for which a report has arrived */
    struct remote_poll poll;
};

/* The lease that workers are told. No leader waits for less. */
uint32_t remote_lease_ms(const struct partition *partition);
void remote_lease_renew(struct partition *partition, struct client_session *session);
/* How long a new leader waits for a remote worker. */
uint64_t remote_grace_us(const struct partition *partition);

/* Makes the session a remote worker's. Returns NULL if there is no memory. */
struct remote_worker *remote_new(struct partition *partition, struct client_session *session,
                                 const struct caller *caller);
/* Call before any session ends. */
void remote_forget(struct partition *partition, struct client_session *session);

/* Opens a poll and ends the previous one. Returns false, and changes nothing, without memory. */
MUST_USE bool remote_poll_open(struct partition *partition, struct remote_worker *worker,
                               const struct list *held, const struct remote_poll *poll);
/* The caller has responded to the poll, or does so next. */
void remote_poll_close(struct partition *partition, struct remote_worker *worker);
/* Responds to the open poll, if there is one, and offers the worker no more steps. */
void remote_poll_fail(struct partition *partition, struct remote_worker *worker,
                      enum pawl_error error, const char *detail);
/* Cancels one poll of a connection, or all of them if correlation is 0. */
void remote_cancel(struct partition *partition, const struct client_connection *connection,
                   uint64_t correlation);

/* Returns the time after a delay. A long delay is shortened slightly, so that the timers of many
 * idle workers fire together. */
uint64_t remote_timer_us(const struct partition *partition, uint64_t after_us);
/* Awake workers are examined in every loop iteration. */
void remote_wake(struct partition *partition, struct remote_worker *worker);
void remote_sleep(struct partition *partition, struct remote_worker *worker, uint64_t until_us);
/* Wakes the polls whose time has come, and suspends the workers that have stopped polling. */
void remote_due(struct partition *partition);

void remote_note_report(struct remote_worker *worker, const struct msg_fence *fence);
/* Whether the newest poll lists the fence, and no report has arrived for it. */
bool remote_is_running(const struct remote_worker *worker, const struct msg_fence *fence);
/* All such fences. Returns false if there is no memory. */
MUST_USE bool remote_running(const struct remote_worker *worker, struct arena *arena,
                             struct fences *running_out);
/* Whether the newest poll may be older than this assignment, and so fail to list it. */
bool remote_may_omit(const struct partition *partition, const struct client_session *session,
                     const struct msg_fence *fence);
/* Whether the session is a remote worker's that cannot have received this assignment. */
bool remote_was_never_sent(const struct partition *partition, const struct client_session *session,
                           const struct msg_fence *fence);

#endif
