/* What a decision is made of: texts, random bits, and what it tells the replica. */
#ifndef PAWL_WORKFLOW_RUN_DECISION_H
#define PAWL_WORKFLOW_RUN_DECISION_H

#include <stdarg.h>

#include "workflow/run/decision/decide.h"

/* What was packed to the scratch buffer from begin on, in the arena; the scratch shrinks back to
 * begin. */
MUST_USE enum pawl_error wf_scratch_take(struct decide *decide, size_t begin,
                                         struct bytes *bytes_out);
/* Encodes into the arena. A field past its maximum abandons the decision. */
struct bytes wf_encode(struct decide *decide, const struct schema *schema, const void *message);
/* Decodes what was stored, into the arena. Returns PAWL_OK or PAWL_E_CORRUPT. */
MUST_USE enum pawl_error wf_decode(struct decide *decide, const struct schema *schema,
                                   struct bytes stored, void *message_out);
uint64_t wf_random(struct decide *decide);
/* A fresh id: the command's time, and random bits behind it. */
struct id128 wf_id_make(struct decide *decide);
/* A sentence in the arena. */
struct bytes wf_text(struct decide *decide, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
struct bytes wf_text_of(struct decide *decide, const char *format, va_list arguments)
    __attribute__((format(printf, 2, 0)));
/* Texts one behind the other in the arena, up to the length of an error's text. */
MUST_USE enum pawl_error wf_text_join(struct decide *decide, const struct bytes *parts,
                                      size_t count, struct bytes *text_out);
/* A hand-out of this very decision is not sent after all. False: it is none of its own. */
bool wf_decision_take_back(struct decide *decide, struct id128 session,
                           const struct msg_fence *fence);
MUST_USE enum pawl_error wf_decision_release(struct decide *decide, struct id128 session,
                                             const struct msg_fence *fence);
/* Steps of the type wait; none can be handed out before from_us (0: now). */
MUST_USE enum pawl_error wf_decision_readied(struct decide *decide, struct bytes type,
                                             uint64_t from_us);
/* The same from now on, and no new step of the type may go past them unseen. */
MUST_USE enum pawl_error wf_decision_ordered(struct decide *decide, struct bytes type);
/* Decide something else in the place of decide->command, as part of this decision. */
MUST_USE enum pawl_error wf_decide_instead(struct decide *decide, const struct command *command,
                                           enum pawl_error (*decided)(struct decide *decide));
/* The same, as the first thing that this decision does. If it is refused nothing of it remains but
 * the diag, and the decision can go on otherwise. refusal_out: PAWL_OK: it was not. */
MUST_USE enum pawl_error wf_decide_if_allowed(struct decide *decide, const struct command *command,
                                              enum pawl_error (*decided)(struct decide *decide),
                                              enum pawl_error *refusal_out);
/* The same, and it passes on the reason of a refusal. */
MUST_USE enum pawl_error wf_decide_or_explain(struct decide *decide, const struct command *command,
                                              enum pawl_error (*decided)(struct decide *decide),
                                              enum pawl_error *refusal_out,
                                              struct reason *reason_out);
MUST_USE enum pawl_error wf_decision_closed(struct decide *decide, struct id128 run);
/* Nothing of it remains but the answer, and what is said of a rejection. */
void wf_decision_forget(struct decide *decide);
/* Like diag_fail on the decision's diag, with a reason. */
enum pawl_error wf_reject(struct decide *decide, enum pawl_error error, struct reason reason,
                          const char *format, ...) __attribute__((format(printf, 4, 5)));

#endif
