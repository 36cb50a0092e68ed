/* Anchors and the keywords of OpenAPI and Pydantic, for code that reads an encoded schema. */
#ifndef PAWL_WORKFLOW_SCHEMA_DIALECT_H
#define PAWL_WORKFLOW_SCHEMA_DIALECT_H

#include "proto/value/value.h"

/* Returns "minimum" for `exclusiveMinimum`, "maximum" for `exclusiveMaximum`, or else NULL. */
const char *schema_bound_of(struct bytes name);

/* Returns "item" for the reference "#item", and nothing for a JSON pointer. */
struct bytes schema_anchor_of(struct bytes reference);
/* Returns the first schema with that `$anchor`, or nothing. Adds its work to `scanned_bytes`. */
struct bytes schema_anchor_find(struct bytes schema, struct bytes name, size_t *scanned_bytes);

/* Packs a checked schema for a reader that knows only JSON Schema 2020-12: `nullable`, boolean
 * bounds and names such as `ge` become their standard forms. */
void schema_standard_pack(struct bytes schema, struct buffer *out);

#endif
