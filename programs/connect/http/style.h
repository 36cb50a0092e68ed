/* Serializes a parameter in a style of OpenAPI ("Style Values"), which follows RFC 6570. The query
 * and the forms of `call: http` use the default style, form with explode. */
#ifndef PAWL_CONNECT_STYLE_H
#define PAWL_CONNECT_STYLE_H

#include "proto/base/bytes.h"

enum location { IN_PATH, IN_QUERY /* or in a form */, IN_HEADER, IN_COOKIE };

/* Appends a parameter to a path, a query, the value of a header, or a list of cookies.
 *
 * `options` is empty, or a map with any of `style`, `explode` and `allowReserved` as in OpenAPI 3.
 * The additional style tabDelimited is the tsv of OpenAPI 2.0. Returns false if the style is
 * unknown, is not defined for the location, or cannot represent the value. */
bool style_append(enum location in, struct bytes options, struct bytes name, struct bytes value,
                  struct buffer *out);

#endif
