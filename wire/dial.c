#include "wire/dial.h"

#include <arpa/inet.h>
#include <nng/nng.h>
#include <stdio.h>
#include <stdlib.h>

#include "proto/base/limits.h"
#include "proto/messages/address.h"
#include "wire/barrier.h"
#include "wire/deadline.h"
#include "wire/now.h"

enum { ADDRESS_MS_MIN = 250 };

/* The addresses of a name that are left to try. */
struct route {
    struct host_addresses addresses;
    size_t next;
    char port[8];
    uint64_t deadline_ms;
};

/* One stage: a lookup, or an attempt to connect to one address. */
struct dial {
    struct reap_item reap_item;
    struct connection *connection;
    nng_stream_dialer *dialer; /* NULL: a lookup */
    nng_stream *unconfirmed;   /* owned; see confirm_start */
    nng_aio *aio;
    struct reaper_timer timer;
    uint32_t timeout_ms;
    struct resolver_request lookup;
    struct route route;
};

const char *url_of(struct bytes address, char *url_out, size_t url_size)
{
    const bool is_path = address_is_path(address);
    if (address.size == 0 || memchr(address.data, '\0', address.size) != NULL ||
        (!is_path && memchr(address.data, ':', address.size) == NULL))
        return "invalid address; expected host:port";
    if (is_path && address.size > SOCKET_PATH_BYTES_MAX)
        return "the socket path is longer than 107 bytes";
    const int written = snprintf(url_out, url_size, "%s://%.*s", is_path ? "ipc" : "tcp",
                                 (int)address.size, (const char *)address.data);
    return written > 0 && (size_t)written < url_size ? NULL : "the address is too long";
}

/* On the reaper's thread. The aio refers to the dialer, so it is freed first. */
static void dial_bury(struct reap_item *item)
{
    struct dial *dial = (struct dial *)item;
    const int result = nng_aio_result(dial->aio);
    const bool was_abandoned = result == NNG_ETIMEDOUT || result == NNG_ECANCELED;
    if (dial->dialer != NULL)
        nng_stream_dialer_close(dial->dialer);
    nng_aio_stop(dial->aio);
    nng_aio_free(dial->aio);
    if (dial->unconfirmed != NULL)
        nng_stream_free(dial->unconfirmed);
    /* If the barrier fails, leaking the closed dialer is safer than freeing it. */
    if (dial->dialer != NULL && (!was_abandoned || barrier_pass()))
        nng_stream_dialer_free(dial->dialer);
    free(dial);
}

/* An address that looks like one and is none to nng has a name that nobody knows. */
static const char *reason_of(int result)
{
    return result == NNG_EADDRINVAL ? "unknown host name" : nng_strerror(result);
}

static void dial_done(void *self);

/* Returns NULL if out of memory. */
static struct dial *dial_new(struct connection *connection, const struct route *route)
{
    struct dial *dial = calloc(1, sizeof *dial);
    if (dial == NULL || nng_aio_alloc(&dial->aio, dial_done, dial) != 0) {
        free(dial);
        return NULL;
    }
    dial->reap_item.reap = dial_bury;
    dial->connection = connection;
    dial->route = *route;
    return dial;
}

/* Runs under the connection's mutex, so dial_done cannot stop the timer before it has started. */
static void dial_timer_start(struct dial *dial, uint32_t timeout_ms)
{
    dial->timeout_ms = timeout_ms;
    reaper_timer_start(&dial->connection->wire->reaper, &dial->timer, dial->aio, timeout_ms);
}

/* The three functions below run under the connection's mutex. They return NULL if a stage was
 * started, or else the reason as static text. */

static const char *connect_start(struct connection *connection, struct bytes address,
                                 uint64_t timeout_ms, const struct route *route)
{
    char url[NAME_BYTES_MAX + 16];
    const char *fault = url_of(address, url, sizeof url);
    if (fault != NULL)
        return fault;
    nng_stream_dialer *dialer;
    const int result = nng_stream_dialer_alloc(&dialer, url);
    if (result != 0)
        return nng_strerror(result);
    struct dial *dial = dial_new(connection, route);
    if (dial == NULL) {
        nng_stream_dialer_free(dialer);
        return "out of memory";
    }
    dial->dialer = dialer;
    nng_stream_dialer_set_bool(dialer, NNG_OPT_TCP_NODELAY, true);
    nng_stream_dialer_set_bool(dialer, NNG_OPT_TCP_KEEPALIVE, true);
    reaper_expect(&connection->wire->reaper);
    connection->dial = dial->aio;
    nng_stream_dialer_dial(dialer, dial->aio);
    dial_timer_start(dial, (uint32_t)timeout_ms);
    return NULL;
}

