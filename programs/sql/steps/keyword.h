/* Decides by its first word whether a statement may run in a step. The servers accept only one
 * statement at a time, so nothing can follow it. */
#ifndef PAWL_SQL_KEYWORD_H
#define PAWL_SQL_KEYWORD_H

#include "programs/sql/database/database.h"

/* Fails for a statement that could end the transaction, or change the session for later steps. */
bool keyword_check(enum dialect dialect, const char *sql, struct failure *failure);

#endif
