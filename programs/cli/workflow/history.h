/* The history of a run, page by page in the order in which it happened. */
#ifndef PAWL_CLI_HISTORY_H
#define PAWL_CLI_HISTORY_H

#include "programs/common/shell/session.h"

enum { HISTORY_PLACE_BYTES = 64 };

struct history_pages {
    struct pawl_target run; /* whose; `after`: from where on */
    void (*tell)(struct history_pages *pages, const struct pawl_answer *page);
    void *user;
    bool is_truncated;
    bool has_begun;                 /* a page was told */
    char told[HISTORY_PLACE_BYTES]; /* `next` of the last one */
    char run_id[37];                /* a newer run of the workflow may begin */
    struct pawl_answer *newest;     /* the last page, kept, since the run may go on meanwhile */
    struct buffer places;           /* `before` of every other page, of HISTORY_PLACE_BYTES each */
};

/* Tell all pages that there are now. After a failure it may be called again, from `told` on. */
MUST_USE enum pawl_error history_tell(struct session *session, struct history_pages *pages);
void history_done(struct history_pages *pages);
/* The events of a page, an array. */
struct bytes history_events(const struct pawl_answer *page);

#endif
