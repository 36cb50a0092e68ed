/* URLs (RFC 3986), parsed and resolved by libcurl. */
#ifndef PAWL_TRANSFER_URL_H
#define PAWL_TRANSFER_URL_H

#include "proto/base/arena.h"
#include "proto/text/url_escape.h"

/* All strings are in the arena. */
struct url {
    const char *text; /* normalized, with non-ASCII characters percent-encoded */
    const char *scheme, *host, *port;
    const char *ascii_host; /* after IDNA */
};

/* Parses `reference`, relative to `base` unless that is NULL. Returns false if it is malformed. */
bool url_parse(struct arena *arena, const char *base, const char *reference, struct url *url_out);
bool url_same_origin(const struct url *a, const struct url *b);
/* Returns the part before the query and the fragment. */
struct bytes url_without_query(const char *text);
/* Returns `text` without its fragment and with `query` added to its own; NULL: out of memory. */
const char *url_with_query(struct arena *arena, struct bytes text, struct bytes query);

void url_unescape(struct bytes text, struct buffer *out);
/* Appends "name=value" to a query or a form, after "&" unless `out` is empty. */
void url_pair_append(struct bytes name, struct bytes value, struct buffer *out);

#endif
