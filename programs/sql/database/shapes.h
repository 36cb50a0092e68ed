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
/* Warns if a JSON list that the statement reads as strings contains maps. That is no error, because
 * the author may mean to compare the texts of whole documents. */
void shape_warn_of_maps(const struct statement *statement, size_t index);
/* Returns true if the value is of that kind, or contains one that is. */
bool shape_contains(struct bytes value, enum value_kind kind);

#endif
