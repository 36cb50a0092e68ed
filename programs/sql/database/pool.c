#include "programs/sql/database/pool.h"

#include <errno.h>
#include <poll.h>
#include <unistd.h>

#include "programs/sql/database/driver.h"
#include "programs/sql/database/url.h"
#include "runtime/bounded.h"
#include "runtime/clock.h"
#include "runtime/file.h"
#include "runtime/zones.h"
#include "workflow/time/duration.h"
#include "workflow/time/zone.h"

enum {
    CONNECTIONS_DEFAULT = 10,
    CONNECTIONS_LIMIT = 1000,
    TIMEOUT_MS_DEFAULT = 5 * 60 * 1000,
    TIMEOUT_MS_MIN = 1000,
    TIMEOUT_MS_MAX = 24 * 3600 * 1000,
    TICK_MS = 100,
};

/* ---- settings ---- */

static enum pawl_error url_read(const struct document *document, struct bytes node,
                                struct pool *pool)
{
    const char *url = "";
    struct database_url address;
    if (value_kind_of(node) == VALUE_MAP) {
        TRY(secret_source_parse(document, node, "'url'", &pool->source, &url));
        pool->first_url = url;
    } else {
        TRY(document_text(document, node, "url", &url));
        pool->url = url;
    }
    const char *problem = database_url_parse(url, document->arena, &address);
    if (problem != NULL)
        return document_fail(document, node, "%s", problem);
    if (pool->url != NULL && address.password != NULL)
        return document_fail(document, node,
                             "a 'url' with a password must be { file: PATH } or { env: NAME }");
    pool->dialect = address.dialect;
    return PAWL_OK;
}

/* An offset is not accepted, because PostgreSQL reverses its sign. */
static enum pawl_error zone_read(const struct document *document, struct bytes node,
                                 struct pool *pool)
{
    const char *name = "UTC";
    pool->is_zone_chosen = node.size > 0;
    if (pool->is_zone_chosen)
        TRY(document_text(document, node, "timeZone", &name));
    pool->zone = strcmp(name, "UTC") == 0 ? NULL : strcmp(name, "database") == 0 ? "" : name;
    if (pool->zone == name && zone_named(zones_installed(), bytes_string(name)) == NULL)
        return document_fail(document, node,
                             "'timeZone' must be UTC, database, or a name such as Europe/Berlin");
    return PAWL_OK;
}

enum pawl_error pool_read(const struct document *document, const struct resource *resource,
                          struct pool *pool_out)
{
    const struct bytes node = resource->settings;
    const struct bytes connections = value_member(node, "connections");
    const struct bytes timeout = value_member(node, "timeout");
    int64_t count = CONNECTIONS_DEFAULT, us = TIMEOUT_MS_DEFAULT * INT64_C(1000);
    struct bytes text;
    *pool_out = (struct pool){.name = resource->type};
    TRY(document_keys(document, node, resource->type,
                      NAMES("url", "connections", "timeout", "timeZone", "outbox")));
    TRY(document_require(document, node, resource->type, "url"));
    if (connections.size > 0 &&
        (!value_integer(connections, &count) || count < 1 || count > CONNECTIONS_LIMIT))
        return document_fail(document, connections, "'connections' must be a number from 1 to %d",
                             CONNECTIONS_LIMIT);
    if (timeout.size > 0 && (!value_string(timeout, &text) || duration_parse(text, &us) != NULL ||
                             us / 1000 < TIMEOUT_MS_MIN || us / 1000 > TIMEOUT_MS_MAX))
        return document_fail(document, timeout,
                             "'timeout' must be a duration from 1s to 24h, such as 30s");
    pool_out->connections_max = (uint32_t)count;
    pool_out->timeout_ms = (uint32_t)(us / 1000);
    TRY(zone_read(document, value_member(node, "timeZone"), pool_out));
    return url_read(document, value_member(node, "url"), pool_out);
}

/* ---- the watchdog ---- */

/* Returns FAILURE_CANCELLED, FAILURE_TIMEOUT or 0. */
static enum failure_kind watch_verdict(const struct watch *watch)
{
    if (watch->is_cancelled != NULL && watch->is_cancelled(watch->user))
        return FAILURE_CANCELLED;
    return clock_monotonic_ms() >= watch->deadline_ms ? FAILURE_TIMEOUT : 0;
}

static void tick_wait(struct pool *pool, pthread_cond_t *condition)
{
    const struct timespec until = clock_timespec(clock_monotonic_ms() + TICK_MS);
    (void)pthread_cond_clockwait(condition, &pool->mutex, CLOCK_MONOTONIC, &until);
}

static void *watchdog_run(void *self)
{
    struct pool *pool = self;
    pthread_mutex_lock(&pool->mutex);
    for (; pool->is_open; tick_wait(pool, &pool->closing))
        for (struct connection *at = pool->lent; at != NULL; at = at->next) {
            const enum failure_kind verdict = watch_verdict(at->watch);
            if (verdict != 0)
                connection_interrupt(at, verdict);
        }
    pthread_mutex_unlock(&pool->mutex);
    return NULL;
}

enum pawl_error pool_open(struct pool *pool)
{
    pthread_mutex_init(&pool->mutex, NULL);
    pthread_cond_init(&pool->returned, NULL);
    pthread_cond_init(&pool->closing, NULL);
    pool->is_open = true;
    if (pthread_create(&pool->watchdog, NULL, watchdog_run, pool) == 0)
        return PAWL_OK;
    pool->is_open = false;
    return PAWL_E_NO_MEMORY;
}

