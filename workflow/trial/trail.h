/* Derives the path and the effects of a scenario's run from its history events. */
#ifndef PAWL_WORKFLOW_TRIAL_TRAIL_H
#define PAWL_WORKFLOW_TRIAL_TRAIL_H

#include "workflow/rows/state.h"
#include "workflow/trial/play.h"

struct trail {
    const struct definition *definition;
    struct played *played;
    struct arena *arena;
};

MUST_USE enum pawl_error names_add(struct arena *arena, struct bytes name, struct names *names);
MUST_USE enum pawl_error trail_note(const struct trail *trail, const struct journal_event *event);

/* Notes the tasks in an answer of `why`, and finds the first sentence. */
MUST_USE enum pawl_error trail_waits_note(struct arena *arena, struct bytes why,
                                          struct played *played, struct bytes *says_out);

#endif
