/* Answers the queries of gateways (shell/channel.h), each connection on a thread of its own. The
 * same port serves metrics and health checks over HTTP. */
#ifndef PAWL_MONITOR_CHANNEL_SERVER_H
#define PAWL_MONITOR_CHANNEL_SERVER_H

#include <pthread.h>

#include "programs/common/monitor/monitor.h"
#include "programs/common/shell/channel.h"

struct channel_server {
    /* Set by the caller. */
    struct monitor monitor; /* its `user` and its functions */
    const char *cluster;    /* a result of pawl_connection_public */
    struct channel_key key; /* has been read */
    void *user;
    /* Appends the reply. An error is sent instead, with its detail. */
    enum pawl_error (*answer)(void *user, struct bytes query, struct buffer *reply,
                              struct pawl_diag *diag);

    struct tcp_listener listener;
    pthread_t thread;
    pthread_mutex_t mutex; /* protects `key` and the following members */
    pthread_cond_t idle;
    uint32_t connection_count;
    bool is_closing;
};

/* Starts to serve. The server must not move until it is closed. Fails as tcp_listen does. */
MUST_USE enum pawl_error channel_server_open(struct channel_server *server, const char *address,
                                             struct pawl_diag *diag);
/* Stops listening, and waits for the queries in progress. */
void channel_server_close(struct channel_server *server);

#endif