/* `failure` is why the previous stage failed; it is returned if no address is left. */
static const char *connect_next(struct connection *connection, struct route *route,
                                const char *failure)
{
    while (failure != NULL && route->next < route->addresses.count) {
        char address[NUMERIC_HOST_BYTES + sizeof route->port];
        const uint64_t now_ms = deadline_now_ms();
        const uint64_t left_ms = route->deadline_ms > now_ms ? route->deadline_ms - now_ms : 0;
        const uint64_t share_ms = left_ms / (route->addresses.count - route->next);
        snprintf(address, sizeof address, "%s:%s", route->addresses.at[route->next++], route->port);
        failure = connect_start(connection, bytes_string(address),
                                share_ms > ADDRESS_MS_MIN ? share_ms : ADDRESS_MS_MIN, route);
    }
    return failure;
}

static const char *lookup_start(struct connection *connection, const char *host,
                                uint32_t timeout_ms, const struct route *route)
{
    struct dial *dial = dial_new(connection, route);
    if (dial == NULL)
        return "out of memory";
    snprintf(dial->lookup.host, sizeof dial->lookup.host, "%s", host);
    dial->lookup.aio = dial->aio;
    if (!resolver_start(connection->wire->resolver, &dial->lookup)) {
        dial_bury(&dial->reap_item); /* its aio was never used */
        return "cannot start a thread to resolve the host name";
    }
    reaper_expect(&connection->wire->reaper);
    connection->dial = dial->aio;
    dial_timer_start(dial, timeout_ms);
    return NULL;
}

/* stream is NULL if the stage was a lookup or has failed. */
static void dial_ended(struct dial *dial, nng_stream *stream, const char *failure)
{
    struct connection *connection = dial->connection;
    connection->dial = NULL;
    if (connection->is_down) {
        connection->stream = stream;
        if (stream != NULL)
            nng_stream_close(stream);
        connection_reap(connection);
    } else if (stream != NULL) {
        connection_start(connection, stream, NOTICE_DIALLED);
    } else if ((failure = connect_next(connection, &dial->route, failure)) != NULL) {
        connection_down(connection, failure);
    }
}

/* nng 1.5 polls a socket before it connects it, and can take the resulting hangup event for the
 * completion of the connect. An empty send waits for the real outcome, so start one on the same aio
 * if the stream has no peer. Returns true if it was started. */
static bool confirm_start(struct dial *dial)
{
    nng_sockaddr peer;
    if (dial->dialer == NULL || dial->unconfirmed != NULL || dial->connection->is_down ||
        nng_aio_result(dial->aio) != 0)
        return false;
    nng_stream *stream = nng_aio_get_output(dial->aio, 0);
    if (nng_stream_get_addr(stream, NNG_OPT_REMADDR, &peer) == 0)
        return false;
    dial->unconfirmed = stream;
    nng_stream_send(stream, dial->aio);
    dial_timer_start(dial, dial->timeout_ms);
    return true;
}

static void confirm_ended(struct dial *dial, int result)
{
    nng_stream *stream = result == 0 ? dial->unconfirmed : NULL;
    if (stream != NULL)
        dial->unconfirmed = NULL;
    dial_ended(dial, stream, result_text(result));
}

static void dial_done(void *self)
{
    struct dial *dial = self;
    struct connection *connection = dial->connection;
    struct wire *wire = connection->wire;
    const int result = nng_aio_result(dial->aio);
    pthread_mutex_lock(&connection->mutex);
    reaper_timer_stop(&wire->reaper, &dial->timer);
    if (confirm_start(dial)) {
        pthread_mutex_unlock(&connection->mutex);
        return;
    }
    if (dial->unconfirmed != NULL) {
        confirm_ended(dial, result);
    } else if (dial->dialer == NULL) {
        resolver_finish(wire->resolver, &dial->lookup);
        dial->route.addresses = dial->lookup.result;
        dial_ended(dial, NULL, dial->lookup.result.failure);
    } else {
        dial_ended(dial, result == 0 ? nng_aio_get_output(dial->aio, 0) : NULL, reason_of(result));
    }
    pthread_mutex_unlock(&connection->mutex);
    reaper_take(&wire->reaper, &dial->reap_item);
}

/* Splits "name:port". Returns false for anything else, including numeric hosts. */
static bool name_split(struct bytes address, char host_out[NAME_BYTES_MAX + 1], struct route *route)
{
    struct in_addr numeric;
    if (!address_is_sound(address) || address.data[0] == '[')
        return false;
    snprintf(host_out, NAME_BYTES_MAX + 1, "%.*s", (int)address.size, (const char *)address.data);
    char *colon = strrchr(host_out, ':');
    *colon = '\0';
    snprintf(route->port, sizeof route->port, "%.5s", colon + 1);
    return inet_pton(AF_INET, host_out, &numeric) != 1;
}

void dial_begin(struct connection *connection, struct bytes address, uint32_t timeout_ms)
{
    char host[NAME_BYTES_MAX + 1];
    timeout_ms = timeout_ms < 1 ? 1 : timeout_ms;
    struct route route = {.deadline_ms = deadline_now_ms() + timeout_ms};
    pthread_mutex_lock(&connection->mutex);
    const char *failure = name_split(address, host, &route)
                              ? lookup_start(connection, host, timeout_ms, &route)
                              : connect_start(connection, address, timeout_ms, &route);
    if (failure != NULL)
        connection_down(connection, failure);
    pthread_mutex_unlock(&connection->mutex);
}
