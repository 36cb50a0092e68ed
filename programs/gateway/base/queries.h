/* Queries to the statistics reader or pawl sso. Name resolution blocks, so each query runs on a
 * short-lived thread. Queries beyond the queue's limit of threads wait in order. */
#ifndef PAWL_GATEWAY_QUERIES_H
#define PAWL_GATEWAY_QUERIES_H

#include "programs/common/shell/channel.h"
#include "programs/gateway/base/loop.h"
#include "proto/base/list.h"

struct query;

/* `reply` is borrowed. The server's own errors arrive in `error` and `detail`, and a failure to get
 * a reply as PAWL_E_NOT_READY. */
typedef void (*query_answered)(void *user, enum pawl_error error, const char *detail,
                               struct bytes reply);

struct query_queue {
    /* Set by the caller. */
    struct loop *loop;
    const char *address; /* must outlive the gateway, as a running thread may */
    const struct channel_key *key;
    uint32_t timeout_ms; /* includes the wait for a thread */
    uint32_t threads_max;

    uint32_t thread_count, waiting_count;
    LIST_OF(struct query) waiting;
};

/* Calls `answered` from a later callback of the loop. Returns NULL if there is no memory or no
 * thread. The content is taken in either case. */
struct query *query_start(struct query_queue *queue, struct buffer *content_take,
                          query_answered answered, void *user);
/* Prevents the callback. Does nothing for NULL. */
void query_cancel(struct query *query);

#endif
