/* Answers: which one a call gets, and what it says. */
#ifndef PAWL_WORKFLOW_TRIAL_ANSWER_H
#define PAWL_WORKFLOW_TRIAL_ANSWER_H

#include "workflow/trial/scenario.h"

/* A call as a scenario sees it. */
struct asked {
    struct bytes task; /* pointer, if it is one of the definition */
    bool is_undo;
    struct bytes type, arguments;
    const struct definition *definition;
};

/* How often each answer of a scenario was given, by its place in the arena. */
struct given {
    const struct answer **answer;
    size_t count, capacity;
};

/* The first answer that is for the call and not spent: those of the scenario before those of the
 * file, and of each first those of the task, then those of the type. It counts as given. NULL:
 * there is none, or no memory. */
const struct answer *answer_find(const struct scenarios *scenarios, const struct scenario *scenario,
                                 const struct asked *asked, struct given *given,
                                 struct arena *arena);
/* Sets the failure with which a connector would reject the step before it sends anything, or NULL.
 * A scenario has no resources, so only the standard headers count as idempotency keys. */
MUST_USE enum pawl_error answer_rejection(const struct msg_handout *handout, struct arena *arena,
                                          const struct answer **answer_out);
/* What it returns to arguments, in the arena. An error of an expression is in diag. */
MUST_USE enum pawl_error answer_output(const struct answer *answer, struct bytes arguments,
                                       const struct zones *zones, struct arena *arena,
                                       struct bytes *output_out, struct pawl_diag *diag);

#endif
