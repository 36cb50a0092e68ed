/* Events as CloudEvents 1.0 has them: what is published, and what is kept of it for those who come
 * to listen later. */
#ifndef PAWL_WORKFLOW_RUN_EVENT_H
#define PAWL_WORKFLOW_RUN_EVENT_H

#include "workflow/definition/clauses/event_strategy.h"
#include "workflow/rows/topic.h"
#include "workflow/run/decision/decide.h"

/* So long after its time an event is still there for all: runs may be a little late. */
#define EVENT_GRACE_US ((uint64_t)2000000)

/* What an event gets that does not say it itself. */
struct event_defaults {
    struct bytes id, source;
};

/* An event out of a map of its attributes and its data: those that it must have are filled in, what
 * is null is left out. PAWL_E_INVALID, PAWL_E_LIMIT: diag says what is wrong with it. */
MUST_USE enum pawl_error wf_event_make(struct decide *decide, struct bytes given,
                                       const struct event_defaults *defaults,
                                       struct bytes *event_out, struct pawl_diag *diag);
/* Further checks of an event from a client. A deployed `emit` is exempt, so that it keeps its
 * meaning. PAWL_E_INVALID. */
MUST_USE enum pawl_error wf_event_admit(struct bytes given, struct pawl_diag *diag);
/* The number of the next event of this decision. */
struct event_number wf_event_number(struct decide *decide);
/* Whose timers those of an event are, in the place of a run: they sort as the numbers do. */
struct id128 wf_event_owner(struct event_number number, uint32_t part);
/* What is handed on of an event: its data, as text if it is asked for raw, or all of it. */
MUST_USE enum pawl_error wf_event_read(struct decide *decide, enum event_reading reading,
                                       struct bytes event, struct bytes *value_out);
/* An event that has not gone. */
MUST_USE enum pawl_error wf_event_row_get(struct decide *decide, struct bytes namespace_name,
                                          struct event_number number, struct event_row *row_out);
MUST_USE enum pawl_error wf_event_get(struct decide *decide, struct bytes namespace_name,
                                      struct event_number number, struct bytes *event_out);
/* What is known of it besides. */
MUST_USE enum pawl_error wf_event_id_get(struct decide *decide, struct bytes namespace_name,
                                         struct bytes event, struct event_id_row *id_out);

#endif
