/* Runs that begin by themselves. */
#ifndef PAWL_WORKFLOW_RUN_SCHEDULE_H
#define PAWL_WORKFLOW_RUN_SCHEDULE_H

#include "workflow/definition/clauses/task.h"
#include "workflow/run/decision/decide.h"

/* A definition is its newest release now: what it says of a schedule holds from now on. */
MUST_USE enum pawl_error wf_schedule_adopt(struct decide *decide,
                                           const struct definition *definition);
/* A timer of a schedule has fired, which `what` names; number: which one. */
MUST_USE enum pawl_error wf_schedule_due(struct decide *decide, const struct errand *what,
                                         uint64_t due_us, uint32_t number);
/* It is told of an event, which may begin one. */
MUST_USE enum pawl_error wf_schedule_hear(struct decide *decide, const struct timer_row *timer);

#endif
