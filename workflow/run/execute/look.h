/* Looking: how events come to a run, and to its tasks that wait for them. */
#ifndef PAWL_WORKFLOW_RUN_LOOK_H
#define PAWL_WORKFLOW_RUN_LOOK_H

#include "workflow/run/eval/run.h"

/* The run looks whether events are there for it, and takes the first. */
MUST_USE enum pawl_error wf_events_look(struct decide *decide, struct run *run);
/* Whether the run has had it. */
MUST_USE enum pawl_error wf_event_is_had(struct decide *decide, const struct run *run,
                                         struct bytes event, bool *is_had_out);
/* An event for this run alone: it has it until a task takes it. sent: by whom. is_known_out: it has
 * had that one before, and nothing happens. */
MUST_USE enum pawl_error wf_event_receive(struct decide *decide, struct run *run,
                                          struct bytes event, const struct journal_event *sent,
                                          bool *is_known_out);
/* The same, even if the run has ARRIVALS_MAX events. A task must then consume the event before the
 * run is written. */
MUST_USE enum pawl_error wf_event_receive_unbounded(struct decide *decide, struct run *run,
                                                    struct bytes event,
                                                    const struct journal_event *sent,
                                                    bool *is_known_out);
/* Puts a signal into the backlog instead (events/backlog.h), which must have room. */
MUST_USE enum pawl_error wf_event_postpone(struct decide *decide, struct run *run,
                                           struct bytes event, const struct journal_event *sent,
                                           bool is_starting);
/* Offers the event that the run has just received to its tasks in this decision, so that nothing
 * can come between. `token` is the one that the sender means, or NULL. Returns PAWL_E_CONFLICT if
 * that token does not take the event, and PAWL_E_BUSY if an earlier event has to be taken first. */
MUST_USE enum pawl_error wf_event_offer_now(struct decide *decide, struct run *run,
                                            const struct token *token);
/* What a history tells of an event that a task has taken, once more. PAWL_E_CONFLICT: none does. */
MUST_USE enum pawl_error wf_event_take_again(struct decide *decide, struct run *run,
                                             struct bytes event);
/* A turn of the run's function consumes the arrival at `place`, which is `event`. */
MUST_USE enum pawl_error wf_arrival_consume(struct decide *decide, struct run *run, size_t place,
                                            struct bytes event);

#endif
