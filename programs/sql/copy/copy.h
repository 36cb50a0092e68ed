/* The step that copies one batch from a query in one database to a table in another.
 *
 * 1. The rows stream into a temporary table of the target, as the text that the source prints.
 * 2. Only then does the transaction insert the step's key and merge the rows. No timeout of the
 *    server ends a COPY whose client is frozen, so that COPY must not block the next attempt.
 * 3. The checkpoint is the step's result, which commits with the rows.
 *
 * MariaDB has no COPY, so insert.h replaces the first two points if it is the target.
 */
#ifndef PAWL_SQL_COPY_H
#define PAWL_SQL_COPY_H

#include "programs/sql/steps/transaction.h"

/* Returns the pool of a step type, or NULL. */
typedef struct pool *(*pool_finder)(void *user, const char *type);

/* Returns true if the arguments of a step are meant for a copy. */
bool copy_is_requested(struct bytes arguments);
/* Checks the arguments, and sets the body of the transaction, whose state is in the arena. */
bool copy_read(struct bytes arguments, pool_finder find, void *user, struct arena *arena,
               struct transaction *transaction);

#endif
