/* Hand-outs on their way to sessions, and those that are recorded for one (rows of TABLE_HANDOUT).
 *
 * What is recorded for a session and never arrived is sent again under the same fence, once a read
 * round that began after the session said so is confirmed.
 */
#ifndef PAWL_NODE_REPLICA_HANDOUTS_H
#define PAWL_NODE_REPLICA_HANDOUTS_H

#include "node/replica/base/fences.h"
#include "node/replica/sessions/sessions.h"
#include "node/replica/sessions/types.h"
#include "node/store/memory/memory.h"
#include "proto/base/list.h"
#include "workflow/engine.h"

struct resend {
    LIST_LINK(struct resend) link;
    struct id128 session;
    uint64_t attachment;
    struct msg_fence fence;
    uint64_t round;
    uint64_t load; /* token of the load it waits for; 0: none */
};

/* Append the frame of a hand-out to out, as it is for its session's attachment of now; its bytes,
 * or 0 when no receiver would take it or the worker is remote. */
size_t handouts_encode(const struct partition *partition, const struct decision_handout *handout,
                       struct buffer *out, uint64_t *attachment_out);
/* Send that frame, if the session is attached, or wake a remote worker's poll. */
void handouts_send(struct partition *partition, struct id128 session, uint64_t attachment,
                   struct bytes frame);
/* What is recorded for the session, in order and in the scratch arena: as it is committed, or as it
 * was decided. False: that is being loaded, or there is no memory. */
bool handouts_recorded(struct partition *partition, const struct client_session *session,
                       enum memory_level level, struct fences *recorded_out);
/* It never arrived under this attachment. */
void handouts_missed(struct partition *partition, const struct client_session *session,
                     const struct msg_fence *fence, uint64_t round);
/* What never arrived leaves again, as far as its round is confirmed and its rows are here. */
void handouts_resend(struct partition *partition);
/* The load is over, and whoever waits for it misses less. */
void handouts_loaded(struct partition *partition, uint64_t token);
/* Nothing is sent again any more. */
void handouts_end(struct partition *partition);

#endif
