#include "proto/messages/join_token.h"

#include <sodium.h>

#include "proto/base/text_place.h"

enum { VARIANT = sodium_base64_VARIANT_URLSAFE_NO_PADDING, CHECK_BYTES = 4 };
static const struct bytes prefix = BYTES_INITIAL("pawl1");

/* A token that was copied in part, or with a wrong letter, is none. */
static void check_of(struct bytes content, uint8_t check_out[CHECK_BYTES])
{
    uint8_t hash[crypto_generichash_BYTES_MIN];
    crypto_generichash(hash, sizeof hash, content.data, content.size, NULL, 0);
    memcpy(check_out, hash, CHECK_BYTES);
}

void join_token_write(const struct join_token *token, struct buffer *out)
{
    struct buffer content = {0};
    uint8_t check[CHECK_BYTES];
    buffer_append(&content, token->cluster, KEY_BYTES);
    buffer_append(&content, token->secret, KEY_BYTES);
    buffer_append(&content, token->addresses.data, token->addresses.size);
    check_of(buffer_bytes(&content), check);
    buffer_append(&content, check, sizeof check);
    buffer_append(out, prefix.data, prefix.size);
    const size_t size = sodium_base64_encoded_len(content.size, VARIANT); /* with its end */
    char *text = (char *)buffer_extend(out, size);
    out->is_failed |= content.is_failed;
    if (text != NULL && !content.is_failed) {
        sodium_bin2base64(text, size, content.data, content.size, VARIANT);
        out->size--;
    }
    if (content.size > 0)
        sodium_memzero(content.data, content.size);
    buffer_done(&content);
}

static enum pawl_error refuse(struct pawl_diag *diag)
{
    return diag_fail(diag, PAWL_E_INVALID,
                     "the join token is invalid or incomplete; copy the whole line that pawl "
                     "cluster token create printed");
}

enum pawl_error join_token_read(struct bytes text, struct arena *arena,
                                struct join_token *token_out, struct pawl_diag *diag)
{
    enum { KEYS_BYTES = 2 * KEY_BYTES };
    uint8_t check[CHECK_BYTES];
    size_t size = 0;
    text = text_unmarked(text);
    if (text.size > JOIN_TOKEN_BYTES_MAX || text.size <= prefix.size ||
        memcmp(text.data, prefix.data, prefix.size) != 0)
        return refuse(diag);
    uint8_t *content = arena_alloc(arena, text.size);
    if (content == NULL)
        return PAWL_E_NO_MEMORY;
    if (sodium_base642bin(content, text.size, (const char *)text.data + prefix.size,
                          text.size - prefix.size, NULL, &size, NULL, VARIANT) != 0 ||
        size <= KEYS_BYTES + CHECK_BYTES)
        return refuse(diag);
    size -= CHECK_BYTES;
    check_of(bytes_of(content, size), check);
    if (memcmp(check, content + size, CHECK_BYTES) != 0)
        return refuse(diag);
    memcpy(token_out->cluster, content, KEY_BYTES);
    memcpy(token_out->secret, content + KEY_BYTES, KEY_BYTES);
    token_out->addresses = bytes_of(content + KEYS_BYTES, size - KEYS_BYTES);
    return PAWL_OK;
}
