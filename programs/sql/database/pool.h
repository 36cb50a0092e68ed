/* One resource of the kind `sql`: its settings, its connections, and a thread that interrupts the
 * connections of borrowers that are cancelled or out of time. */
#ifndef PAWL_SQL_POOL_H
#define PAWL_SQL_POOL_H

#include <pthread.h>

#include "programs/common/resources/resources.h"
#include "programs/common/resources/secret_source.h"
#include "programs/sql/database/database.h"

/* The terms of a loan. It must stay valid until the connection is returned. */
struct watch {
    uint64_t deadline_ms;             /* monotonic */
    bool (*is_cancelled)(void *user); /* may be NULL; called by any thread, and must not block */
    void *user;
    bool is_extra; /* does not count as one of the pool's connections, and does not wait for one */
};

struct pool {
    const char *name; /* the step type: "sql.stock" */
    enum dialect dialect;
    const char *url; /* NULL: each new connection reads `source` */
    struct secret_source source;
    const char *_Atomic first_url; /* what `source` had at the start; NULL once that has changed */
    uint32_t connections_max, timeout_ms;
    const char *zone; /* of the sessions; NULL: UTC; empty: that of the database */
    bool is_zone_chosen;

    pthread_mutex_t mutex;
    pthread_cond_t returned, closing;
    pthread_t watchdog;
    bool is_open;
    struct connection *idle, *lent;
    uint32_t loans; /* without the extra ones */
    _Atomic uint32_t connections;
    _Atomic bool is_locked_out; /* the server has rejected a login, and accepted none since */
};

/* Reads the settings. Returns PAWL_E_INVALID with FILE:LINE:COLUMN in the document's diag. */
MUST_USE enum pawl_error pool_read(const struct document *document, const struct resource *resource,
                                   struct pool *pool_out);
/* Starts the thread. Connections are opened on demand. */
MUST_USE enum pawl_error pool_open(struct pool *pool);
/* Every connection must have been returned. Does nothing if the pool is not open. */
void pool_close(struct pool *pool);

/* Logs in and out. Open connections do not show that the password has changed. */
bool pool_try_login(struct pool *pool, struct failure *failure);
/* Waits for a connection. Returns NULL on a failure. */
struct connection *pool_borrow(struct pool *pool, const struct watch *watch,
                               struct failure *failure);
/* Rolls back an open transaction, and closes a broken connection. */
void pool_return(struct pool *pool, struct connection *connection);

#endif
