/* Character encodings of HTTP content (RFC 9110, 8.3.2), converted by iconv. */
#ifndef PAWL_FORMATS_CHARSET_H
#define PAWL_FORMATS_CHARSET_H

#include "proto/base/bytes.h"

/* Returns the charset parameter of a media type; empty if it has none. */
struct bytes charset_of_type(struct bytes media_type);
/* Returns the encoding of `body`: that of its byte order mark, which it removes; else UTF-8 for
 * JSON; else the charset parameter; else that of its XML declaration (RFC 7303, 3.2); else UTF-8.
 * A name that iconv does not know, such as "binary", states nothing. */
struct bytes charset_of_body(struct bytes *body, struct bytes media_type);
bool charset_is_utf8(struct bytes charset);
bool charset_is_known(struct bytes charset);

/* Convert to and from UTF-8 and append the result. Return false, with `out` unchanged, if the
 * charset is unknown or the text is not valid in it. `line_out`, which may be NULL, then gets the
 * number of the first invalid line. */
bool charset_decode(struct bytes text, struct bytes charset, struct buffer *out, size_t *line_out);
bool charset_encode(struct bytes text, struct bytes charset, struct buffer *out);
/* Appends a field of a form in UTF-8. Text that already is UTF-8 stays as it is, because libraries
 * label it with their default. Returns false for other text that is not valid in `charset`. */
bool charset_decode_field(struct bytes text, struct bytes charset, struct buffer *out);

#endif
