/* The step that runs a list of statements: its arguments, its expectations and its result. */
#ifndef PAWL_SQL_STATEMENTS_H
#define PAWL_SQL_STATEMENTS_H

#include "programs/sql/steps/transaction.h"

/* Checks the arguments, and sets the options and the body of the transaction. The body's state is
 * in the arena and refers to `arguments`. */
bool statements_read(struct bytes arguments, struct arena *arena, struct transaction *transaction);

#endif
