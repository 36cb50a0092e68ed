/* Which event comes next to the tasks of a run that listen. */
#ifndef PAWL_WORKFLOW_RUN_COMING_H
#define PAWL_WORKFLOW_RUN_COMING_H

#include "workflow/run/eval/run.h"

/* A task that listens, in this decision. */
struct listener {
    struct token *token;
    struct task_frame *frame;
    struct listening listening;
    bool is_waiting; /* and not busy with an event */
    bool sets_aside; /* it is busy, and its run has room for what it will want */
    bool has_taken;  /* the event at hand */
};
struct listeners {
    struct listener *all;
    size_t count, capacity;
};

#define EVENT_NOWHERE ((struct event_number){UINT64_MAX, 0})

struct coming {
    struct event_number number; /* EVENT_NOWHERE: there is none */
    size_t place;               /* among the arrivals, from 1; 0: at a topic */
};

MUST_USE enum pawl_error wf_listeners_find(struct decide *decide, const struct run *run,
                                           struct listeners *listeners);
/* The first event behind `after` that some task has not looked at, and before `next`, an event that
 * has not come to its topics: else that one would be passed over. */
MUST_USE enum pawl_error wf_coming_find(struct decide *decide, const struct run *run,
                                        const struct listeners *listeners,
                                        struct event_number after, struct event_number next,
                                        struct coming *coming);
/* The same if some may be there. It ignores the listens that are paged out. */
MUST_USE enum pawl_error wf_coming_expect(struct decide *decide, const struct run *run);
/* The same for only one task, which has just started to wait. */
MUST_USE enum pawl_error wf_coming_expect_for(struct decide *decide, const struct run *run,
                                              const struct listening *listening);

#endif
