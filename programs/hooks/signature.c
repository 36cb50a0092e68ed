#include "programs/hooks/signature.h"

#include <gnutls/crypto.h>
#include <sodium.h>
#include <stdio.h>

#include "programs/hooks/form.h"
#include "programs/hooks/token.h"

enum {
    TOLERANCE_S = 300,
    DECODED_BYTES_MAX = 256,
    HEADER_NAME_BYTES = 200,
    MILLISECOND_DIGITS = 13
};

/* Svix sends the headers of Standard Webhooks under its own names. */
static struct bytes header_of(const struct scheme *scheme, const struct post *post,
                              const char *name)
{
    char alias[HEADER_NAME_BYTES];
    const struct bytes value = post_header(post, name);
    if (value.size > 0 || scheme->kind != SCHEME_STANDARD)
        return value;
    snprintf(alias, sizeof alias, "svix-%.20s", name + strlen("webhook-"));
    return post_header(post, alias);
}

/* Finds the next entry that starts with `prefix` in a list with commas, semicolons or spaces, and
 * gives the rest of that entry. */
static bool entry_next(struct bytes *list, const char *prefix, struct bytes *value_out)
{
    while (list->size > 0) {
        const bool is_found = bytes_have_prefix(*list, bytes_string(prefix));
        const size_t start = is_found ? bytes_string(prefix).size : 0;
        size_t end = start;
        while (end < list->size && strchr(",; ", list->data[end]) == NULL)
            end++;
        *value_out = bytes_of(list->data + start, end - start);
        end += end < list->size;
        *list = bytes_of(list->data + end, list->size - end);
        if (is_found)
            return true;
    }
    return false;
}

/* Returns an empty view if the text does not have that encoding. */
static struct bytes decode(enum encoding encoding, struct bytes text,
                           uint8_t space[DECODED_BYTES_MAX])
{
    const char *digits = (const char *)text.data;
    size_t size = 0;
    if (encoding == ENCODING_TEXT)
        return text;
    const int result =
        encoding == ENCODING_HEX
            ? sodium_hex2bin(space, DECODED_BYTES_MAX, digits, text.size, NULL, &size, NULL)
            : sodium_base642bin(space, DECODED_BYTES_MAX, digits, text.size, "=", &size, NULL,
                                sodium_base64_VARIANT_ORIGINAL_NO_PADDING);
    return bytes_of(space, result == 0 ? size : 0);
}

static struct bytes key_of(const struct scheme *scheme, const char *secret,
                           uint8_t space[DECODED_BYTES_MAX])
{
    if (scheme->secret_encoding == ENCODING_BASE64 &&
        strncmp(secret, "whsec_", strlen("whsec_")) == 0)
        secret += strlen("whsec_");
    return decode(scheme->secret_encoding, bytes_string(secret), space);
}

/* Hashes the signed content. Returns SIGNATURE_VALID if the request has all of it. */
static enum signature_state content_hash(const struct scheme *scheme, const struct post *post,
                                         struct bytes timestamp, gnutls_hmac_hd_t hmac)
{
    enum signature_state state = SIGNATURE_VALID;
    for (const char *rest = scheme->content; *rest != '\0' && state == SIGNATURE_VALID;) {
        char name[HEADER_NAME_BYTES];
        struct buffer fields = {0};
        struct bytes text;
        switch (scheme_piece_take(&rest, &text)) {
        case PIECE_BODY:
            text = post->body;
            break;
        case PIECE_FORM:
            if (!form_is_posted(post) || form_concatenate(post->body, &fields) != PAWL_OK)
                state = SIGNATURE_WRONG;
            text = buffer_bytes(&fields);
            break;
        case PIECE_TIMESTAMP:
            text = timestamp;
            break;
        case PIECE_HEADER:
            snprintf(name, sizeof name, "%.*s", (int)text.size, (const char *)text.data);
            text = header_of(scheme, post, name);
            state = text.size > 0 ? SIGNATURE_VALID : SIGNATURE_MISSING;
            break;
        case PIECE_TEXT:
            break;
        case PIECE_INVALID:
            return SIGNATURE_WRONG;
        }
        if (text.size > 0 && gnutls_hmac(hmac, text.data, text.size) < 0)
            state = SIGNATURE_WRONG;
        buffer_done(&fields);
    }
    return state;
}

