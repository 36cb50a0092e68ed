/* Decides whether a doubt (proto/reasons/doubts.h) stops a token.
 *
 * Only the doubts of decide->watch.token count, so an expression that is evaluated for a preview or
 * a migration has none. wf_advance watches each token during its move. PAWL_E_DOUBT passes through
 * the move like an error, and wf_halt_with_doubt (recovery/halt.h) parks the move with an incident.
 * After `retry --accept`, the token makes the move again, and that doubt passes.
 *
 * A new check inside a move needs nothing but wf_doubt_raise. One outside a move sets and restores
 * decide->watch around that call, and then opens the incident itself. If the token cannot stop at
 * that point, the watch keeps the doubts for wf_doubts_defer. */
#ifndef PAWL_WORKFLOW_RUN_WARNINGS_WATCH_H
#define PAWL_WORKFLOW_RUN_WARNINGS_WATCH_H

#include "workflow/run/eval/run.h"

/* Returns PAWL_E_DOUBT, and sets decide->doubt, if the watched token must stop. It does not if the
 * author or an operator has accepted the doubt, or if the history that is being replayed has no
 * such incident. Below LEVEL_DOUBTS, the run only gets a warning. The doubt needs an ID only to
 * tell it from another with the same subject, and gets its stored ID here. */
MUST_USE enum pawl_error wf_doubt_raise(struct decide *decide, struct run *run,
                                        const struct task *task, struct doubt doubt);
/* The same for doubts that a watch has kept, as from doubts_pack. */
MUST_USE enum pawl_error wf_doubts_raise_kept(struct decide *decide, const struct run *run,
                                              const struct token *token, struct bytes kept);
/* Keeps doubts with the token, which they stop before its next move. */
MUST_USE enum pawl_error wf_doubts_defer(struct decide *decide, struct token *token,
                                         struct doubts doubts);

/* Adds a name to a subject that lists members. An empty list has no data. */
MUST_USE enum pawl_error wf_subject_extend(struct decide *decide, struct bytes *subject,
                                           struct bytes name);
/* Writes the text of the incident that decide->doubt raises at the task with this name. */
MUST_USE enum pawl_error wf_doubt_describe(struct decide *decide, struct bytes task,
                                           struct bytes *detail_out);

#endif
