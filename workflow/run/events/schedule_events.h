/* Events that begin runs: where a schedule is told of them, and which belong together. */
#ifndef PAWL_WORKFLOW_RUN_SCHEDULE_EVENTS_H
#define PAWL_WORKFLOW_RUN_SCHEDULE_EVENTS_H

#include "workflow/rows/topic.h"
#include "workflow/run/events/schedule_rows.h"

/* From now on the schedule is told of events as its definition says, and in no other way. schedule
 * NULL: of none. The row is not put. */
MUST_USE enum pawl_error wf_schedule_listen(struct decide *decide,
                                            const struct schedule_place *place,
                                            struct schedule_row *row,
                                            const struct schedule *schedule);

/* An event that a schedule is told of. */
struct heard {
    const struct schedule_place *place;
    struct id128 id; /* of the schedule */
    const struct schedule *schedule;
    struct event_number number;
    struct bytes event;
};

/* What comes of it. */
struct gathering {
    struct bytes input; /* of the run that it begins; empty: it begins none ... */
    struct topic waits; /* ... but waits there for others; question 0: nor that */
    uint64_t until_us;  /* that all of them are kept; 0: nobody has asked */
    struct gathered {   /* all that begin the run, in the order in which they were published */
        struct event_number number;
        struct topic waited; /* question 0: the event itself */
    } events[EVENT_FILTERS_MAX];
    size_t count;
    struct run_starter starter; /* their publishers */
};

/* Nothing is written. */
MUST_USE enum pawl_error wf_schedule_gather(struct decide *decide, const struct heard *heard,
                                            struct gathering *gathering_out);
/* Whatever became of the run, its events have had their turn. */
MUST_USE enum pawl_error wf_schedule_gathered(struct decide *decide, struct bytes namespace_name,
                                              const struct gathering *gathering);
/* Or it cannot begin yet: find `until_us`. */
MUST_USE enum pawl_error wf_schedule_gathering_end(struct decide *decide,
                                                   struct bytes namespace_name,
                                                   struct gathering *gathering);

#endif
