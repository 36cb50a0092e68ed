/* Keys as people and files pass them on: 43 characters of base64url, without padding (RFC 4648). */
#ifndef PAWL_PROTO_KEY_TEXT_H
#define PAWL_PROTO_KEY_TEXT_H

#include "proto/base/bytes.h"

enum { KEY_BYTES = 32, KEY_TEXT_BYTES = 44 /* with its end */ };

void key_format(const uint8_t key[KEY_BYTES], char text_out[KEY_TEXT_BYTES]);
/* False: the text is no key; key_out is as it was. */
bool key_parse(struct bytes text, uint8_t key_out[KEY_BYTES]);

#endif
