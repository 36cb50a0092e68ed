/* The list of a run's steps whose outcome is unknown. It is one row, which a decision loads only if
 * the header counts such steps. Steps beyond UNKNOWN_LISTED_MAX are counted, and stay so. In a
 * full list, a new step displaces the oldest note that has no compensation. */
#ifndef PAWL_WORKFLOW_RUN_STORAGE_UNKNOWN_H
#define PAWL_WORKFLOW_RUN_STORAGE_UNKNOWN_H

#include "workflow/run/eval/run.h"
#include "workflow/run/storage/unknown_limit.h"

enum unknown_change {
    UNKNOWN_COMPLETED,   /* the step with this key has completed */
    UNKNOWN_STRANDED,    /* likewise, but it has no compensation, and stays listed */
    UNKNOWN_DECIDED,     /* an operator has decided about the compensation of that call */
    UNKNOWN_COMPENSATED, /* that compensation has completed */
};

/* Adds the step. If its key is listed already, that entry is no longer handled. */
MUST_USE enum pawl_error wf_unknown_add(struct decide *decide, struct run *run,
                                        const struct unknown_step *step);
MUST_USE enum pawl_error wf_unknown_change(struct decide *decide, struct run *run, struct bytes key,
                                           enum unknown_change change);
/* Sets whether the entry that has this step number is handled, if there is one. */
MUST_USE enum pawl_error wf_unknown_handle(struct decide *decide, struct run *run, uint32_t step,
                                           bool is_handled);
/* Makes all handled failures of the run unhandled. */
MUST_USE enum pawl_error wf_unknown_unhandle(struct decide *decide, struct run *run);
/* Finds the entry with the key, or NULL. It is valid until the list changes. */
MUST_USE enum pawl_error wf_unknown_find(struct decide *decide, struct run *run, struct bytes key,
                                         struct unknown_step **entry_out);
/* Notes that the step with this number has made a further attempt under the entry's key. */
void wf_unknown_attempt_note(struct decide *decide, struct run *run, struct unknown_step *entry,
                             uint32_t number);
void wf_unknown_report_set(struct run *run, struct unknown_step *entry, struct late_report late);
/* Records that the function has ruled out the entry's effect, or has dealt with the doubt. */
void wf_unknown_settle(struct run *run, struct unknown_step *entry, enum step_effect effect);
/* Records what the only doubtful attempt of the entry has reported. */
void wf_unknown_effect_set(struct run *run, struct unknown_step *entry, enum step_effect effect);
/* Records that the effect of the entry's step matters after all. */
void wf_unknown_write_set(struct run *run, struct unknown_step *entry);
/* Returns whether the step with this number has had the entry's key. */
bool wf_unknown_has_number(const struct unknown_step *entry, uint32_t number);
/* Stops counting one step that had found the list full. */
MUST_USE enum pawl_error wf_unknown_uncount(struct decide *decide, struct run *run);
/* Returns the entries (struct unknown_step). They are valid until the list changes. */
MUST_USE enum pawl_error wf_unknown_list(struct decide *decide, struct run *run,
                                         struct list *steps_out);
/* Resets the count if no step that it includes can be listed: they exceeded the list, or their
 * child was deleted. */
MUST_USE enum pawl_error wf_unknown_clear_unlisted(struct decide *decide, struct run *run);
/* Finds whether the list has a step of the run itself, and not only children and notes. */
MUST_USE enum pawl_error wf_unknown_has_own(struct decide *decide, struct run *run, bool *has_out);
/* Finds the entry that lists the step with this number as unknown, or NULL. */
MUST_USE enum pawl_error wf_unknown_doubt_find(struct decide *decide, struct run *run,
                                               uint32_t number, struct unknown_step **entry_out);
/* Applies an ERRAND_OUTCOMES to the parent. */
MUST_USE enum pawl_error wf_unknown_of_child(struct decide *decide, struct run *run,
                                             const struct errand *errand);
/* Lets a later decision resolve an incident about a caught failure, if that has lost its reason
 * (reports/answer.h). */
MUST_USE enum pawl_error wf_unknowns_review(struct decide *decide, struct run *run);
/* Writes the list if it has changed, and notifies the parent of a new count. */
MUST_USE enum pawl_error wf_unknowns_store(struct decide *decide, struct run *run);
/* Moves a child's count from its parent to the fork that adopts it. The caller stores `row`. */
MUST_USE enum pawl_error wf_unknowns_transfer(struct decide *decide, struct id128 child,
                                              struct run_row *row, struct id128 heir);

#endif
