/* Converts workflow values to the parameters of a statement. */
#ifndef PAWL_SQL_PARAMETERS_H
#define PAWL_SQL_PARAMETERS_H

#include "programs/sql/database/database.h"

/* Returns the bytes, or the text, that stand for parameter `index` as `type`. They are in the arena
 * and end with a NUL. `data` is NULL for null. */
bool parameter_encode(const struct statement *statement, size_t index, enum parameter_type type,
                      struct arena *arena, struct bytes *encoded_out, struct failure *failure);

#endif
