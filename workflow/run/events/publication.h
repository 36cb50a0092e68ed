/* Stores a published event for the runs and schedules that listen now or later. */
#ifndef PAWL_WORKFLOW_RUN_PUBLICATION_H
#define PAWL_WORKFLOW_RUN_PUBLICATION_H

#include "workflow/run/events/event_budget.h"

struct publication {
    struct bytes namespace_name, event;
    uint64_t ttl_us;
    enum publisher publisher;
    struct id128 request; /* the row of this request is deleted with the event's ID; may be none */
    struct starter_id starter; /* of the runs that the event starts */
};

/* Sets is_known_out, and changes nothing, if the event is a duplicate. Returns the errors of
 * wf_event_budget_charge, described in diag. */
MUST_USE enum pawl_error wf_event_publish(struct decide *decide,
                                          const struct publication *publication, bool *is_known_out,
                                          struct pawl_diag *diag);

#endif
