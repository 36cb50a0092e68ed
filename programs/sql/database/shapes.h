/* Finds maps and nulls among the parameters that a statement compares. A map is sent as its JSON
 * text, which equals no ID, so `sku <> all($1)` with whole rows would match every row. */
#ifndef PAWL_SQL_DATABASE_SHAPES_H
#define PAWL_SQL_DATABASE_SHAPES_H

#include "programs/sql/database/placeholders.h"
#include "proto/value/value.h"

/* The type as which the server reads a parameter. */
enum shape_target { TARGET_OTHER, TARGET_TEXT, TARGET_ARRAY, TARGET_TEXT_ARRAY };

/* Fails where the mistake is certain, and otherwise sets the statement's `doubt`. */
bool shape_check(const struct statement *statement, size_t index, enum placeholder_use use,
                 enum shape_target target, struct failure *failure);
/* The same for a JSON list that the statement takes apart. */
bool shape_check_items(const struct statement *statement, size_t index, enum items_use use,
                       struct failure *failure);
/* Returns true if the value is of that kind, or contains one that is. */
bool shape_contains(struct bytes value, enum value_kind kind);

#endif
