/* Linearizable reads: a round of the leadership confirmed after they arrived, then the committed
 * rows; what memory does not hold, and what scans, goes to a snapshot of the store, with the
 * window's entries over it up to what the round promised.
 */
#ifndef PAWL_NODE_REPLICA_READS_H
#define PAWL_NODE_REPLICA_READS_H

#include "node/replica/base/id_map.h"
#include "node/replica/io/jobs.h"
#include "node/replica/requests/feeds.h"
#include "node/replica/requests/types.h"
#include "node/replica/sessions/connections.h"

struct partition;

/* A read until its round is confirmed; then, for RESULT, until its run has ended. */
struct reading {
    LIST_LINK(struct reading) link;  /* of its queue, or of those that watch its run */
    LIST_LINK(struct reading) watch; /* of its connection, while it watches */
    struct origin origin;
    enum request_kind kind;
    uint64_t round;
    uint64_t audit_index;       /* reads.audit_index when the request arrived */
    uint64_t index;             /* what must be applied, and seen by a query */
    bool is_settled;            /* the window has nothing that the query would see */
    bool is_parked;             /* it watches its run, or waits for events */
    bool is_cancelled;          /* before it was parked; it must not wait */
    struct id128 run;           /* RESULT: the run it waits for */
    uint64_t expires_us;        /* RESULT: its client has given up by then; UINT64_MAX: never */
    struct following following; /* EVENTS */
    struct id128 alias;         /* CONTROL: of its request */
    struct id128 request;       /* CONTROL: of the command that needs to know this ... */
    struct job *found;          /* ... and what was found; or NULL */
    struct share_claim share;
    size_t body_bytes;
    uint8_t body[];
};

MUST_USE enum pawl_error reads_init(struct partition *partition, uint64_t map_seed);
void reads_done(struct partition *partition);
void reads_take(struct partition *partition, const struct msg_request *request,
                struct origin origin);
/* Makes every later read wait until the newest entry of the log is applied. */
void reads_await_audit(struct partition *partition);
/* A command for which everything has been read; reads_end frees it. NULL: there is none. */
struct reading *reads_found(struct partition *partition);
/* Queries again for a command, with the last answer as the body. */
void reads_repeat(struct partition *partition, struct reading *reading_take);
void reads_end(struct partition *partition, struct reading *reading_take);
/* Answer what is due, as much as one turn may. */
void reads_answer(struct partition *partition);
bool reads_are_due(const struct partition *partition);
/* Go on with those who follow what happens, and drop RESULTs whose wait time is over. */
void reads_follow(struct partition *partition);
void reads_run_closed(struct partition *partition, struct id128 run, uint64_t index);
/* Queries that have waited for a flush or for others go to the reader. */
void reads_go_on(struct partition *partition);
void reads_queried(struct partition *partition, struct job *job_take);
/* Answers the waiting RESULT that the connection's client most likely has given up, so that a new
 * request fits. Returns false if none waits. */
bool reads_evict_result(struct partition *partition, struct client_connection *connection);
/* Ends the wait of a request. Does nothing if the request has been answered. */
void reads_cancel(struct partition *partition, struct client_connection *connection,
                  uint64_t correlation);
void reads_connection_closed(struct partition *partition, struct client_connection *connection);
void reads_fail_all(struct partition *partition, enum pawl_error error);

#endif
