#include "programs/hooks/signature.h"

#include <sodium.h>

enum { TOLERANCE_S = 300, KEY_BYTES_MAX = 256, DIGEST_BYTES = crypto_auth_hmacsha256_BYTES };

/* Writes the HMAC-SHA256 of the parts, joined by dots. */
static void digest_make(struct bytes key, const struct bytes *parts, size_t count,
                        uint8_t digest_out[DIGEST_BYTES])
{
    crypto_auth_hmacsha256_state state;
    crypto_auth_hmacsha256_init(&state, key.data, key.size);
    for (size_t i = 0; i < count; i++) {
        if (i > 0)
            crypto_auth_hmacsha256_update(&state, (const uint8_t *)".", 1);
        if (parts[i].size > 0)
            crypto_auth_hmacsha256_update(&state, parts[i].data, parts[i].size);
    }
    crypto_auth_hmacsha256_final(&state, digest_out);
}

/* Finds the next entry that starts with `prefix` in a list with commas or spaces, and gives the
 * rest of that entry. */
static bool entry_next(struct bytes *list, const char *prefix, struct bytes *value_out)
{
    while (list->size > 0) {
        const bool is_found = bytes_have_prefix(*list, bytes_string(prefix));
        const size_t start = is_found ? strlen(prefix) : 0;
        size_t end = start;
        while (end < list->size && list->data[end] != ',' && list->data[end] != ' ')
            end++;
        *value_out = bytes_of(list->data + start, end - start);
        end += end < list->size;
        *list = bytes_of(list->data + end, list->size - end);
        if (is_found)
            return true;
    }
    return false;
}

static enum signature_state list_verify(struct bytes list, const char *prefix, const char *expected)
{
    enum signature_state state = SIGNATURE_MISSING;
    for (struct bytes given; entry_next(&list, prefix, &given); state = SIGNATURE_WRONG)
        if (given.size == strlen(expected) && sodium_memcmp(given.data, expected, given.size) == 0)
            return SIGNATURE_VALID;
    return state;
}

static enum signature_state hex_verify(const char *secret, const struct bytes *parts, size_t count,
                                       struct bytes list, const char *prefix)
{
    uint8_t digest[DIGEST_BYTES];
    char expected[2 * DIGEST_BYTES + 1];
    digest_make(bytes_of(secret, strlen(secret)), parts, count, digest);
    sodium_bin2hex(expected, sizeof expected, digest, sizeof digest);
    return list_verify(list, prefix, expected);
}

static enum signature_state age_check(enum signature_state state, struct bytes timestamp,
                                      int64_t now_s)
{
    int64_t time_s = 0;
    if (state != SIGNATURE_VALID)
        return state;
    for (size_t i = 0; i < timestamp.size; i++) {
        if (timestamp.data[i] < '0' || timestamp.data[i] > '9' || time_s > now_s)
            return SIGNATURE_EXPIRED;
        time_s = time_s * 10 + (timestamp.data[i] - '0');
    }
    return time_s >= now_s - TOLERANCE_S && time_s <= now_s + TOLERANCE_S ? SIGNATURE_VALID
                                                                          : SIGNATURE_EXPIRED;
}

/* ---- Standard Webhooks ---- */

/* Svix sends the same headers under its own names. */
static struct bytes standard_header(const struct post *post, const char *name, const char *alias)
{
    const struct bytes value = post_header(post, name);
    return value.size > 0 ? value : post_header(post, alias);
}

/* Returns an empty view if the secret is not base64. */
static struct bytes standard_key(const char *secret, uint8_t room[KEY_BYTES_MAX])
{
    size_t size = 0;
    if (bytes_have_prefix(bytes_string(secret), BYTES_LITERAL("whsec_")))
        secret += strlen("whsec_");
    const bool is_valid = sodium_base642bin(room, KEY_BYTES_MAX, secret, strlen(secret), "=", &size,
                                            NULL, sodium_base64_VARIANT_ORIGINAL_NO_PADDING) == 0;
    return bytes_of(room, is_valid ? size : 0);
}

static enum signature_state standard_verify(const struct signature_check *check,
                                            const struct post *post)
{
    uint8_t room[KEY_BYTES_MAX], digest[DIGEST_BYTES];
    char expected[2 * DIGEST_BYTES];
    const struct bytes key = standard_key(check->secret, room);
    const struct bytes list = standard_header(post, "webhook-signature", "svix-signature");
    const struct bytes parts[] = {signature_id(SCHEME_STANDARD, post),
                                  standard_header(post, "webhook-timestamp", "svix-timestamp"),
                                  post->body};
    if (parts[0].size == 0 || parts[1].size == 0)
        return SIGNATURE_MISSING;
    if (key.size == 0)
        return SIGNATURE_WRONG;
    digest_make(key, parts, 3, digest);
    sodium_bin2base64(expected, sizeof expected, digest, sizeof digest,
                      sodium_base64_VARIANT_ORIGINAL);
    return age_check(list_verify(list, "v1,", expected), parts[1], check->now_s);
}

/* ---- the others ---- */

static enum signature_state stripe_verify(const struct signature_check *check,
                                          const struct post *post)
{
    const struct bytes list = post_header(post, "stripe-signature");
    struct bytes rest = list, parts[] = {{NULL, 0}, post->body};
    if (!entry_next(&rest, "t=", &parts[0]))
        return SIGNATURE_MISSING;
    return age_check(hex_verify(check->secret, parts, 2, list, "v1="), parts[0], check->now_s);
}

/* Compares digests, so that the time does not show the secret's length either. */
static enum signature_state token_verify(const struct signature_check *check,
                                         const struct post *post)
{
    const size_t skipped = check->header != NULL ? 0 : strlen("Bearer ");
    const struct bytes secret = bytes_string(check->secret);
    const struct bytes value = post_header(post, skipped > 0 ? "authorization" : check->header);
    uint8_t given[DIGEST_BYTES], expected[DIGEST_BYTES];
    if (value.size <= skipped || strncasecmp((const char *)value.data, "Bearer ", skipped) != 0)
        return SIGNATURE_MISSING;
    crypto_hash_sha256(given, value.data + skipped, value.size - skipped);
    crypto_hash_sha256(expected, secret.data, secret.size);
    return sodium_memcmp(given, expected, sizeof given) == 0 ? SIGNATURE_VALID : SIGNATURE_WRONG;
}

enum signature_state signature_verify(const struct signature_check *check, const struct post *post)
{
    switch (check->scheme) {
    case SCHEME_STANDARD:
        return standard_verify(check, post);
    case SCHEME_GITHUB:
        return hex_verify(check->secret, &post->body, 1, post_header(post, "x-hub-signature-256"),
                          "sha256=");
    case SCHEME_STRIPE:
        return stripe_verify(check, post);
    case SCHEME_TOKEN:
        return token_verify(check, post);
    }
    return SIGNATURE_WRONG;
}

struct bytes signature_id(enum scheme scheme, const struct post *post)
{
    return scheme == SCHEME_STANDARD ? standard_header(post, "webhook-id", "svix-id")
                                     : bytes_of(NULL, 0);
}

bool signature_accepts_secret(enum scheme scheme, const char *secret)
{
    uint8_t room[KEY_BYTES_MAX];
    return scheme != SCHEME_STANDARD || standard_key(secret, room).size > 0;
}
