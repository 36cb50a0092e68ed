/* Percent-encoding (RFC 3986, 2.1). The engine and `pawl` need it too, and cannot load libcurl. */
#ifndef PAWL_PROTO_TEXT_URL_ESCAPE_H
#define PAWL_PROTO_TEXT_URL_ESCAPE_H

#include "proto/base/bytes.h"

/* Appends `text` with everything but the unreserved characters percent-encoded. */
void url_escape(struct bytes text, struct buffer *out);

#endif