static void discard(struct pool *pool, struct connection *connection)
{
    connection_close(connection);
    pool->connections--;
}

void pool_close(struct pool *pool)
{
    if (!pool->is_open)
        return;
    pthread_mutex_lock(&pool->mutex);
    pool->is_open = false;
    pthread_cond_signal(&pool->closing);
    pthread_mutex_unlock(&pool->mutex);
    pthread_join(pool->watchdog, NULL);
    while (pool->idle != NULL) {
        struct connection *connection = pool->idle;
        pool->idle = connection->next;
        discard(pool, connection);
    }
}

/* ---- loans ---- */

static bool is_denied(const char *path)
{
    if (path == NULL || !path_responds(path, MOUNT_PATIENCE_MS))
        return false;

    const int fd = file_open_regular(path, &(uint64_t){0}, NULL);
    if (fd < 0)
        return errno == EACCES;
    close(fd);
    return false;
}

/* A sandbox cannot read a replaced file, whose URL is for the successor of this process. The steps
 * of this one then finish with its own URL, but never with one that it has seen replaced. */
static enum pawl_error url_reread(struct pool *pool, struct arena *arena, const char **url_out,
                                  struct pawl_diag *diag)
{
    const enum pawl_error error = secret_source_read(&pool->source, arena, url_out, diag);
    const char *first = pool->first_url;
    if (error == PAWL_OK && first != NULL && strcmp(*url_out, first) != 0)
        pool->first_url = NULL;
    if (error == PAWL_OK || first == NULL || !is_denied(pool->source.path))
        return error;

    *url_out = first;
    return PAWL_OK;
}

static struct connection *connect_new(struct pool *pool, struct failure *failure)
{
    struct arena arena = {0};
    struct pawl_diag diag = {0};
    struct database_url address;
    struct connection *connection = NULL;
    const char *url = pool->url;
    const char *problem = url == NULL && url_reread(pool, &arena, &url, &diag) != PAWL_OK
                              ? diag.text
                              : database_url_parse(url, &arena, &address);
    if (problem == NULL && address.dialect != pool->dialect)
        problem = "the URL now names another kind of database; restart the connector";
    if (problem != NULL) /* the file may be in the middle of a rotation */
        (void)failure_set(failure, FAILURE_CONNECTION, "cannot connect: %s", problem);
    else if ((connection = connection_open(&address, pool->timeout_ms, failure)) != NULL)
        connection->zone = pool->zone;
    if (connection != NULL || !failure_is_transient(failure))
        pool->is_locked_out = connection == NULL;
    arena_done(&arena);
    return connection;
}

bool pool_try_login(struct pool *pool, struct failure *failure)
{
    struct connection *connection = connect_new(pool, failure);
    if (connection == NULL)
        return false;
    connection_close(connection);
    return true;
}

/* A server sends nothing on an idle connection, except when it closes it. */
static struct connection *idle_take(struct pool *pool)
{
    for (;;) {
        pthread_mutex_lock(&pool->mutex);
        struct connection *connection = pool->idle;
        pool->idle = connection != NULL ? connection->next : NULL;
        pthread_mutex_unlock(&pool->mutex);
        if (connection == NULL ||
            poll(&(struct pollfd){.fd = connection->fd, .events = POLLIN}, 1, 0) == 0)
            return connection;
        discard(pool, connection);
    }
}

static bool loan_begin(struct pool *pool, const struct watch *watch, struct failure *failure)
{
    enum failure_kind verdict;
    pthread_mutex_lock(&pool->mutex);
    while ((verdict = watch_verdict(watch)) == 0 && !watch->is_extra &&
           pool->loans >= pool->connections_max)
        tick_wait(pool, &pool->returned);
    pool->loans += verdict == 0 && !watch->is_extra;
    pthread_mutex_unlock(&pool->mutex);
    return verdict == 0 ||
           failure_set(failure, verdict, "all %u connections were busy", pool->connections_max);
}

/* The caller holds the mutex. */
static void loan_end(struct pool *pool, const struct watch *watch)
{
    pool->loans -= !watch->is_extra;
    pthread_cond_signal(&pool->returned);
}

struct connection *pool_borrow(struct pool *pool, const struct watch *watch,
                               struct failure *failure)
{
    if (!loan_begin(pool, watch, failure))
        return NULL;
    struct connection *connection = idle_take(pool);
    if (connection == NULL) {
        connection = connect_new(pool, failure);
        pool->connections += connection != NULL;
    }
    pthread_mutex_lock(&pool->mutex);
    if (connection != NULL) {
        connection->watch = watch;
        connection->next = pool->lent;
        pool->lent = connection;
    } else {
        loan_end(pool, watch);
    }
    pthread_mutex_unlock(&pool->mutex);
    return connection;
}

void pool_return(struct pool *pool, struct connection *connection)
{
    struct failure ignored;
    const bool is_clean = connection_rollback(connection, &ignored);
    pthread_mutex_lock(&pool->mutex);
    struct connection **at = &pool->lent;
    while (*at != connection)
        at = &(*at)->next;
    *at = connection->next;
    const bool is_kept = is_clean && connection->interruption == 0;
    if (is_kept) {
        connection->next = pool->idle;
        pool->idle = connection;
    }
    loan_end(pool, connection->watch);
    pthread_mutex_unlock(&pool->mutex);
    if (!is_kept)
        discard(pool, connection);
}
