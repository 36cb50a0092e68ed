#include "proto/messages/key_text.h"

#include <sodium.h>

void key_format(const uint8_t key[KEY_BYTES], char text_out[KEY_TEXT_BYTES])
{
    sodium_bin2base64(text_out, KEY_TEXT_BYTES, key, KEY_BYTES,
                      sodium_base64_VARIANT_URLSAFE_NO_PADDING);
}

bool key_parse(struct bytes text, uint8_t key_out[KEY_BYTES])
{
    uint8_t key[KEY_BYTES];
    size_t size = 0;
    if (text.size != KEY_TEXT_BYTES - 1 ||
        sodium_base642bin(key, sizeof key, (const char *)text.data, text.size, NULL, &size, NULL,
                          sodium_base64_VARIANT_URLSAFE_NO_PADDING) != 0 ||
        size != sizeof key)
        return false;
    memcpy(key_out, key, sizeof key);
    sodium_memzero(key, sizeof key);
    return true;
}
