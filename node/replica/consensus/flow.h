/* Flows: how large messages travel to another node without holding up the small ones.
 *
 * 1. A flow is a row of bytes: messages one behind the other, each behind its size. It travels in
 * pieces, each of which names its flow and its place in it; whoever has taken a piece says how far
 * it has come.
 * 2. So much is on its way that a link's queue holds a moment's worth (FLOW_DELAY_US) and no more:
 * a heartbeat that leaves now arrives soon, however thin the link is. The amount is learnt from how
 * long pieces take.
 * 3. What was not taken is sent again, so a flow loses nothing while both processes live. A
 * receiver that never saw its beginning says so, and the flow is given up: to Raft, lost messages.
 * So it is when nothing moves and the receiver has less than it had: that one has started anew, and
 * a late copy of the beginning has reached it.
 *
 * Places and sizes are bytes, times microseconds of the monotonic clock.
 */
#ifndef PAWL_NODE_REPLICA_FLOW_H
#define PAWL_NODE_REPLICA_FLOW_H

#include "proto/messages/peer_messages.h"

#define FLOW_DELAY_US ((uint64_t)30 * 1000)
#define FLOW_RETRY_US ((uint64_t)1000 * 1000)
#define FLOW_KNOWN_US ((uint64_t)1000 * 1000) /* how long what was learnt of a link counts */

struct outflow {         /* zeroed: nothing under way */
    uint64_t number;     /* of the flow; 0: none */
    struct buffer bytes; /* from `gone` on: what is not taken yet */
    size_t gone;
    uint64_t taken, sent;     /* places in the flow; taken is that of bytes.data[gone] */
    uint64_t last_index;      /* of the log, in the newest message */
    size_t window_bytes;      /* that may be on their way; learnt, and kept for the next flow */
    size_t least_bytes;       /* ... at least */
    bool is_full;             /* more would have left, had the window been larger */
    uint64_t timed, timed_us; /* the place whose arrival is awaited, and when it left; 0: none */
    uint64_t missed;          /* the place, plus 1, of a piece that the peer has found missing */
    bool is_peer_behind;      /* by its last answer it has less than is taken */
    uint64_t quickest_us;
    uint64_t moved_us; /* when a piece was sent or taken last */
};

void outflow_init(struct outflow *flow, size_t window_bytes);
void outflow_done(struct outflow *flow);
static inline bool outflow_is_busy(const struct outflow *flow)
{
    return flow->number != 0;
}
/* How much may be on its way to this peer, as far as that is known. */
size_t outflow_window_bytes(struct outflow *flow, uint64_t now_us);
/* Add a message, in parts. number: of a flow that begins with it, not 0. False: no memory. */
bool outflow_add(struct outflow *flow, uint64_t number, const struct bytes *parts,
                 size_t part_count);
/* The next piece that may leave now, borrowed until the next change. False: none. */
bool outflow_next(struct outflow *flow, uint64_t now_us, struct msg_piece *piece_out);
void outflow_taken(struct outflow *flow, const struct msg_piece_taken *taken, uint64_t now_us);
/* Forget what has not been taken. */
void outflow_drop(struct outflow *flow);
/* When outflow_next should be asked again although nothing has happened; UINT64_MAX: never. */
uint64_t outflow_deadline_us(const struct outflow *flow);

struct inflow { /* zeroed: nothing heard */
    uint64_t number;
    uint64_t taken;
    struct buffer bytes; /* from `gone` on: of messages that are not whole, or not read */
    size_t gone;
};

void inflow_done(struct inflow *flow);
/* What to answer. */
struct msg_piece_taken inflow_take(struct inflow *flow, const struct msg_piece *piece);
/* The next whole message, borrowed until the next piece. False: none. */
bool inflow_next(struct inflow *flow, struct bytes *message_out);

#endif
