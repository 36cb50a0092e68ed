/* How events go when their time is over. */
#ifndef PAWL_WORKFLOW_RUN_EVENT_EXPIRY_H
#define PAWL_WORKFLOW_RUN_EVENT_EXPIRY_H

#include "workflow/rows/topic.h"
#include "workflow/run/decision/decide.h"

struct expiry {
    struct bytes namespace_name, id_key, type;
    struct bytes timer_key;
    struct bytes event_key, event; /* in a range, where id_key is found from the event */
    uint8_t late_count;
    bool is_deleted;    /* by this decision, which lists the ID in a timer */
    bool has_listeners; /* a run may listen at one of its topics */
    struct event_id_row id;
    uint64_t closed_us; /* as it is, or would be */
    struct bytes after; /* the listeners up to this one are owed nothing; empty: none was asked */
    size_t asked_count;
    enum { OWED_NOT, OWED_PERHAPS, OWED } owed;
    struct id128 owed_to; /* none: no run is known */
};

/* Returns true if the event must stay because timers are late, and counts that in `late_count`. */
bool wf_expiry_yield_to_timers(const struct decide *decide, struct expiry *expiry);
/* Deletes the event, or later its ID; or sets a timer for this event alone. */
MUST_USE enum pawl_error wf_expiry_decide(struct decide *decide, struct expiry *expiry);

#endif
