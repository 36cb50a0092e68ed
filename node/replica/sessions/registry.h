/* The registry: which workers there are, what they serve and where, as their leader knows them.
 *
 * 1. A worker says who it is whenever it attaches, so a new leader knows all of them in a moment.
 * 2. Who has served a type that nobody serves any more is known to the leader that saw him, and
 *    forgotten with its role.
 * 3. A worker that is drained keeps what it has and is handed nothing new, until that is taken
 *    back, it is started anew or another node leads.
 */
#ifndef PAWL_NODE_REPLICA_REGISTRY_H
#define PAWL_NODE_REPLICA_REGISTRY_H

#include "node/replica/sessions/sessions.h"
#include "node/replica/sessions/types.h"
#include "workflow/engine.h"

struct partition;

/* The last worker that served a type, since it went. */
struct past {
    LIST_LINK(struct past) link;
    struct past_worker worker; /* at_us: monotonic; its texts are behind */
    uint8_t texts[];
};

/* This node leads, in a new term. */
void registry_begin(struct partition *partition);
void registry_end(struct partition *partition);
/* From now on the session serves what it says there. PAWL_E_INVALID, PAWL_E_LIMIT,
 * PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error registry_serve(struct partition *partition, struct client_session *session,
                                        const struct msg_attach *attach);
/* The session ends. */
void registry_forget(struct partition *partition, struct client_session *session);

/* Reports to the log that the session's lease has expired while it held steps. */
void registry_report_expiry(const struct partition *partition, const struct client_session *session,
                            uint32_t step_count);

/* Everybody, in the arena. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error registry_list(const struct partition *partition, struct arena *arena,
                                       struct workers_seen *workers_out);
/* The answer to WORKERS, as a value in the arena. PAWL_E_NOT_FOUND: nobody is meant, says diag. */
MUST_USE enum pawl_error registry_answer(const struct partition *partition, struct bytes body,
                                         struct arena *arena, struct bytes *answer_out,
                                         struct pawl_diag *diag);
/* The same of WORKER_DRAIN, which is on record by then. */
MUST_USE enum pawl_error registry_drain(struct partition *partition, struct bytes body,
                                        struct arena *arena, struct bytes *answer_out,
                                        struct pawl_diag *diag);
/* Returns whether the rights allow every step type that the session serves. */
bool registry_is_permitted(const struct client_session *session, const struct list *rights);

#endif