static enum signature_state list_verify(const struct scheme *scheme, struct bytes list,
                                        struct bytes digest)
{
    enum signature_state state = SIGNATURE_MISSING;
    uint8_t space[DECODED_BYTES_MAX];
    for (struct bytes entry; entry_next(&list, scheme->signature.prefix, &entry);
         state = SIGNATURE_WRONG) {
        const struct bytes given = decode(scheme->encoding, entry, space);
        const bool is_padded = scheme->encoding != ENCODING_BASE64 || entry.size % 4 == 0;
        if (is_padded && given.size == digest.size &&
            sodium_memcmp(given.data, digest.data, given.size) == 0)
            return SIGNATURE_VALID;
    }
    return state;
}

static bool is_recent(struct bytes timestamp, int64_t now_s)
{
    int64_t number = 0;
    for (size_t i = 0; i < timestamp.size; i++) {
        if (timestamp.data[i] < '0' || timestamp.data[i] > '9' || i == MILLISECOND_DIGITS)
            return false;
        number = number * 10 + (timestamp.data[i] - '0');
    }
    const int64_t time_s = timestamp.size == MILLISECOND_DIGITS ? number / 1000 : number;
    return time_s >= now_s - TOLERANCE_S && time_s <= now_s + TOLERANCE_S;
}

static enum signature_state hmac_verify(const struct signature_check *check,
                                        const struct post *post)
{
    static const gnutls_mac_algorithm_t algorithms[] = {[ALGORITHM_SHA256] = GNUTLS_MAC_SHA256,
                                                        [ALGORITHM_SHA1] = GNUTLS_MAC_SHA1,
                                                        [ALGORITHM_SHA512] = GNUTLS_MAC_SHA512};
    const struct scheme *scheme = check->scheme;
    const gnutls_mac_algorithm_t algorithm = algorithms[scheme->algorithm];
    const bool has_time = scheme->timestamp.header != NULL;
    uint8_t space[DECODED_BYTES_MAX], digest[crypto_hash_sha512_BYTES];
    const struct bytes key = key_of(scheme, check->secret, space);
    const struct bytes list = header_of(scheme, post, scheme->signature.header);
    struct bytes timestamp = {0};
    struct bytes times = has_time ? header_of(scheme, post, scheme->timestamp.header) : timestamp;
    gnutls_hmac_hd_t hmac;
    if (list.size == 0 || (has_time && !entry_next(&times, scheme->timestamp.prefix, &timestamp)))
        return SIGNATURE_MISSING;
    if (key.size == 0 || gnutls_hmac_init(&hmac, algorithm, key.data, key.size) < 0)
        return SIGNATURE_WRONG;
    enum signature_state state = content_hash(scheme, post, timestamp, hmac);
    gnutls_hmac_deinit(hmac, digest);
    if (state == SIGNATURE_VALID)
        state = list_verify(scheme, list, bytes_of(digest, gnutls_hmac_get_len(algorithm)));
    return state == SIGNATURE_VALID && has_time && !is_recent(timestamp, check->now_s)
               ? SIGNATURE_EXPIRED
               : state;
}

enum signature_state signature_verify(const struct signature_check *check, const struct post *post)
{
    return check->scheme->kind == SCHEME_TOKEN ? token_verify(check, post)
                                               : hmac_verify(check, post);
}

struct bytes signature_id(const struct scheme *scheme, const struct post *post)
{
    return scheme->id_header != NULL ? header_of(scheme, post, scheme->id_header)
                                     : bytes_of(NULL, 0);
}

bool signature_accepts_secret(const struct scheme *scheme, const char *secret)
{
    uint8_t space[DECODED_BYTES_MAX];
    return key_of(scheme, secret, space).size > 0;
}
