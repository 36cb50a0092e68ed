/* Differences: what another version of a definition changes, and where it stops runs from going on
 * under it. run/control/migrate.c asks the same of one run, and knows what that has begun. */
#ifndef PAWL_WORKFLOW_DEFINITION_DIFFERENCE_H
#define PAWL_WORKFLOW_DEFINITION_DIFFERENCE_H

#include "proto/base/arena.h"
#include "proto/base/error.h"

struct counterparts;
struct definition;

/* Sets `reason_out` if a run at that task of the old version has a further obstacle. */
typedef void (*migration_check)(void *user, uint32_t task, struct pawl_diag *reason_out);

/* Append the pairs changes[] and refusals[]. A change is {change, task, parts[]}: added, removed,
 * moved or changed; task is where it stands now, `from` where it was if that is another list. A
 * refusal is {task, because}: a run that is at this task of the earlier version cannot go on.
 * PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error difference_pack(const struct counterparts *tasks, migration_check check,
                                         void *user, struct arena *arena, struct buffer *out);

#endif
