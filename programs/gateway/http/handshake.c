#include "programs/gateway/http/handshake.h"

#include <gnutls/gnutls.h>
#include <microhttpd.h>

#include "programs/gateway/http/connection.h"

void handshake_end(struct connection *connection)
{
    if (connection->is_in_handshake)
        LIST_REMOVE(&connection->gateway->handshakes, connection, link);
    connection->is_in_handshake = false;
}

void handshake_continue(struct connection *connection)
{
    struct gateway *gateway = connection->gateway;
    handshake_end(connection);
    connection->is_in_handshake = true;
    LIST_PREPEND(&gateway->handshakes, connection, link);
    connection_resume(connection);
    if (loop_watch(&gateway->loop, &connection->hang_up, EPOLLRDHUP) != PAWL_OK)
        connection_drop(connection);
}

/* Returns the event that the handshake waits for, or 0 if it is complete. */
static uint32_t awaited_event(struct connection *connection)
{
    gnutls_session_t session =
        MHD_get_connection_info(connection->handle, MHD_CONNECTION_INFO_GNUTLS_SESSION)
            ->tls_session;
    char *description = gnutls_session_get_desc(session); /* NULL until then */
    if (description == NULL)
        return gnutls_record_get_direction(session) == 0 ? EPOLLIN : EPOLLOUT;
    gnutls_free(description);
    return 0;
}

void handshakes_suspend(struct gateway *gateway)
{
    for (struct connection *at; (at = gateway->handshakes.first) != NULL;) {
        const uint32_t event = at->is_dead ? 0 : awaited_event(at);
        if (event != 0 && at->is_suspended)
            return;
        handshake_end(at);
        if (event == 0)
            continue;
        at->is_in_handshake = true;
        LIST_APPEND(&gateway->handshakes, at, link);
        if (loop_watch(&gateway->loop, &at->hang_up, EPOLLRDHUP | event) == PAWL_OK)
            connection_suspend(at);
        else
            connection_drop(at);
    }
}
