/* Hand-outs that ended without a report: their time was up, or their run went on without them.
 *
 * 1. The session is told once that is committed, and by the answer to each attach that lists them.
 * 2. Each takes a slot of its session until it reports, which is refused: then nothing runs for it
 * any more. So a worker that hangs is given nothing new.
 * 3. They are soft state, like all that is known of sessions; what a session holds is in its list
 * when it attaches to the next leader.
 * 4. One that keeps its place in a limit or a queue also has a row. That row is released as soon as
 * the session's list does not have it (requests/leases.c).
 */
#ifndef PAWL_NODE_REPLICA_WITHDRAWN_H
#define PAWL_NODE_REPLICA_WITHDRAWN_H

#include "node/replica/base/fences.h"
#include "node/replica/sessions/sessions.h"
#include "node/replica/sessions/types.h"
#include "workflow/engine.h"

/* A decision has ended it. */
void withdrawn_keep(struct partition *partition, const struct decision_release *release);
/* A new leader has found its row. It counts as running until the session says otherwise. */
void withdrawn_recall(struct partition *partition, struct client_session *session,
                      const struct msg_fence *fence);
/* That is committed. */
void withdrawn_tell(struct partition *partition, const struct decision_release *release);
/* A report was decided, whatever came of it: nothing runs for the hand-out any more. */
void withdrawn_reported(struct partition *partition, struct id128 session,
                        const struct msg_fence *fence);
/* What the session holds although it is not out any more, in the scratch arena. recorded: what is
 * out as it is committed, decided: as it was decided. */
struct fences withdrawn_settle(struct partition *partition, struct client_session *session,
                               const struct fences *held, const struct fences *recorded,
                               const struct fences *decided);
void withdrawn_forget(struct partition *partition, struct client_session *session);

#endif
