/* What the two drivers share. */
#ifndef PAWL_SQL_DRIVER_H
#define PAWL_SQL_DRIVER_H

#include <stdatomic.h>
#include <sys/socket.h>

#include "programs/sql/database/database.h"

extern const struct driver postgresql_driver, mariadb_driver;

/* Returns libpq's PGconn. */
struct pg_conn *postgresql_handle(const struct connection *connection);

/* Corrects a driver's failure for an interruption or a lost connection. Returns false. */
bool connection_explain(struct connection *connection, struct failure *failure);

/* Ends the current call, and makes the connection unusable. Any thread may call this. */
static inline void connection_interrupt(struct connection *connection, enum failure_kind reason)
{
    int none = 0;
    if (!atomic_compare_exchange_strong(&connection->interruption, &none, (int)reason))
        return;
    /* Without a reset, a server that is blocked sending rows keeps its locks for a minute. */
    const struct linger reset = {.l_onoff = 1};
    (void)setsockopt(connection->fd, SOL_SOCKET, SO_LINGER, &reset, sizeof reset);
    shutdown(connection->fd, SHUT_RDWR);
}

static inline uint32_t connection_idle_ms(const struct connection *connection)
{
    return connection->timeout_ms < IDLE_TRANSACTION_MS ? connection->timeout_ms
                                                        : IDLE_TRANSACTION_MS;
}

#endif
