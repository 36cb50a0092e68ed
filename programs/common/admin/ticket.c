#include "programs/common/admin/ticket.h"

#include <assert.h>
#include <sodium.h>

enum {
    NONCE_BYTES = crypto_aead_xchacha20poly1305_ietf_NPUBBYTES,
    PLAIN_BYTES = KEY_BYTES + 8,
    CIPHER_BYTES = PLAIN_BYTES + crypto_aead_xchacha20poly1305_ietf_ABYTES,
    BASE64 = sodium_base64_VARIANT_URLSAFE_NO_PADDING,
};
static_assert(sodium_base64_ENCODED_LEN(NONCE_BYTES + CIPHER_BYTES, BASE64) == TICKET_TEXT_BYTES,
              "the text of a ticket has a fixed size");

void ticket_key_derive(struct bytes content, uint8_t key_out[TICKET_KEY_BYTES])
{
    (void)crypto_generichash(key_out, TICKET_KEY_BYTES, content.data, content.size, NULL, 0);
}

void ticket_write(const struct ticket *ticket, enum ticket_purpose purpose,
                  const uint8_t key[TICKET_KEY_BYTES], char text_out[TICKET_TEXT_BYTES])
{
    const uint8_t label = (uint8_t)purpose;
    uint8_t plain[PLAIN_BYTES], raw[NONCE_BYTES + CIPHER_BYTES];
    memcpy(plain, ticket->secret, KEY_BYTES);
    be64_put(plain + KEY_BYTES, ticket->issued_ms);
    randombytes_buf(raw, NONCE_BYTES);
    (void)crypto_aead_xchacha20poly1305_ietf_encrypt(raw + NONCE_BYTES, NULL, plain, sizeof plain,
                                                     &label, 1, NULL, raw, key);
    sodium_memzero(plain, sizeof plain);
    (void)sodium_bin2base64(text_out, TICKET_TEXT_BYTES, raw, sizeof raw, BASE64);
}

bool ticket_read(struct bytes text, enum ticket_purpose purpose,
                 const uint8_t key[TICKET_KEY_BYTES], struct ticket *ticket_out)
{
    const uint8_t label = (uint8_t)purpose;
    uint8_t plain[PLAIN_BYTES], raw[NONCE_BYTES + CIPHER_BYTES];
    if (text.size != TICKET_TEXT_BYTES - 1 ||
        sodium_base642bin(raw, sizeof raw, (const char *)text.data, text.size, NULL, NULL, NULL,
                          BASE64) != 0 ||
        crypto_aead_xchacha20poly1305_ietf_decrypt(plain, NULL, NULL, raw + NONCE_BYTES,
                                                   CIPHER_BYTES, &label, 1, raw, key) != 0)
        return false;
    memcpy(ticket_out->secret, plain, KEY_BYTES);
    ticket_out->issued_ms = be64_get(plain + KEY_BYTES);
    be64_put(ticket_out->id.byte, ticket_out->issued_ms);
    memcpy(ticket_out->id.byte + 8, raw, 8);
    sodium_memzero(plain, sizeof plain);
    return true;
}
