/* Projects the cluster's answers through response schemas, which gives them their public names.
 *
 * Only the properties of a schema are written, so an internal field never leaks. A schema without a
 * type or without properties is a user's payload and is written unchanged. An integer becomes a
 * string where the schema has a string, and a null is omitted where the schema allows none.
 *
 *   x-from: NAME     on a property: its name in the answer; "." is the enclosing object
 *   x-cli: NAME      on a property that a handler writes: its name inside `pawl`
 *   x-values: {A: B} on a string: the cluster's value A is published as B
 *   x-dropped: [A]   on an object: fields of the answer that are deliberately not published
 *   x-convert:       verbatim (unchanged), seconds (to milliseconds) or fence (to a string)
 */
#ifndef PAWL_GATEWAY_PROJECT_H
#define PAWL_GATEWAY_PROJECT_H

#include "programs/gateway/openapi/shape.h"

/* Appends the JSON text of `value` as seen through `shape`; failure shows in json_out->is_failed.
 * Returns the name of a field that the schema neither publishes nor drops, or no bytes. */
struct bytes project_json(const struct shape *shape, struct bytes value, struct buffer *json_out);
/* Returns the cluster's name for the public value `name` of a string schema, for filters. */
struct bytes project_value_from_public(const struct shape *shape, struct bytes name);

#endif
