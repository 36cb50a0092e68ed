/* Taken: which events each run has had. None has one twice, whatever becomes of the task that took
 * it; tasks side by side take one together. */
#ifndef TESTS_WORKFLOW_TAKEN_H
#define TESTS_WORKFLOW_TAKEN_H

#include "workflow/engine.h"

struct taken {
    struct taken_event {
        struct id128 run;
        struct bytes event; /* its id: all are of one source */
        uint64_t decision;
    } * events;
    size_t count, capacity;
    uint64_t decision; /* so far */
    struct arena arena;
};

void taken_done(struct taken *taken);
/* Note what a decision tells. False: a run takes an event again. */
bool taken_follow(struct taken *taken, const struct decision *decision);

#endif
