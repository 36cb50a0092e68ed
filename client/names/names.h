/* Converts the cluster's answers from the names of the wire to those of the HTTP API.
 *
 * The wire's names are private. They stay, because the programs of two releases talk during an
 * upgrade, stored answers are repeated, and old archives contain them. Everything that leaves pawl
 * passes through this table, or through the gateway's projection of the same schemas.
 *
 * names.def is generated from the OpenAPI fragments. A conversion follows a schema of the API, so
 * it never enters users' data. Unlike the gateway, it keeps the fields that the schema does not
 * have.
 */
#ifndef PAWL_CLIENT_NAMES_H
#define PAWL_CLIENT_NAMES_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* The schemas that have another name on the wire. */
enum api_schema {
    API_NONE, /* nothing is converted */
#define NAMES_SCHEMA(name, ...) API_##name,
#include "client/names/names.def"
#undef NAMES_SCHEMA
    API_COUNT,
};

/* Appends `value` with the API's names, units and types. An array is converted element by element.
 * Failure shows in out->is_failed. */
void names_convert(enum api_schema schema, struct bytes value, struct buffer *out);
/* Converts only enumerated values, for code that reads fields by the wire's names. */
void names_convert_values(enum api_schema schema, struct bytes value, struct buffer *out);
/* Reverses names_convert as far as printers need it: null fields stay omitted, and fences and
 * numbers that became strings stay strings. */
void names_revert(enum api_schema schema, struct bytes value, struct buffer *out);
/* Returns the API's name of an enumerated value, or else `name`. */
struct bytes names_standard(enum api_schema schema, struct bytes name);
/* Sets *wire_out to the wire's name for a history event type of the API. Returns PAWL_E_INVALID,
 * with a suggestion, if there is no such type. */
MUST_USE enum pawl_error names_history_type(struct bytes name, const char **wire_out,
                                            struct pawl_diag *diag);
/* Does the same for a list with commas, and appends a NUL. Appends nothing if `types` is NULL. */
MUST_USE enum pawl_error names_history_types(const char *types, struct buffer *out,
                                             struct pawl_diag *diag);

#endif
