/* UTF-8 as RFC 3629 has it: without surrogates, overlong forms or code points past U+10FFFF. */
#ifndef PAWL_PROTO_UTF8_H
#define PAWL_PROTO_UTF8_H

#include "proto/base/bytes.h"

bool utf8_is_valid(struct bytes text);
/* 1 to NAME_BYTES_MAX bytes of it, without a NUL: what a thing may be called. */
bool utf8_is_name(struct bytes text);
/* The bytes before the first that makes it invalid; text.size when there is none. */
size_t utf8_valid_size(struct bytes text);
/* The longest prefix of at most size_max bytes that ends between two characters; for messages. */
struct bytes utf8_cut(struct bytes text, size_t size_max);
/* Append text that came from outside: whatever is not UTF-8 becomes U+FFFD, one for as much as
 * could have begun a character (Unicode, 3.9). It never gets shorter by that. */
void utf8_repair(struct bytes text, struct buffer *out);
/* The same in at most size_max bytes, 3 or more: its first or its last part, cut between
 * characters, with an ellipsis where the rest was. */
void utf8_keep_first(struct bytes text, size_t size_max, struct buffer *out);
void utf8_keep_last(struct bytes text, size_t size_max, struct buffer *out);

#endif
