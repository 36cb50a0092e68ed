/* Finds the flaws in the values that expressions join into a connector's arguments.
 *
 * While the arguments are rendered, the parts of each string pass by from left to right
 * (expression/joins.h). The argument and the literals so far say where a value lands. In
 *
 *     path: /users/${ .id }?team=${ .team }
 *
 * `.id` is in the path, where a slash is reserved, and `.team` is in the query, where & is.
 * A flaw is only a fact; arguments/argument_check.h decides what follows from it. */
#ifndef PAWL_WORKFLOW_RUN_WARNINGS_FLAWS_H
#define PAWL_WORKFLOW_RUN_WARNINGS_FLAWS_H

#include "workflow/expression/joins.h"
#include "workflow/run/decision/decide.h"

/* Returns an observer that adds to `found` what it sees in the arguments of a step of that type, or
 * NULL if there is no memory. */
struct join_observer *wf_flaw_search_new(struct decide *decide, struct bytes type,
                                         struct flaws *found);
/* Returns PAWL_E_NO_MEMORY if that observer has lost a flaw. */
MUST_USE enum pawl_error wf_flaw_search_error(const struct join_observer *observer);

/* Adds a flaw, unless the list has many at that site. */
MUST_USE enum pawl_error wf_flaw_add(struct decide *decide, struct flaws *flaws, struct flaw flaw);

#endif
