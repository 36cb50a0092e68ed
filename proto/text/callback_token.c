#include "proto/text/callback_token.h"

#include <sodium.h>

#define PREFIX "pcb_"

enum { PREFIX_BYTES = sizeof PREFIX - 1, PART_BYTES = 16, MAC_AT = PREFIX_BYTES + 4 * PART_BYTES };

struct token {
    struct id128 run;
    uint8_t digest[PART_BYTES], mac[PART_BYTES];
};

static struct token token_of(struct id128 run, struct bytes key)
{
    struct token token = {.run = run};
    crypto_generichash(token.digest, sizeof token.digest, key.data, key.size, NULL, 0);
    return token;
}

static void token_write(const uint8_t secret[CALLBACK_SECRET_BYTES], struct token token,
                        char text_out[CALLBACK_TOKEN_BYTES])
{
    static const uint8_t purpose[crypto_generichash_blake2b_PERSONALBYTES] = "pawl callback 1";
    uint8_t mac[PART_BYTES];
    crypto_generichash_blake2b_salt_personal(mac, sizeof mac, (const uint8_t *)&token,
                                             offsetof(struct token, mac), secret,
                                             CALLBACK_SECRET_BYTES, NULL, purpose);
    memcpy(token.mac, mac, sizeof mac);
    memcpy(text_out, PREFIX, sizeof PREFIX);
    sodium_bin2hex(text_out + PREFIX_BYTES, CALLBACK_TOKEN_BYTES - PREFIX_BYTES,
                   (const uint8_t *)&token, sizeof token);
}

static void name_write(struct token token, char name_out[CALLBACK_NAME_BYTES])
{
    id128_format(token.run, name_out);
    name_out[36] = '/';
    sodium_bin2hex(name_out + 37, CALLBACK_NAME_BYTES - 37, token.digest, sizeof token.digest);
}

void callback_token_make(const uint8_t secret[CALLBACK_SECRET_BYTES], struct id128 run,
                         struct bytes key, char token_out[CALLBACK_TOKEN_BYTES])
{
    token_write(secret, token_of(run, key), token_out);
}

void callback_name(struct id128 run, struct bytes key, char name_out[CALLBACK_NAME_BYTES])
{
    name_write(token_of(run, key), name_out);
}

bool callback_token_open(const uint8_t secret[CALLBACK_SECRET_BYTES], struct bytes token,
                         char name_out[CALLBACK_NAME_BYTES])
{
    struct token given;
    char expected[CALLBACK_TOKEN_BYTES];
    if (token.size != CALLBACK_TOKEN_BYTES - 1 ||
        sodium_hex2bin((uint8_t *)&given, sizeof given, (const char *)token.data + PREFIX_BYTES,
                       token.size - PREFIX_BYTES, NULL, NULL, NULL) != 0)
        return false;
    token_write(secret, given, expected);
    if (sodium_memcmp(expected, token.data, token.size) != 0)
        return false;
    name_write(given, name_out);
    return true;
}

static bool is_hex(uint8_t c)
{
    return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f');
}

/* A token that was cut short is masked too. An encoded value stays well-formed: no byte of its
 * structure can follow that many digits, apart from a small integer. */
void callback_tokens_mask(struct buffer *text)
{
    for (size_t at = 0; at + MAC_AT < text->size;) {
        uint8_t *token = memmem(text->data + at, text->size - at, PREFIX, PREFIX_BYTES);
        size_t size = PREFIX_BYTES;
        if (token == NULL)
            return;
        at = (size_t)(token - text->data);
        for (; size < CALLBACK_TOKEN_BYTES - 1 && at + size < text->size && is_hex(token[size]);
             size++)
            if (size >= MAC_AT)
                token[size] = '*';
        at += size;
    }
}
