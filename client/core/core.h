/* The core of libpawl: client_step(client, input) -> outputs. Pure: no sockets, clocks or threads,
 * so the simulator runs it as it is.
 *
 * 1. It keeps connections to up to two nodes, learns all members and every leader, and attaches to
 *    the leader.
 * 2. A request is sent at most once per attachment, and again under the next one until it is
 *    answered, its deadline passes or it is cancelled. Its request id never changes. (BUSY and
 *    NOT_READY end a sending without effect; the next one may follow under the same attachment.)
 * 3. A hand-out is taken only under the newest attachment and held until its report is answered;
 *    every attach lists what is held. One that ended without a report is told as withdrawn, and is
 *    held until it is reported all the same: until then it takes a slot of this session.
 * 4. After its deadline a request that may have taken effect is answered PAWL_E_TIMEOUT (unknown),
 *    one that never did by what stood in its way: PAWL_E_NO_LEADER, PAWL_E_NOT_BOOTSTRAPPED,
 *    PAWL_E_BUSY or PAWL_E_NOT_READY.
 * 5. A step that was handed out begins only under the session's lease (client_lease_until), and not
 *    when it was withdrawn or its time is up. A hand-out that is fresh brings the lease with it;
 *    whoever lets steps wait may have to ask for it again (CLIENT_IN_RENEW).
 * 6. One session at a time: its id is drawn by the caller, random, never stored. A goodbye ends it;
 *    the next one's id follows from the seed.
 *
 * Source: docs/internals/architecture.md, "Life of a step".
 */
#ifndef PAWL_CLIENT_CORE_H
#define PAWL_CLIENT_CORE_H

#include "proto/base/reason.h"
#include "proto/messages/client_messages.h"

struct client_core;

struct client_options {
    struct bytes nodes; /* "host:port,host:port", client addresses; or the path of a socket */
    struct bytes name;  /* of the program; it, its version and the host are for people */
    struct bytes version, host;
    struct bytes fallback_nodes; /* like nodes; tried when those fail. May be empty */
    uint64_t forward_to;         /* the member to which the socket's node forwards; 0: none */
    uint32_t pid;
    struct id128 session;    /* fresh random */
    uint64_t seed;           /* random; of the reconnect jitter and of later sessions */
    bool takes_large_values; /* as in struct msg_attach */
};

/* A request to send: its body is encoded already. */
struct client_request {
    uint64_t token; /* the caller's name for it; unique among the unanswered */
    enum request_kind kind;
    struct id128 request;   /* mutating kinds */
    struct id128 alias;     /* as in struct msg_request */
    struct bytes body;      /* copied */
    uint64_t deadline_ms;   /* on the clock of now_ms; 0: none */
    struct msg_fence fence; /* REQUEST_REPORT: the hand-out that it ends */
    bool is_patient;        /* answered only once something has happened; every RESULT is */
};

enum client_input_kind {
    CLIENT_IN_TICK,
    CLIENT_IN_DIALLED, /* connection: a CLIENT_OUT_DIAL of this slot succeeded */
    CLIENT_IN_CLOSED,  /* connection, or the dial of slot when connection is 0; body: why, may be
                          empty */
    CLIENT_IN_FRAME,   /* connection, type, body */
    CLIENT_IN_REQUEST,
    CLIENT_IN_CANCEL,  /* token: answered PAWL_E_CANCELLED */
    CLIENT_IN_WORKER,  /* what this session offers from now on; attaches again when it changes */
    CLIENT_IN_DROP,    /* fence: the hand-out's handler is gone without a report; no longer held */
    CLIENT_IN_RENEW,   /* a step waits to begin, and the lease is over */
    CLIENT_IN_GOODBYE, /* no more hand-outs; leases end at once */
};

struct client_input {
    enum client_input_kind kind;
    uint64_t now_ms; /* monotonic */
    uint64_t connection;
    uint32_t slot;
    uint8_t type;
    struct bytes body;
    struct client_request request;
    uint64_t token;
    struct {
        const struct bytes *types;
        size_t type_count;
        uint32_t fallback_count; /* as in struct msg_attach */
        uint32_t credit;
        struct bytes namespace_name; /* of the steps; empty: "default" */
    } worker;
    struct msg_fence fence;
};

enum client_output_kind {
    CLIENT_OUT_DIAL,  /* address, slot; slot is never used again. A dial that was given up may still
                         succeed */
    CLIENT_OUT_SEND,  /* connection, type, body */
    CLIENT_OUT_CLOSE, /* connection */
    CLIENT_OUT_ANSWER,    /* token, error, detail, answer, index */
    CLIENT_OUT_HANDOUT,   /* handout: run its handler, unless late_at_ms has come */
    CLIENT_OUT_REFUSED,   /* error, detail: what the session offers as a worker, for good */
    CLIENT_OUT_WITHDRAWN, /* handout.fence: it has ended without a report; to be reported soon */
};

struct client_output {
    enum client_output_kind kind;
    uint64_t connection;
    uint32_t slot;
    struct bytes address;
    uint8_t type;
    struct bytes body;
    uint64_t token;
    enum pawl_error error;
    struct bytes detail, answer;
    struct reason reason;
    uint64_t index;
    struct id128 run; /* as in struct msg_response */
    struct msg_handout handout;
    uint64_t late_at_ms; /* its time is up then, on the clock of now_ms; UINT64_MAX: never */
    uint64_t silent_ms;  /* it was withdrawn in a silence this long, which can end a lease; or 0 */
};

struct client_outputs {
    const struct client_output *output; /* borrowed until the next client_step */
    size_t count;
};

/* PAWL_E_INVALID: the node list is not one. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error client_new(const struct client_options *options, uint64_t now_ms,
                                    struct client_core **core_out, struct pawl_diag *diag);
void client_free(struct client_core *core);
/* Names the browser session that every later hello states. */
void client_set_login(struct client_core *core, struct id128 login);
/* PAWL_E_NO_MEMORY; PAWL_E_BUSY: too many unanswered requests; PAWL_E_LIMIT: a request larger than
 * a frame, or an offer past its limits. Nothing happened then. Answers and hand-outs are views into
 * the input's body. */
MUST_USE enum pawl_error client_step(struct client_core *core, const struct client_input *input,
                                     struct client_outputs *outputs_out);
/* When the next CLIENT_IN_TICK is due. */
uint64_t client_deadline(const struct client_core *core);
/* A goodbye waits until the session is attached, or the node may not have read it yet. A program
 * that exits with unread input resets its connection, and the node then reads nothing more. */
bool client_is_leaving(const struct client_core *core);
/* No step that was handed out begins from then on, on the clock of now_ms, unless the lease is
 * renewed; 0: the session is not attached. */
uint64_t client_lease_until(const struct client_core *core);

enum offer_state {
    OFFER_NONE, /* the session is no worker's, or the worker stops */
    OFFER_PENDING,
    OFFER_ACCEPTED, /* by the leader, under the present attachment */
};
enum offer_state client_offer_state(const struct client_core *core);
/* Writes why an offer is pending. */
void client_offer_explain(struct client_core *core, struct pawl_diag *diag);

/* Appends the addresses at which the cluster has confirmed a member, as "host:port,host:port".
 * Appends nothing unless a leader is known: a node without one may have an outdated list. */
void client_member_addresses(const struct client_core *core, struct buffer *out);
/* Returns whether release 0.8.0 printed legacy names for this caller; false before a welcome. */
bool client_had_legacy_names(const struct client_core *core);

/* For tests. */
bool client_is_attached(const struct client_core *core);
/* Assert every invariant; for checkers. */
void client_check(const struct client_core *core);

#endif
