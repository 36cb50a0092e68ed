/* The database port. postgresql.c and mariadb.c implement it, and pool.h lends the connections.
 * Every call blocks. A function that returns false has filled in its failure. */
#ifndef PAWL_SQL_DATABASE_H
#define PAWL_SQL_DATABASE_H

#include "programs/sql/database/failure.h"
#include "proto/base/arena.h"

enum dialect { DIALECT_POSTGRESQL, DIALECT_MARIADB, DIALECT_COUNT };

enum {
    CONNECT_TIMEOUT_S = 5,
    /* The server ends a transaction that is idle for this long, to release its locks. */
    IDLE_TRANSACTION_MS = 10000,
};

enum parameter_type {
    PARAMETER_AUTO, /* PostgreSQL reports the type; for MariaDB, the kind of the value decides */
    PARAMETER_TEXT,
    PARAMETER_BYTES, /* from a binary value or from base64 */
    PARAMETER_DECIMAL,
    PARAMETER_JSON,
    PARAMETER_TIMESTAMP, /* converted to the session's time zone */
    PARAMETER_ARRAY,     /* a list as an array of PostgreSQL */
    PARAMETER_BYTES_ARRAY,
    PARAMETER_JSON_ARRAY,
};

struct parameter {
    struct bytes value; /* a value of proto/value/value.h; null is NULL */
    enum parameter_type type;
};

/* The parameters as the step has them, while a driver has replaced lists with their items. */
struct written_parameters {
    const size_t *numbers; /* for each current parameter, from 1; NULL: nothing is replaced */
    size_t count;
};

struct cell;

/* Takes the rows of a statement as they arrive, so that they need no memory. */
struct row_sink {
    /* Called once before the rows, even if there are none. Only the cells' names are set. */
    bool (*begin)(struct row_sink *sink, const struct cell *cells, size_t count,
                  struct failure *failure);
    bool (*add)(struct row_sink *sink, struct bytes row, struct failure *failure);
};

/* A parameter that the server accepts, but whose shape is probably a mistake. */
struct parameter_doubt {
    size_t number;    /* from 1; 0: none */
    const char *text; /* follows "parameter N" */
};

struct statement {
    const char *sql; /* with the dialect's placeholders: $1 or ? */
    const struct parameter *parameters;
    size_t parameter_count;
    struct written_parameters written;
    /* Optional: takes each row instead of `rows`, as the server's text. Bytes are in hex from
     * PostgreSQL, and raw from MariaDB. */
    bool (*row_take)(void *user, const struct cell *cells, size_t count, struct failure *failure);
    void *user;
    struct row_sink *sink;         /* optional: takes each row instead of `rows`, as a map */
    struct parameter_doubt *doubt; /* optional: gets a warning */
    /* Has parameters from a workflow, so it fails if the server would misread one. */
    bool is_checked;
    bool is_strict; /* only in MariaDB: ignores the session's sql_mode, and a warning is an error */

    /* The result. It starts zeroed, and the caller frees `rows`. */
    struct buffer rows;      /* `returned` maps, from column names to values */
    struct buffer *instants; /* optional: gets the offset in `rows` of each time with a Z */
    uint32_t returned;
    uint64_t row_count; /* returned, inserted, deleted, or matched by an update */
};

/* Returns the number by which a message names the parameter at that index. */
static inline size_t parameter_number(const struct statement *statement, size_t index)
{
    return statement->written.numbers != NULL ? statement->written.numbers[index] : index + 1;
}

/* Statements that run in order until one fails, in as few round trips as the driver can. */
struct batch {
    bool begins, is_read_only; /* starts a transaction first */
    bool commits;              /* if every statement succeeds */
    bool pauses;               /* outside a transaction: allows an idle time of timeout_ms */
    uint32_t idle_ms;          /* only in MariaDB: the new limit of idle time; 0: unchanged */
    struct statement *const *statements;
    size_t count;
    size_t bytes_max; /* of all rows; 0: VALUE_BYTES_MAX */

    size_t completed; /* the number of statements that succeeded */
    size_t bytes;
};

/* The first member of a driver's own struct. */
struct connection {
    const struct driver *driver;
    uint32_t timeout_ms; /* of one statement, enforced by the server */
    int fd;              /* a duplicate of the socket; shutting it down ends a blocked call */
    struct arena arena;  /* of the current batch */
    bool is_in_transaction;
    bool is_broken; /* must be closed */
    /* FAILURE_TIMEOUT, FAILURE_CANCELLED or FAILURE_TOO_LARGE once the socket is shut down. */
    _Atomic int interruption;

    /* Owned by the pool. */
    const char *zone; /* as in struct pool */
    struct connection *next;
    const struct watch *watch;
};

/* A parsed URL. The strings are in an arena, and NULL if absent. */
struct database_url {
    enum dialect dialect;
    const char *url;
    const char *host, *port, *user, *password, *dbname;
    const char *sslmode, *sslrootcert, *sslcert, *sslkey;
};

struct driver {
    enum dialect dialect;
    /* Allocates a connection, and stores the library's socket in its fd. */
    struct connection *(*open)(const struct database_url *address, struct failure *failure);
    /* Sets is_broken if the connection is lost. */
    bool (*run)(struct connection *connection, struct batch *batch, struct failure *failure);
    /* Frees the connection. After an interruption, it asks the server to stop the statement. */
    void (*close)(struct connection *connection);
    /* Only in MariaDB: runs a query, also within a batch. Returns NULL, or a result to free. */
    struct st_mysql_res *(*query)(struct connection *connection, const char *sql,
                                  struct failure *failure);
};

/* Returns NULL on a failure. */
struct connection *connection_open(const struct database_url *address, uint32_t timeout_ms,
                                   struct failure *failure);
void connection_close(struct connection *connection);
bool connection_run(struct connection *connection, struct batch *batch, struct failure *failure);
/* Lets the open transaction be idle until its timeout has passed, or restores the short limit. */
bool connection_allow_idling(struct connection *connection, bool is_allowed,
                             struct failure *failure);
/* Ends the open transaction, if any. Returns false if the connection is broken. */
bool connection_rollback(struct connection *connection, struct failure *failure);

#endif
