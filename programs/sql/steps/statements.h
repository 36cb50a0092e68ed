/* The step that runs a list of statements: its arguments, its expectations and its result. */
#ifndef PAWL_SQL_STATEMENTS_H
#define PAWL_SQL_STATEMENTS_H

#include "programs/sql/steps/transaction.h"

/* Checks the arguments, and sets the options and the body of the transaction. The body's state is
 * in the arena and refers to `arguments`. */
bool statements_read(struct bytes arguments, struct arena *arena, struct transaction *transaction);

/* Checks that `map` has no keys other than `keys`, which `expected` lists for the error. */
bool keys_check(struct bytes map, const char *const *keys, const char *expected,
                struct failure *failure);
/* Reads the members `parameters` and `types` of a map into the arena. */
bool parameters_read(struct bytes node, struct arena *arena, struct statement *statement,
                     struct failure *failure);

#endif
