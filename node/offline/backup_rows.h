/* Reads the rows of a backup without loading them into a store. */
#ifndef PAWL_NODE_OFFLINE_BACKUP_ROWS_H
#define PAWL_NODE_OFFLINE_BACKUP_ROWS_H

#include "proto/messages/rows.h"

typedef enum pawl_error (*backup_row_visitor)(void *user, const struct row_write *row);

/* Visits each row that has a value, including those that a later log entry replaces or deletes. */
MUST_USE enum pawl_error backup_rows_visit(const char *file, backup_row_visitor visit, void *user,
                                           struct pawl_diag *diag);

#endif
