/* Injects the faults of `pawl dev --chaos` that concern steps. Call these functions only if the
 * replica has a chaos port.
 *
 * A fault replaces a report by a command that an ordinary cluster also decides, and the worker gets
 * the answer that it would get there. So every guarantee still holds. The exception is
 * FATE_EXCUSED, which removes a doubt that an ordinary cluster would keep. */
#ifndef PAWL_NODE_REPLICA_CHAOS_INJECTION_H
#define PAWL_NODE_REPLICA_CHAOS_INJECTION_H

#include "proto/chaos/chaos_note.h"
#include "workflow/engine.h"

struct partition;

struct chaos_note injection_note_of(enum chaos_note_kind kind, const struct msg_handout *step);
/* Takes the place of wf_decide. */
MUST_USE enum pawl_error injection_decide(struct partition *partition, const struct view *view,
                                          const struct command *command,
                                          const struct command_context *context,
                                          struct decision *decision_out);
/* Notes the runs that the decision deletes, and returns the IDs of those that it starts. */
struct list injection_decided(struct partition *partition, const struct decision *decision,
                              struct arena *arena);
void injection_committed(struct partition *partition, struct list started);

#endif
