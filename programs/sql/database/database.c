#include "programs/sql/database/database.h"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#include "programs/sql/database/driver.h"

struct connection *connection_open(const struct database_url *address, uint32_t timeout_ms,
                                   struct failure *failure)
{
    const struct driver *driver =
        address->dialect == DIALECT_POSTGRESQL ? &postgresql_driver : &mariadb_driver;
    struct connection *connection = driver->open(address, failure);
    if (connection == NULL) {
        (void)failure_prefix(failure, "cannot connect");
        return NULL;
    }
    connection->driver = driver;
    connection->timeout_ms = timeout_ms;
    /* The library closes its descriptor after an error, and another thread may reuse the number. */
    connection->fd = fcntl(connection->fd, F_DUPFD_CLOEXEC, 0);
    if (connection->fd >= 0)
        return connection;
    driver->close(connection);
    (void)failure_set(failure, FAILURE_BUSY, "the connector has no file descriptor left");
    return NULL;
}

void connection_close(struct connection *connection)
{
    close(connection->fd);
    arena_done(&connection->arena);
    connection->driver->close(connection);
}

bool connection_explain(struct connection *connection, struct failure *failure)
{
    const int interruption = connection->interruption;
    if (interruption == FAILURE_TIMEOUT)
        (void)failure_set_state(failure, "57014", "the transaction exceeded its timeout of %u ms",
                                connection->timeout_ms);
    else if (interruption == FAILURE_CANCELLED)
        (void)failure_set(failure, FAILURE_CANCELLED, "the step was cancelled");
    else if (interruption == 0 && connection->is_broken)
        failure->kind = FAILURE_CONNECTION;
    connection->is_broken |= interruption != 0 || failure->kind == FAILURE_CONNECTION;
    return false;
}

bool connection_run(struct connection *connection, struct batch *batch, struct failure *failure)
{
    connection->is_in_transaction |= batch->begins;
    const bool has_succeeded = connection->driver->run(connection, batch, failure);
    arena_reset(&connection->arena);
    if (has_succeeded) {
        connection->is_in_transaction &= !batch->commits;
        return true;
    }
    /* After a failover, this server may be a replica, and the name may lead to another one. */
    if (strcmp(failure->sqlstate, "25006") == 0 && !batch->is_read_only)
        failure->kind = FAILURE_CONNECTION;
    return connection_explain(connection, failure);
}

bool connection_allow_idling(struct connection *connection, bool is_allowed,
                             struct failure *failure)
{
    /* The watchdog must be first. A connection that the server ends would restart the step. */
    enum { WATCHDOG_FIRST_MS = 5000 };
    const uint32_t idle_ms =
        is_allowed ? connection->timeout_ms + WATCHDOG_FIRST_MS : connection_idle_ms(connection);
    if (connection->driver->dialect == DIALECT_MARIADB)
        return connection_run(connection, &(struct batch){.idle_ms = idle_ms}, failure);

    char sql[80];
    snprintf(sql, sizeof sql, "set local idle_in_transaction_session_timeout = %u", idle_ms);
    struct statement statement = {.sql = sql};
    struct batch batch = {.statements = (struct statement *const[]){&statement}, .count = 1};
    return connection_run(connection, &batch, failure);
}

bool connection_rollback(struct connection *connection, struct failure *failure)
{
    struct statement statement = {.sql = "rollback"};
    struct batch batch = {.statements = (struct statement *const[]){&statement}, .count = 1};
    if (connection->is_in_transaction && !connection->is_broken)
        connection->is_broken = !connection_run(connection, &batch, failure);
    connection->is_in_transaction = false;
    return !connection->is_broken;
}
