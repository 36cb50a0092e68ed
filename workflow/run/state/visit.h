/* Visits: what makes two attempts of a step the same piece of work, and two rounds of a loop
 * different ones. */
#ifndef PAWL_WORKFLOW_RUN_VISIT_H
#define PAWL_WORKFLOW_RUN_VISIT_H

#include "workflow/run/eval/run.h"

/* Which visit of the innermost task this is, as text. */
MUST_USE enum pawl_error wf_visit(struct decide *decide, const struct run *run,
                                  const struct token *token, struct bytes *visit_out);
/* That of the task around it, as long as this lasts: what is undone meanwhile is not counted. */
MUST_USE enum pawl_error wf_visit_around(struct decide *decide, const struct run *run,
                                         const struct token *token, struct bytes *visit_out);
/* "<run>/<name of the task>/<visit>", with "/undo" behind it for a compensation. */
MUST_USE enum pawl_error wf_idempotency_key(struct arena *arena, struct id128 run,
                                            const struct step_row *step, struct bytes *key_out);
/* Returns a visit as it was before a fork inherited its work (wf_undos_detach). */
struct bytes wf_visit_original(struct bytes visit);
/* Returns whether a fork has inherited the work. No service has seen the key of such a visit. */
bool wf_visit_is_inherited(struct bytes visit);
/* Finds the key under which the original run has sent such work, if the row has its origin. */
MUST_USE enum pawl_error wf_inherited_key(struct arena *arena, const struct undo_row *undo,
                                          struct bytes *key_out);
/* Returns whether the task could still be dispatched under that visit, as far as renewals go. */
bool wf_visit_is_current(const struct run *run, const struct pending_undo *pending);
/* Gives the task, and all tasks inside it, new idempotency keys for the rest of the run: in one
 * item of a batch (item.h), or everywhere if `item` is empty. */
MUST_USE enum pawl_error wf_visit_renew(struct decide *decide, struct run *run, uint32_t task,
                                        struct bytes item);
/* Discards the renewals of an item that will never run again. */
void wf_visit_discard(struct run *run, const struct task *loop, struct bytes item);
/* Moves the renewals to the tasks of another version; `there` maps their indices. */
void wf_visits_carry(struct run *run, const uint32_t *there);
/* Returns whether the key belongs to the iterations that the first `count` frames are in. */
bool wf_key_has_iterations(struct bytes key, const struct task_frame *frames, uint32_t count);
/* Returns the iteration that the key names for the frame at `depth`. */
uint32_t wf_key_round(struct bytes key, uint32_t depth);
/* Returns the run that an idempotency key names, or none if the key is malformed. */
struct id128 wf_key_run(struct bytes key);

#endif
