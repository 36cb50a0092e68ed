/* A cache of the state of open runs. A missing run is rebuilt from its history, so the exporter
 * stores nothing but its cursor, and may empty the cache at any time. */
#ifndef PAWL_TRACES_RUNS_H
#define PAWL_TRACES_RUNS_H

#include "client/pawl.h"
#include "programs/traces/spans.h"

struct runs {
    struct pawl *pawl;
    void *tree; /* of struct traced_run, for tsearch */
    size_t count;
};

/* Applies an event of the feed to its run. After an error, empty the cache. */
MUST_USE enum pawl_error runs_apply(struct runs *runs, struct id128 id,
                                    const struct history_event *event, struct span_output *output,
                                    struct pawl_diag *diag);
void runs_clear(struct runs *runs);

#endif
