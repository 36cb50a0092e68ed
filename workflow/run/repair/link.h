/* The link between a child and the run that has started it. No row stores its state, which follows
 * from the headers of both runs. The state decides who may continue a failed child. */
#ifndef PAWL_WORKFLOW_RUN_REPAIR_LINK_H
#define PAWL_WORKFLOW_RUN_REPAIR_LINK_H

#include "workflow/rows/changes.h"
#include "workflow/rows/state.h"

/* Of the links between a run and its ancestors, the one that comes last in this list counts. */
enum link_state {
    LINK_NONE,             /* the run was not started as an awaited child */
    LINK_BETWEEN_ATTEMPTS, /* the parent has stopped at the child, and its retry would reach it */
    LINK_AWAITED,          /* the parent's step is running */
    LINK_COMPENSABLE,      /* the parent has given up the child, but would still compensate it */
    LINK_REPORTING,        /* the parent has yet to learn that the child has failed */
    LINK_RELEASED,         /* the parent has given up the child, and would not compensate it */
    LINK_ORPHANED, /* the parent was terminated, or is no child and has completed or was deleted */
    LINK_SEVERED,  /* the parent was deleted, and was itself a child */
    LINK_STATES,
};

/* What reopens a failed run. */
enum link_command {
    LINK_CANCEL,
    LINK_CONTINUE,          /* a retry, a skip, a move, or a settlement with a result */
    LINK_CONTINUE_IN_BATCH, /* the same where nobody would read a warning */
    LINK_COMMANDS,
};

enum link_verdict { LINK_ACCEPTS, LINK_WARNS, LINK_REJECTS };

/* Decodes the state that counts for the run. Reads the header of each ancestor. */
MUST_USE enum pawl_error wf_link_find(const struct changes *rows, const struct run_row *run,
                                      enum link_state *state_out);
enum link_verdict wf_link_verdict(enum link_state state, enum link_command command);
/* Returns whether no ancestor would use the result of further work. */
bool wf_link_is_given_up(enum link_state state);

#endif
