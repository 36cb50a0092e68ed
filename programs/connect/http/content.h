/* Media types, and the value of a response body. */
#ifndef PAWL_CONNECT_CONTENT_H
#define PAWL_CONNECT_CONTENT_H

#include "programs/common/formats/xml.h"
#include "programs/common/results/reduction.h"
#include "proto/base/arena.h"
#include "proto/value/value.h"

enum { RESPONSE_BYTES_MAX = UNREDUCED_BYTES_MAX };
/* Limits that admit the value of any response of that size. */
extern const struct value_limits response_limits;

#define CONTENT_FORM      "application/x-www-form-urlencoded"
#define CONTENT_MULTIPART "multipart/form-data"

/* Compares a media type, without its parameters and its case. */
bool content_is(struct bytes type, const char *name);
/* "application/problem+json; charset=utf-8" is JSON. */
bool content_is_json(struct bytes type);
/* Returns true for a format of which base64 text is never a valid instance, such as PDF or PNG. */
bool content_is_binary(struct bytes type);
/* Returns true for a media range, which has an asterisk in place of a type or a subtype. */
bool content_is_range(struct bytes type);
/* Returns false for a media type that is known to have a syntax other than JSON's. */
bool content_takes_json(struct bytes type);

/* Appends a body in UTF-8, from the encoding of charset_of_body and without a byte order mark.
 * Returns false if the body is not valid text, with the line and the encoding in `diag`, which may
 * be NULL. */
bool content_decode(struct bytes body, struct bytes type, struct buffer *out,
                    struct pawl_diag *diag);
/* Appends the value of a body: JSON parsed, text as a string, anything else in base64, an empty
 * body as null. Returns PAWL_E_INVALID if the body is not the JSON or the text that it is declared
 * to be, and PAWL_E_LIMIT if JSON exceeds response_limits. */
MUST_USE enum pawl_error content_read(struct bytes body, struct bytes type,
                                      struct buffer *value_out, struct pawl_diag *diag);
/* Like content_read, but loses nothing: a number whose digits no value keeps becomes a string, and
 * text that cannot be decoded is PAWL_E_INVALID. It also knows more types of JSON and text. */
MUST_USE enum pawl_error content_read_exact(struct bytes body, struct bytes type,
                                            struct buffer *value_out, struct pawl_diag *diag);
/* Appends a body as XML, whatever its type. Returns the errors of xml_read. */
MUST_USE enum pawl_error content_read_xml(struct bytes body, struct bytes type,
                                          struct xml_options options, struct buffer *value_out,
                                          struct pawl_diag *diag);
/* Returns false if content_read agrees with content_read_exact, or has no type to go by. */
bool content_may_lose(struct bytes body, struct bytes type);
/* Appends a body in base64 in any case. */
void content_raw(struct bytes body, struct buffer *value_out);

#endif
