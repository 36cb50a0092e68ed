/* Answers the queries of gateways, each connection on a thread of its own. The same port serves
 * metrics and health checks over HTTP. */
#include <ctype.h>
#include <poll.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/common/shell/session.h"
#include "programs/stats/reader.h"
#include "runtime/clock.h"

enum { THREADS_MAX = 64, QUERY_MS = 5000, REPLY_MS = 30000, ACCEPT_RETRY_MS = 100 };

struct connection {
    struct reader *reader;
    int fd;
};

static enum pawl_error query_answer(struct reader *reader, struct bytes query,
                                    struct buffer *report, struct pawl_diag *diag)
{
    struct transaction transaction;
    /* The gateway has checked the caller's permission in its own cluster. */
    if (!bytes_equal(value_map_string(query, BYTES_LITERAL("cluster")),
                     stats_cluster_key(reader->cluster)))
        return diag_fail(diag, PAWL_E_WRONG_CLUSTER,
                         "the statistics reader follows another cluster than the gateway");
    pthread_mutex_lock(&reader->mutex);
    struct freshness freshness = reader->freshness; /* first, so that the rows are no older */
    pthread_mutex_unlock(&reader->mutex);
    freshness.now_ms = clock_wall_ms();
    enum pawl_error error = transaction_begin(&transaction, &reader->store, false);
    if (error == PAWL_OK)
        error = report_pack(&transaction.rows, query, &freshness, report, diag);
    return transaction_end(&transaction, error, diag);
}

static void exchange_run(struct reader *reader, int fd)
{
    uint8_t key[STATS_KEY_BYTES];
    struct stats_channel channel = {.fd = fd, .key = key};
    struct buffer query = {0}, reply = {0};
    struct pawl_diag diag = {0};
    pthread_mutex_lock(&reader->mutex);
    stats_key_refresh(reader->key_path, reader->key);
    memcpy(key, reader->key, sizeof key);
    pthread_mutex_unlock(&reader->mutex);
    if (stats_receive(&channel, STATS_QUERY_BYTES_MAX, QUERY_MS, &query) == PAWL_OK) {
        pack_map(&reply, 1);
        pack_text(&reply, "report");
        const enum pawl_error error = query_answer(reader, buffer_bytes(&query), &reply, &diag);
        if (error != PAWL_OK) {
            buffer_reset(&reply);
            pack_map(&reply, 2);
            pack_pair_unsigned(&reply, "error", error);
            pack_pair_string(&reply, "detail",
                             bytes_string(diag.text[0] ? diag.text : pawl_error_text(error)));
        }
        /* If this fails, the gateway reports it. */
        (void)stats_send(&channel, &reply, REPLY_MS);
    }
    buffer_done(&query);
    buffer_done(&reply);
}

static void connection_free(struct connection *connection)
{
    pthread_mutex_lock(&connection->reader->mutex);
    connection->reader->connection_count--;
    pthread_mutex_unlock(&connection->reader->mutex);
    if (connection->fd >= 0)
        close(connection->fd);
    free(connection);
}

static void *connection_serve(void *user)
{
    struct connection *connection = user;
    uint8_t first;
    /* A query starts with the high byte of its size, which is zero. */
    if (poll(&(struct pollfd){connection->fd, POLLIN, 0}, 1, QUERY_MS) == 1 &&
        recv(connection->fd, &first, 1, MSG_PEEK) == 1) {
        if (isupper(first)) {
            monitor_adopt(&connection->reader->monitor, connection->fd);
            connection->fd = -1;
        } else {
            exchange_run(connection->reader, connection->fd);
        }
    }
    connection_free(connection);
    return NULL;
}

static void connection_start(struct reader *reader, int fd)
{
    struct connection *connection = malloc(sizeof *connection);
    pthread_t thread;
    if (connection == NULL) {
        close(fd);
        return;
    }
    *connection = (struct connection){reader, fd};
    pthread_mutex_lock(&reader->mutex);
    const bool is_allowed = ++reader->connection_count <= THREADS_MAX;
    pthread_mutex_unlock(&reader->mutex);
    if (is_allowed && pthread_create(&thread, NULL, connection_serve, connection) == 0)
        pthread_detach(thread);
    else
        connection_free(connection);
}

static void *connections_accept(void *user)
{
    struct reader *reader = user;
    for (;;) {
        const int fd = accept4(reader->listener.fd, NULL, NULL, SOCK_CLOEXEC | SOCK_NONBLOCK);
        if (fd >= 0)
            connection_start(reader, fd);
        else
            pause_ms(ACCEPT_RETRY_MS);
    }
    return NULL;
}

static void metrics_write(void *user, struct buffer *out)
{
    struct feed_health *health = user;
    feed_health_write(&health, 1, out);
}

static bool is_ready(void *user, struct pawl_diag *problem_out)
{
    return feed_health_is_ready(user, problem_out);
}

enum pawl_error serve_start(struct reader *reader, const char *address, struct pawl_diag *diag)
{
    pthread_t thread;
    feed_health_init(&reader->health, "stats");
    reader->monitor = (struct monitor){
        .user = &reader->health, .metrics_write = metrics_write, .is_ready = is_ready};
    TRY(tcp_listen(address, &reader->listener, diag));
    TRY(monitor_open(&reader->monitor, NULL, diag));
    if (pthread_create(&thread, NULL, connections_accept, reader) != 0)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread");
    pthread_detach(thread);
    return PAWL_OK;
}
