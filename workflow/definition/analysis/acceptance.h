/* Warnings that an author has accepted, with `metadata.lint.accept: { REASON: why }`.
 *
 * An acceptance covers the warnings of one reason in one task, and not those of the tasks inside
 * it. The document's metadata covers what is outside all tasks. The key is not under
 * `metadata.pawl`, because it affects only warnings, and so a node of any release accepts it.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_ACCEPTANCE_H
#define PAWL_WORKFLOW_DEFINITION_ACCEPTANCE_H

#include "workflow/definition/read/compile.h"

/* Removes the accepted warnings from the findings, turns the other blocking ones into errors, and
 * warns of each acceptance that is malformed or matches nothing. Call it after all other checks.
 * Returns PAWL_OK or PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error acceptances_apply(struct compile *compile);

/* The doubts and warnings of a run. Lint finds most of them as well, where it can tell. */
enum run_acceptance {
    ACCEPT_KEPT_MEMBER,
    ACCEPT_MISSING_VALUE,
    ACCEPT_UNESCAPED_TEXT,
    ACCEPT_STRING_ORDER,
    ACCEPT_COMMIT_TOO_NARROW,
    ACCEPT_PASSED_COMMIT,
    ACCEPT_RACING_EXPORT,
    ACCEPT_TIMESTAMP_AS_TEXT,
    ACCEPT_ABANDONED_COMPENSATION,
    RUN_ACCEPTANCES,
};

const char *run_acceptance_name(enum run_acceptance acceptance);
/* Returns whether the task, or a reusable task that it calls as its step, accepts the warning. */
bool task_accepts(const struct definition *definition, const struct task *task,
                  enum run_acceptance acceptance);

#endif
