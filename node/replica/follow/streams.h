/* The chunks and progress values that readers follow. They exist only in the leader's memory.
 *
 * 1. The worker is the source: each answer tells it which chunk the leader needs next, so it sends
 *    a new leader everything again.
 * 2. A worker is never rejected or delayed for lack of room. Its oldest chunks are dropped instead.
 * 3. A stream outlasts its attempt for a while, for the readers that are between two requests.
 * 4. A stream joins a set of each ancestor when it begins, so no reader has to search for children.
 */
#ifndef PAWL_NODE_REPLICA_FOLLOW_STREAMS_H
#define PAWL_NODE_REPLICA_FOLLOW_STREAMS_H

#include "node/replica/follow/stream.h"
#include "node/replica/sessions/connections.h"
#include "proto/messages/remote_messages.h"
#include "workflow/engine.h"

struct partition;

void streams_init(struct partition *partition, uint64_t map_seed);
/* Call when the node has become the leader. */
void streams_begin(struct partition *partition);
/* Forgets all streams. */
void streams_end(struct partition *partition);

/* Copies the progress values that progress_take has stored. */
void streams_take_progress(struct partition *partition, const struct client_connection *connection,
                           const struct msg_progress *message);
/* Stores the chunks, and packs the answer. Returns PAWL_E_BUSY while rows are being loaded, or the
 * error of a malformed chunk. */
MUST_USE enum pawl_error streams_take(struct partition *partition,
                                      const struct client_connection *connection,
                                      const struct msg_progress *message, struct buffer *answer_out,
                                      struct pawl_diag *diag);
/* Marks the streams of the assignments that the decision ends. */
void streams_decided(struct partition *partition, const struct decision *decision, uint64_t index);
void streams_expire(struct partition *partition);

/* Returns NULL if the workflow that began with this run has no stream for the audience. */
struct stream_set *streams_of(const struct partition *partition, struct id128 first,
                              enum audience audience);
/* Returns false if the connection was noted recently. */
bool streams_note_reader(struct stream_set *set, uint64_t connection);

#endif
