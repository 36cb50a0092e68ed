/* What travels over HTTP: a value becomes a body, and a body a value, by their media type. */
#ifndef PAWL_CONNECT_CONTENT_H
#define PAWL_CONNECT_CONTENT_H

#include "proto/base/arena.h"
#include "proto/value/value.h"

#define CONTENT_FORM "application/x-www-form-urlencoded"

/* "application/problem+json; charset=utf-8" is JSON. */
bool content_is_json(struct bytes type);
/* Append the body for a value: a text as it is, a form when the type says so, all others as JSON.
 * type: as given, or empty; *type_out: the one that it has. False: a form of something else than
 * texts and numbers. */
bool content_write(struct bytes value, struct bytes type, struct buffer *out,
                   struct bytes *type_out);
/* Append a value as a text in which a URI has nothing to see but letters. */
void content_escape(struct bytes value, struct buffer *out);
/* Append a name and a value to a form, or to the query of a URI. */
void content_pair_write(struct bytes name, struct bytes value, struct buffer *out);
/* Append what a body says: JSON as its value, a text as one, anything else in base64, nothing as
 * null. PAWL_E_INVALID, PAWL_E_LIMIT: it says that it is JSON. */
MUST_USE enum pawl_error content_read(struct bytes body, struct bytes type,
                                      struct buffer *value_out, struct pawl_diag *diag);
/* The same in base64 in any case. */
void content_raw(struct bytes body, struct buffer *value_out);

#endif
