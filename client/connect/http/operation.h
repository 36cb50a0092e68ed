/* An operation of a service that is described in OpenAPI, 2.0 or 3: all that a request needs of the
 * description, as one value.
 *
 *   {"method": "GET", "uri": "https://example.com/pets/{id}", "form": "application/json",
 *    "parameters": [{"name", "in", "isNeeded", "between"}]}
 *
 * in: path, query, header or cookie; body is a whole one, form a part of it, and member any other
 * name, which is a part of it too. between: what stands between the elements of an array; "": each
 * is a pair of its own.
 */
#ifndef PAWL_CONNECT_OPERATION_H
#define PAWL_CONNECT_OPERATION_H

#include "proto/base/error.h"
#include "proto/value/value.h"

/* Append it. uri: where the document came from, for servers that it names relative to itself.
 * PAWL_E_NOT_FOUND: it has no such operation; PAWL_E_INVALID: it cannot be read. */
MUST_USE enum pawl_error operation_find(struct bytes document, struct bytes id, const char *uri,
                                        struct buffer *out, struct pawl_diag *diag);

#endif
