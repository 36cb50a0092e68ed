/* The consequences of what a step's failed attempts have done to the outside world.
 *
 * 1. A step keeps the highest outcome of its attempts, so a later failure clears no doubt. Only a
 *    completion or an operator does.
 * 2. A step is unrepeatable if only an operator may send it again. Each `try` around it counts it
 *    (repetition/try_guard.h).
 */
#ifndef PAWL_WORKFLOW_RUN_STATE_OUTCOME_H
#define PAWL_WORKFLOW_RUN_STATE_OUTCOME_H

#include "workflow/run/eval/run.h"

enum repetition {
    REPEATS_FREELY,
    REPEATS_UNLESS_AT_MOST_ONCE,
    REPEATS_ON_REQUEST,
};

enum accounting {
    ACCOUNTS_NOTHING,
    ACCOUNTS_AS_UNKNOWN,   /* the step is listed, and an operator decides about its compensation */
    ACCOUNTS_AS_COMPLETED, /* its compensation is stored */
};

enum key_renewal {
    RENEWAL_REJECTED,
    RENEWAL_ALLOWED,
    RENEWAL_OFFERED, /* by `why` */
};

struct outcome_rule {
    enum step_effect effect; /* as users see it */
    enum repetition repetition;
    enum accounting accounting;
    enum key_renewal renewal;
};

const struct outcome_rule *wf_outcome_rule(enum work_outcome outcome);
/* Returns false for a child and a human task, which no worker attempts. */
bool wf_step_records_outcome(const struct step_row *step);
/* The same, but also false for a compensation. Its outcome decides only its repairs, because it is
 * neither listed nor compensated. */
bool wf_step_has_outcome(const struct step_row *step);
/* Returns whether the step is a read, or counts as harmless. */
bool wf_step_is_harmless(const struct step_row *step);
/* Returns whether the current decision has assigned the step. No worker has seen that attempt, and
 * the decision can still take it back. */
bool wf_attempt_is_unseen(const struct decide *decide, const struct step_row *step);
/* Returns the outcome that the step would have if it were revoked now. */
enum work_outcome wf_step_outcome(const struct step_row *step);
/* Returns whether the step must not be sent again by itself once its worker is lost. */
bool wf_step_is_sent_once(const struct step_row *step);
/* For a quarantined run: whether the quarantine has revoked such a step from its worker. Only the
 * lift records that loss. */
bool wf_step_awaits_loss(const struct step_row *step);
/* Returns whether the recorded outcome makes the step unrepeatable. */
bool wf_outcome_is_unrepeatable(const struct step_row *step);
/* The same for a token's step, which a worker may still hold. */
bool wf_step_is_unrepeatable(const struct step_row *step);
/* The same for a step that the error of another branch is about to revoke. */
bool wf_revoked_is_unrepeatable(const struct decide *decide, const struct step_row *step);
/* Finds whether an operator must accept that the step of a halted or failed token runs again. */
MUST_USE enum pawl_error wf_step_needs_consent(const struct changes *rows, struct id128 run,
                                               const struct token_row *token, bool *needs_out);

/* Adds the doubt about an interrupted attempt to the step's outcome. */
void wf_outcome_record(struct step_row *step);

#endif
