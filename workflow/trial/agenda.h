/* Finds the timer and the event of a scenario that are due next. */
#ifndef PAWL_WORKFLOW_TRIAL_AGENDA_H
#define PAWL_WORKFLOW_TRIAL_AGENDA_H

#include "workflow/rows/shelf.h"
#include "workflow/trial/scenario.h"

/* Finds the first timer. Sets `moves_out` if any timer does more than expire old rows. */
MUST_USE enum pawl_error agenda_timer(struct shelf *rows, struct arena *arena,
                                      struct row *timer_out, bool *moves_out);
/* Returns the first event that is not published yet, or NULL. */
const struct timed_event *agenda_event(const struct scenario *scenario, const bool *is_published);

#endif
