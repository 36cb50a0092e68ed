/* Converts the cluster's answers from their legacy names to the standard names of the HTTP API.
 *
 * names.def is generated from the OpenAPI fragments. A conversion follows a schema of the API, so
 * it never enters users' data. Unlike the gateway, it keeps the fields that the schema does not
 * have.
 */
#ifndef PAWL_VOCABULARY_NAMES_H
#define PAWL_VOCABULARY_NAMES_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* The schemas that have a legacy name. */
enum api_schema {
    API_NONE, /* nothing is converted */
#define NAMES_SCHEMA(name, ...) API_##name,
#include "programs/common/vocabulary/names.def"
#undef NAMES_SCHEMA
    API_COUNT,
};

/* Appends `value` with the API's names, units and types. An array is converted element by element.
 * Failure shows in out->is_failed. */
void names_convert(enum api_schema schema, struct bytes value, struct buffer *out);
/* Converts only enumerated values, for code that reads fields by their legacy names. */
void names_convert_values(enum api_schema schema, struct bytes value, struct buffer *out);
/* Reverses names_convert as far as printers need it: null fields stay omitted, and fences and
 * numbers that became strings stay strings. */
void names_revert(enum api_schema schema, struct bytes value, struct buffer *out);
/* Returns the standard name of an enumerated value, or else `name`. */
struct bytes names_standard(enum api_schema schema, struct bytes name);
/* Returns the code of an error in the API, such as "INCIDENT_OPEN". */
const char *names_error_code(enum pawl_error error);
/* Sets *legacy_out to the cluster's name for a history event type in either vocabulary. Returns
 * PAWL_E_INVALID, with a suggestion, if there is no such type. */
MUST_USE enum pawl_error names_history_type(struct bytes name, const char **legacy_out,
                                            struct pawl_diag *diag);

#endif
