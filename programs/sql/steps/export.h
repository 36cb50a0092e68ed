/* A statement's `file`: its rows go into the file store as they arrive. */
#ifndef PAWL_SQL_STEPS_EXPORT_H
#define PAWL_SQL_STEPS_EXPORT_H

#include "programs/sql/steps/transaction.h"

struct file_export;

/* Reads the statement's `file` into the arena. Returns NULL, and fills in the failure, if it is
 * invalid. */
struct file_export *export_read(struct bytes options, struct arena *arena, struct failure *failure);
/* Starts an empty file as the statement's sink. Call export_close whatever the result. */
bool export_open(struct file_export *target, struct transaction *transaction,
                 struct statement *statement);
/* Makes the file durable, and appends its reference. */
bool export_commit(struct file_export *target, struct buffer *out, struct failure *failure);
/* Accepts NULL, and an export that is not open. */
void export_close(struct file_export *target);

#endif
