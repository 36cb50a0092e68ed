/* Parsers for the parts of an HTTP request. All are pure, and accept NULL for an absent header. */
#ifndef PAWL_GATEWAY_FIELDS_H
#define PAWL_GATEWAY_FIELDS_H

#include "proto/base/arena.h"
#include "proto/base/error.h"
#include "proto/messages/key_text.h"

/* The arguments of "%.*s" for text that a client sent: at most 64 bytes of it. */
#define SHOWN(text) (int)((text).size < 64 ? (text).size : 64), (const char *)(text).data

static inline bool text_is(struct bytes text, const char *other)
{
    return bytes_equal(text, bytes_string(other));
}

static inline void text_append(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

/* Returns the text before the first separator and advances `rest` past it. After the last part,
 * rest->data is NULL. */
struct bytes text_split(struct bytes *rest, char separator);
struct bytes text_trim(struct bytes text);

/* Percent-decodes a path segment or a part of a query into a NUL-terminated string. Returns
 * PAWL_E_INVALID for a malformed escape, a NUL, or a result that is not UTF-8. */
MUST_USE enum pawl_error percent_decode(struct bytes text, bool is_query, struct arena *arena,
                                        const char **text_out);

bool field_is_token(const char *text);
/* Returns the content of a quoted string, and any other text unchanged. Without memory, data is
 * NULL. */
struct bytes field_unquote(struct bytes text, struct arena *arena);
/* Returns a Content-Type in lower case and without parameters, or NULL without memory. */
const char *field_media_type(const char *content_type, struct arena *arena);
/* Returns whether `type` falls under `range`, which may have wildcards. */
bool media_type_matches(struct bytes range, struct bytes type);
/* Returns the weight, from 0 to 1000, that an Accept or Accept-Encoding header gives to a value.
 * The most specific entry decides. An absent or empty header accepts everything. */
unsigned field_weight(const char *header, const char *value);
/* Returns the seconds of the `wait` preference (RFC 7240), or 0. */
uint32_t field_wait_s(const char *prefer);
/* Returns the credentials of the Bearer scheme; data is NULL for any other scheme. */
struct bytes field_bearer(const char *authorization);
/* Returns the value of a cookie; data is NULL if it is absent. */
struct bytes field_cookie(const char *header, const char *name);
/* Returns the Unix time in milliseconds of a timed idempotency key, or 0 for any other key. */
uint64_t field_key_time_ms(const char *key);
/* Returns whether a bearer token has the form of a JWT: base64url with two dots. */
bool field_is_jwt(struct bytes token);

enum { RETURN_PATH_BYTES_MAX = 1024 };
/* Returns `path` if a redirect to it leads to a page of the console, and otherwise "/". */
const char *field_return_path(const char *path);
/* Returns a Host header without its port. */
struct bytes field_host_name(const char *host);
/* Returns whether a comma-separated list has the item, ignoring ASCII case. */
bool list_has(const char *list, struct bytes item);

/* Overwrites everything in the text that has the form of a token. */
void tokens_mask(char *text);

#endif
