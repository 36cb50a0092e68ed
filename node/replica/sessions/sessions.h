/* Sessions of clients, as their leader knows them: soft state, which a new leader learns anew.
 *
 * 1. Only what carries the leader's term and a session's newest attachment is decided.
 * 2. A session lives until its leases are taken back (leases.h).
 */
#ifndef PAWL_NODE_REPLICA_SESSIONS_H
#define PAWL_NODE_REPLICA_SESSIONS_H

#include "node/replica/base/fences.h"
#include "node/replica/base/id_map.h"
#include "node/replica/sessions/connections.h"
#include "node/replica/sessions/silence.h"
#include "node/replica/sessions/types.h"

struct partition;

struct client_session {
    LIST_LINK(struct client_session) link;
    struct id128 id;
    uint64_t connection; /* 0: not attached now */
    uint64_t attachment; /* the newest seen */
    uint64_t expires_us; /* monotonic; silent until then, it loses its leases */
    struct silence silence;
    bool is_attached;
    bool is_dismissed;        /* it has said goodbye or was rejected, so its end is no expiry */
    bool is_lost;             /* its hand-outs are being taken back */
    uint32_t losses_waiting;  /* commands that take one back and wait for rows */
    struct fences *begun;     /* leases.c: when it has left, all that it may have begun; NULL: not
                                   known */
    struct share_claim share; /* empty until its client has attached or polled */
    struct remote_worker *remote; /* remote.c; NULL: no poll has arrived for it */
    struct attach_copy *attach;   /* attaching.c: that is not answered yet; NULL: none */
    struct {
        struct msg_fence *at;
        size_t count, capacity;
        bool keep_places; /* some of them may, in a limit or a queue */
        bool have_ended;  /* the worker may have let go of such a one; leases.c finds out */
    } withdrawn;          /* withdrawn.c: ended without a report, and may still run there */
    struct undelivered {
        enum pawl_error error; /* PAWL_OK: there is none */
        struct id128 run;
        struct msg_fence fence;
    } undelivered; /* an assignment that cannot be sent; leases.c quarantines its run */
    struct {
        struct buffer card; /* what it said of itself; empty: it serves nothing */
        uint64_t since_us;  /* monotonic */
        bool is_leaving, is_drained;
    } worker; /* registry.c */
};

void sessions_init(struct partition *partition, uint64_t map_seed);
void sessions_done(struct partition *partition);

/* NULL: it is not known. */
struct client_session *session_find(const struct partition *partition, struct id128 id);
/* It starts with a whole lease. NULL: no memory. */
struct client_session *session_new(struct partition *partition, struct id128 id);
/* Nothing of it is with attaching.c and withdrawn.c any more. */
void session_free(struct partition *partition, struct client_session *session);

/* It has asked to attach anew: what came under an earlier attachment counts no more. */
void session_attaches(struct client_session *session, uint64_t connection, uint64_t attachment);
/* It may be handed work. */
void session_attached(struct client_session *session);
/* Nothing more is handed to it until it attaches again. */
void session_suspend(struct partition *partition, struct client_session *session);
/* Its connection is gone. A session that holds steps keeps the rest of its lease. */
void session_detach(struct partition *partition, struct client_session *session);
/* The attachment is the session's newest. */
bool session_is_newest(const struct partition *partition, struct id128 id, uint64_t attachment);
/* A frame that came over a connection under this term and attachment: the session's lease begins
 * anew. False: they are not its newest. */
bool session_renew(struct partition *partition, const struct client_connection *connection,
                   uint64_t term, uint64_t attachment);

/* Returns the interval of heartbeats that suits this node's lease. */
uint32_t sessions_heartbeat_ms(const struct partition *partition);
void session_lease_begin(struct partition *partition, struct client_session *session);
void session_expire_at(struct partition *partition, struct client_session *session,
                       uint64_t expires_us);
/* Ends the lease now, because the worker has said goodbye or was rejected. */
void session_dismiss(struct partition *partition, struct client_session *session);
/* It has lost its leases: they are taken back. */
void session_lose(struct partition *partition, struct client_session *session);
/* A command that takes back one of the session's hand-outs begins or ends to wait for rows. */
void session_loss_waits(struct partition *partition, struct id128 id, bool is_waiting);
/* Notes that wf_handout has failed for one of the session's assignments. Only the latest is kept,
 * so the caller tries again until the assignment is gone. */
void session_delivery_failed(struct partition *partition, struct client_session *session,
                             struct undelivered undelivered);
/* Returns that note, and clears it. */
struct undelivered session_take_undelivered(struct client_session *session);
/* True: one may be due now. Then all are looked at, and each says with session_expire_at when it
 * is. */
bool sessions_are_due(struct partition *partition);
/* Makes the sessions due at this time at the latest. */
static inline void sessions_check_by(struct sessions *sessions, uint64_t due_us)
{
    if (due_us < sessions->due_us)
        sessions->due_us = due_us;
}
/* This node stood still, not its clients. */
void sessions_extend(struct partition *partition, uint64_t gap_us);

#endif
