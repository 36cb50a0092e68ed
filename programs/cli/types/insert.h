/* Adds a value to YAML or JSON text, and keeps every byte that was there. */
#ifndef PAWL_CLI_TYPES_INSERT_H
#define PAWL_CLI_TYPES_INSERT_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* Inserts `value` at a path of keys that the text does not have yet, with the maps that lead to it.
 * The value consists of maps, arrays of strings and strings. Returns PAWL_E_UNSUPPORTED and leaves
 * the text unchanged if the insertion would change anything else, as it does through an alias. */
MUST_USE enum pawl_error text_insert(struct buffer *text, const struct bytes *keys,
                                     size_t key_count, struct bytes value, struct pawl_diag *diag);

#endif
