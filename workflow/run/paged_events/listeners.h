/* Finds the next event for the listens of a function that are paged out.
 *
 * A run is told only that some event may have come, and must consume its events in the order of
 * their numbers. Reading the topic of each of a thousand listens would cost a thousand reads for
 * every event. The header therefore has a cursor, `searched`, into the namespace's events. A search
 * reads the events from there on, and compares their topics with the stubs. It reads the topics
 * instead if the namespace has had many other events, or if the cursor is unset.
 *
 * Invariant: no event before the cursor is at the topic of a paged listen that has not seen it.
 * Paging out a listen therefore unsets the cursor.
 *
 * For example, the cursor is at event 7. Events 7 and 8 are for other runs, and 9 has the topic of
 * a stub. The search leaves the cursor at 9, and the run pages in that listen. The next search
 * finds no stub for 9, and passes it.
 */
#ifndef PAWL_WORKFLOW_RUN_PAGED_EVENTS_LISTENERS_H
#define PAWL_WORKFLOW_RUN_PAGED_EVENTS_LISTENERS_H

#include "workflow/run/eval/run.h"

/* Like wf_coming_expect, but includes the listens that are paged out. */
MUST_USE enum pawl_error wf_events_expect(struct decide *decide, struct run *run);
/* Finds the first event or signal that paged listens may want, or EVENT_NOWHERE, and pages them in.
 * The decision must not look at any later event. */
MUST_USE enum pawl_error wf_page_in_listeners(struct decide *decide, struct run *run,
                                              struct event_number *number_out);

#endif
