/* Derives the path and the effects of a scenario's run from its history events. */
#ifndef PAWL_WORKFLOW_TRIAL_TRAIL_H
#define PAWL_WORKFLOW_TRIAL_TRAIL_H

#include "workflow/rows/find.h"
#include "workflow/rows/state.h"
#include "workflow/trial/play.h"

struct trail {
    const struct definition *definition;
    struct played *played;
    struct arena *arena;
};

MUST_USE enum pawl_error names_add(struct arena *arena, struct bytes name, struct names *names);
MUST_USE enum pawl_error trail_note(const struct trail *trail, const struct journal_event *event);
MUST_USE enum pawl_error trail_warnings_note(const struct trail *trail,
                                             const struct journal_event *event);

/* Keeps each `listen` unfinished that waits for more events. The history does not record that. */
MUST_USE enum pawl_error trail_listens_note(const struct trail *trail, const struct changes *rows,
                                            struct id128 run);

/* Notes the tasks in an answer of `why`, and finds the first sentence. */
MUST_USE enum pawl_error trail_waits_note(struct arena *arena, struct bytes why,
                                          struct played *played, struct bytes *says_out);

#endif
