#include "programs/common/monitor/channel_server.h"

#include <ctype.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/common/shell/session.h"

enum { THREADS_MAX = 256, QUERY_MS = 5000, REPLY_MS = 30000, ACCEPT_RETRY_MS = 100 };

struct connection {
    struct channel_server *server;
    int fd;
};

static enum pawl_error query_answer(struct channel_server *server, struct bytes query,
                                    struct buffer *reply, struct pawl_diag *diag)
{
    if (!bytes_equal(value_map_string(query, BYTES_LITERAL("cluster")),
                     channel_cluster_key(server->cluster)))
        return diag_fail(diag, PAWL_E_WRONG_CLUSTER, "%s follows another cluster than the gateway",
                         server->key.service->name);
    return server->answer(server->user, query, reply, diag);
}

static void exchange_run(struct channel_server *server, int fd)
{
    struct buffer query = {0}, reply = {0};
    struct pawl_diag diag = {0};
    pthread_mutex_lock(&server->mutex);
    channel_key_refresh(&server->key);
    const struct channel_key key = server->key;
    pthread_mutex_unlock(&server->mutex);
    struct channel channel = {.fd = fd, .key = key.bytes};
    if (channel_receive(&channel, CHANNEL_QUERY_BYTES_MAX, QUERY_MS, &query) == PAWL_OK) {
        const enum pawl_error error = query_answer(server, buffer_bytes(&query), &reply, &diag);
        if (error != PAWL_OK) {
            buffer_reset(&reply);
            pack_map(&reply, 2);
            pack_pair_unsigned(&reply, "error", error);
            pack_pair_string(&reply, "detail",
                             bytes_string(diag.text[0] ? diag.text : pawl_error_text(error)));
        }
        /* If this fails, the gateway reports it. */
        (void)channel_send(&channel, &reply, REPLY_MS);
    }
    buffer_done(&query);
    buffer_done(&reply);
}

static void connection_free(struct connection *connection)
{
    struct channel_server *server = connection->server;
    if (connection->fd >= 0)
        close(connection->fd);
    free(connection);
    pthread_mutex_lock(&server->mutex);
    if (--server->connection_count == 0)
        pthread_cond_signal(&server->idle);
    pthread_mutex_unlock(&server->mutex);
}

static void *connection_serve(void *user)
{
    struct connection *connection = user;
    uint8_t first;
    /* A query starts with the high byte of its size, which is zero. */
    if (poll(&(struct pollfd){connection->fd, POLLIN, 0}, 1, QUERY_MS) == 1 &&
        recv(connection->fd, &first, 1, MSG_PEEK) == 1) {
        if (isupper(first)) {
            monitor_adopt(&connection->server->monitor, connection->fd);
            connection->fd = -1;
        } else {
            exchange_run(connection->server, connection->fd);
        }
    }
    connection_free(connection);
    return NULL;
}

static void connection_start(struct channel_server *server, int fd)
{
    struct connection *connection = malloc(sizeof *connection);
    pthread_t thread;
    if (connection == NULL) {
        close(fd);
        return;
    }
    *connection = (struct connection){server, fd};
    pthread_mutex_lock(&server->mutex);
    const bool is_allowed = ++server->connection_count <= THREADS_MAX;
    pthread_mutex_unlock(&server->mutex);
    if (is_allowed && pthread_create(&thread, NULL, connection_serve, connection) == 0)
        pthread_detach(thread);
    else
        connection_free(connection);
}

static bool is_closing(struct channel_server *server)
{
    pthread_mutex_lock(&server->mutex);
    const bool result = server->is_closing;
    pthread_mutex_unlock(&server->mutex);
    return result;
}

static void *connections_accept(void *user)
{
    struct channel_server *server = user;
    for (;;) {
        const int fd = accept4(server->listener.fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
        if (fd >= 0)
            connection_start(server, fd);
        else if (is_closing(server))
            return NULL;
        else
            pause_ms(ACCEPT_RETRY_MS);
    }
}

enum pawl_error channel_server_open(struct channel_server *server, const char *address,
                                    struct pawl_diag *diag)
{
    pthread_mutex_init(&server->mutex, NULL);
    pthread_cond_init(&server->idle, NULL);
    TRY(tcp_listen(address, &server->listener, diag));
    enum pawl_error error = monitor_open(&server->monitor, NULL, diag);
    if (error == PAWL_OK && pthread_create(&server->thread, NULL, connections_accept, server) != 0)
        error = diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread");
    if (error != PAWL_OK) {
        monitor_close(&server->monitor);
        close(server->listener.fd);
    }
    return error;
}

void channel_server_close(struct channel_server *server)
{
    pthread_mutex_lock(&server->mutex);
    server->is_closing = true;
    pthread_mutex_unlock(&server->mutex);
    (void)shutdown(server->listener.fd, SHUT_RDWR); /* ends the accept */
    pthread_join(server->thread, NULL);
    close(server->listener.fd);
    pthread_mutex_lock(&server->mutex);
    while (server->connection_count > 0)
        pthread_cond_wait(&server->idle, &server->mutex);
    pthread_mutex_unlock(&server->mutex);
    monitor_close(&server->monitor);
}
