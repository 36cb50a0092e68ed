/* The table pawl_delivered keeps a copy of each delivered row for seven days, with the position in
 * the cluster's log at which it took effect. After a restore, the rows beyond the backup return to
 * pawl_outbox. A function that returns false has filled in the table's `failure`.
 *
 * A row gets a copy for each delivery, because the next restore may use a newer backup, or that of
 * another cluster. A row is lost only if the present cluster has none of its deliveries. */
#ifndef PAWL_SQL_DELIVERED_H
#define PAWL_SQL_DELIVERED_H

#include "programs/sql/outbox/lineage.h"
#include "programs/sql/outbox/table.h"

const char *delivered_schema(enum dialect dialect);

/* A database that 0.8.0 has set up has no such table. */
bool delivered_exists(struct table *table, bool *exists_out);
/* Adds the table to such a database. In PostgreSQL, this fails unless the user owns pawl_outbox. */
bool delivered_create(struct table *table);
/* Returns the statement that copies a row of pawl_outbox, whose parameters are the log index and
 * `seq`. Returns NULL on a failure. */
const char *delivered_copy_statement(struct table *table, const struct lineage *lineage);

/* These two need the lock. The first one puts the lost rows before all pending ones, in the order
 * of their delivery, and does so once for each cluster. */
bool delivered_return_lost(struct table *table, const struct lineage *lineage, uint64_t *count_out);
bool delivered_prune(struct table *table);
bool delivered_has_expired(struct table *table, bool *has_expired_out);

#endif
