/* Rejects the repairs that a batch cannot support, with PAWL_E_CONFLICT and the reason. */
#ifndef PAWL_WORKFLOW_RUN_ITEMS_H
#define PAWL_WORKFLOW_RUN_ITEMS_H

#include "workflow/definition/analysis/counterpart.h"
#include "workflow/rows/past.h"
#include "workflow/run/eval/run.h"

/* Checks a move to a task in the list of the token's frame at `depth`. */
MUST_USE enum pawl_error wf_items_move_check(struct decide *decide, const struct run *run,
                                             const struct token *token, uint32_t depth);
MUST_USE enum pawl_error wf_items_migration_check(struct decide *decide, const struct run *run,
                                                  const struct counterparts *tasks);
/* Checks an outside event before it is replayed. Timers and commands name only a task in the
 * history, which several items may be running. */
MUST_USE enum pawl_error wf_items_event_check(struct decide *decide, const struct run *run,
                                              const struct journal_event *event);
/* Checks a fork after its replay, which may have failed. */
MUST_USE enum pawl_error wf_items_fork_check(struct decide *decide, const struct run *run,
                                             const struct past *past, bool is_replayed);

#endif
