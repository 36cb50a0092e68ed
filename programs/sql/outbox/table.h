/* The table pawl_outbox. A function that returns false has filled in `failure`.
 *
 * No statement skips the rows below a position, because a transaction can commit late. None locks a
 * range either, which would block the inserts of the service in MariaDB. */
#ifndef PAWL_SQL_TABLE_H
#define PAWL_SQL_TABLE_H

#include "programs/sql/database/database.h"
#include "programs/sql/outbox/row.h"

/* One borrowed connection. */
struct table {
    struct connection *connection;
    struct arena *arena; /* owns the rows */
    struct failure failure;
    bool has_stuck_row;
};

const char *table_schema(enum dialect dialect);

/* Gives the column `n` of the first row, or -1 if there is no row. */
bool table_number(struct table *table, const char *sql, int64_t *number_out);
bool table_execute(struct table *table, const char *sql, uint64_t *row_count_out);

/* Gives -1 as the age if no row is pending. */
bool table_age(struct table *table, int64_t *oldest_s_out);
bool table_count_rejected(struct table *table, int64_t *count_out);
/* Fails if row-level security hides every row. Gives a lesser risk, or NULL. */
bool table_inspect(struct table *table, const char **risk_out);

/* Begins a transaction, and takes the lock unless another process has it. If the transaction does
 * not end with table_commit, the caller must mark the connection as broken to release the lock. */
bool table_lock(struct table *table, bool *is_locked_out);
/* Reads the first pending rows, as of one moment. */
bool table_read(struct table *table, struct row **rows_out, size_t *count_out);
/* Keeps the server from ending the transaction as idle. */
bool table_keep_alive(struct table *table);
/* Deletes the delivered rows, marks the rejected ones, and releases the lock. A row that the
 * server leaves pending becomes ROW_HELD, and sets `has_stuck_row` and `failure`. `copy` is NULL,
 * or a statement of delivered.h that runs before each deletion. */
bool table_commit(struct table *table, struct row *rows, size_t count, const char *copy);

#endif
