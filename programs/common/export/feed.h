/* Follows the event feed, and delivers each page at least once and in order. */
#ifndef PAWL_EXPORT_FEED_H
#define PAWL_EXPORT_FEED_H

#include <stdatomic.h>

#include "client/pawl.h"
#include "programs/common/export/feed_health.h"

enum { FEED_CURSOR_BYTES = 64 };

struct feed {
    struct pawl *pawl;              /* its namespace is followed; all namespaces if it has none */
    const char *types, *definition; /* as in struct pawl_events; may be NULL */
    char cursor[FEED_CURSOR_BYTES]; /* "": the oldest event; "now"; or `next` of a page */

    /* Processes a page of pawl_events, which may have no events, and stores `next` if the reader
     * is to resume from it. After an error, the feed pauses and reads from the same cursor again,
     * unless the error is one that feed_follow returns. */
    enum pawl_error (*page_take)(void *user, struct bytes page, const char *next,
                                 struct pawl_diag *diag);
    void *user;

    struct feed_health health; /* the caller initializes it */
    atomic_bool is_stopping;   /* any thread or signal handler may set it */
};

/* Returns PAWL_OK once is_stopping is set. Retries failures, except those that need an operator:
 * PAWL_E_UNAUTHENTICATED, PAWL_E_FORBIDDEN, PAWL_E_WRONG_CLUSTER, PAWL_E_CORRUPT, and
 * PAWL_E_INVALID for a bad cursor or type. */
MUST_USE enum pawl_error feed_follow(struct feed *feed, struct pawl_diag *diag);

/* For a page_take that retries by itself. Returns the pause that follows one of `last_ms`. */
uint32_t feed_backoff_ms(uint32_t last_ms);
/* Returns false, without waiting any longer, once is_stopping is set. */
bool feed_pause(const struct feed *feed, uint32_t ms);

#endif
