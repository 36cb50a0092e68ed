/* The state that the thread that follows the feed shares with the threads that answer queries. */
#ifndef PAWL_STATS_READER_H
#define PAWL_STATS_READER_H

#include <pthread.h>

#include "client/pawl.h"
#include "programs/common/export/feed_health.h"
#include "programs/common/monitor/channel_server.h"
#include "programs/stats/report.h"
#include "programs/stats/store.h"

struct reader {
    struct store store;
    struct pawl *pawl; /* without a namespace */
    uint64_t retention_ms;
    char cluster[PAWL_CONNECTION_BYTES]; /* a connection string without a secret */
    struct channel_server server;
    struct feed_health health;

    pthread_mutex_t mutex; /* protects `freshness` */
    struct freshness freshness;
};

/* Follows the feed, and returns only an error that needs an operator. */
MUST_USE enum pawl_error follow_feed(struct reader *reader, struct pawl_diag *diag);

/* Listens, and answers gateways and HTTP clients on other threads. */
MUST_USE enum pawl_error serve_start(struct reader *reader, const char *address,
                                     struct pawl_diag *diag);

#endif
