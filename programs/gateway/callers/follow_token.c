#include "programs/gateway/callers/follow_token.h"

#include <assert.h>
#include <sodium.h>

struct plain {
    uint8_t secret[KEY_BYTES];
    struct id128 workflow, first;
    uint8_t expires_ms[8];
    uint8_t shows_progress;
};

struct sealed {
    uint8_t nonce[crypto_aead_xchacha20poly1305_ietf_NPUBBYTES];
    uint8_t cipher[sizeof(struct plain) + crypto_aead_xchacha20poly1305_ietf_ABYTES];
};

enum {
    PREFIX_BYTES = sizeof FOLLOW_TOKEN_PREFIX - 1,
    BASE64 = sodium_base64_VARIANT_URLSAFE_NO_PADDING,
};
static_assert(PREFIX_BYTES + sodium_base64_ENCODED_LEN(sizeof(struct sealed), BASE64) ==
                  FOLLOW_TOKEN_TEXT_BYTES,
              "the text of a token has a fixed size");

/* The first byte keeps a token from passing for a session cookie, which has the same key. Only a
 * token that shows children authenticates the second one too, so a gateway of 0.8.0 rejects it. As
 * a flag in `shows_progress`, it would make that gateway show the progress. */
static const uint8_t purpose[] = {TICKET_FOLLOW, 'c'};

struct id128 follow_workflow_hash(const char *namespace_name, const char *workflow_id)
{
    struct id128 hash;
    crypto_generichash_state state;
    (void)crypto_generichash_init(&state, NULL, 0, sizeof hash.byte);
    (void)crypto_generichash_update(&state, (const uint8_t *)namespace_name,
                                    strlen(namespace_name) + 1);
    (void)crypto_generichash_update(&state, (const uint8_t *)workflow_id, strlen(workflow_id));
    (void)crypto_generichash_final(&state, hash.byte, sizeof hash.byte);
    return hash;
}

void follow_token_write(const uint8_t secret[KEY_BYTES], const struct follow_grant *grant,
                        const uint8_t key[TICKET_KEY_BYTES], char text_out[FOLLOW_TOKEN_TEXT_BYTES])
{
    struct plain plain = {.workflow = grant->workflow,
                          .first = grant->first,
                          .shows_progress = grant->shows_progress};
    memcpy(plain.secret, secret, KEY_BYTES);
    be64_put(plain.expires_ms, grant->expires_ms);

    struct sealed sealed;
    randombytes_buf(sealed.nonce, sizeof sealed.nonce);
    (void)crypto_aead_xchacha20poly1305_ietf_encrypt(
        sealed.cipher, NULL, (const uint8_t *)&plain, sizeof plain, purpose,
        1 + grant->shows_children, NULL, sealed.nonce, key);
    sodium_memzero(&plain, sizeof plain);

    memcpy(text_out, FOLLOW_TOKEN_PREFIX, PREFIX_BYTES);
    (void)sodium_bin2base64(text_out + PREFIX_BYTES, FOLLOW_TOKEN_TEXT_BYTES - PREFIX_BYTES,
                            (const uint8_t *)&sealed, sizeof sealed, BASE64);
}

static bool unseal(const struct sealed *sealed, bool shows_children,
                   const uint8_t key[TICKET_KEY_BYTES], struct plain *plain_out)
{
    return crypto_aead_xchacha20poly1305_ietf_decrypt(
               (uint8_t *)plain_out, NULL, NULL, sealed->cipher, sizeof sealed->cipher, purpose,
               1 + shows_children, sealed->nonce, key) == 0;
}

bool follow_token_read(struct bytes text, const uint8_t key[TICKET_KEY_BYTES],
                       uint8_t secret_out[KEY_BYTES], struct follow_grant *grant_out)
{
    struct sealed sealed;
    struct plain plain;
    if (text.size != FOLLOW_TOKEN_TEXT_BYTES - 1 ||
        !bytes_have_prefix(text, BYTES_LITERAL(FOLLOW_TOKEN_PREFIX)) ||
        sodium_base642bin((uint8_t *)&sealed, sizeof sealed, (const char *)text.data + PREFIX_BYTES,
                          text.size - PREFIX_BYTES, NULL, NULL, NULL, BASE64) != 0)
        return false;
    const bool shows_children = unseal(&sealed, true, key, &plain);
    if (!shows_children && !unseal(&sealed, false, key, &plain))
        return false;

    memcpy(secret_out, plain.secret, KEY_BYTES);
    *grant_out = (struct follow_grant){.workflow = plain.workflow,
                                       .first = plain.first,
                                       .expires_ms = be64_get(plain.expires_ms),
                                       .shows_progress = plain.shows_progress != 0,
                                       .shows_children = shows_children};
    memcpy(grant_out->id.byte, sealed.nonce, sizeof grant_out->id.byte);
    sodium_memzero(&plain, sizeof plain);
    return true;
}
