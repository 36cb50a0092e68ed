#include "programs/hooks/token.h"

#include <sodium.h>

#include "programs/hooks/form.h"

enum { SPELLINGS_MAX = 2, ESCAPE_BYTES = 3 };

/* The token that a request presents. */
struct token {
    enum { TOKEN_ABSENT, TOKEN_IN_HEADER, TOKEN_AS_PASSWORD, TOKEN_IN_QUERY } place;
    /* A query has two, as it is and decoded, because people paste a `+` into a URL unescaped. */
    struct bytes spellings[SPELLINGS_MAX];
};

/* ---- finding it ---- */

/* Returns what follows `prefix` in the header Authorization, or an empty view. */
static struct bytes authorization_of(const struct post *post, const char *prefix)
{
    const struct bytes value = post_header(post, "authorization");
    const size_t size = strlen(prefix);

    if (value.size <= size || strncasecmp((const char *)value.data, prefix, size) != 0)
        return bytes_of(NULL, 0);
    return bytes_of(value.data + size, value.size - size);
}

/* Returns the password of Basic authentication (RFC 7617), or an empty view. */
static struct bytes password_of(const struct post *post, struct arena *arena)
{
    const struct bytes digits = authorization_of(post, "Basic ");
    uint8_t *login = digits.size > 0 ? arena_alloc(arena, digits.size) : NULL;
    size_t size = 0;
    if (login == NULL ||
        sodium_base642bin(login, digits.size, (const char *)digits.data, digits.size, "=", &size,
                          NULL, sodium_base64_VARIANT_ORIGINAL_NO_PADDING) != 0)
        return bytes_of(NULL, 0);

    const uint8_t *colon = memchr(login, ':', size);
    return colon != NULL ? bytes_of(colon + 1, (size_t)(login + size - colon - 1))
                         : bytes_of(NULL, 0);
}

static struct token token_find(const struct scheme *scheme, const struct post *post,
                               struct arena *arena)
{
    struct token token;

    if (scheme->token_parameter != NULL) {
        const struct bytes text = form_find(post->query, bytes_string(scheme->token_parameter));
        token = (struct token){TOKEN_IN_QUERY, {text, form_unescape(text, arena)}};
    } else if (scheme->signature.header != NULL) {
        token = (struct token){TOKEN_IN_HEADER, {post_header(post, scheme->signature.header)}};
    } else if (authorization_of(post, "Bearer ").size > 0) {
        token = (struct token){TOKEN_IN_HEADER, {authorization_of(post, "Bearer ")}};
    } else {
        token = (struct token){TOKEN_AS_PASSWORD, {password_of(post, arena)}};
    }
    return token.spellings[0].size > 0 ? token : (struct token){.place = TOKEN_ABSENT};
}

bool token_can_be_password(const struct scheme *scheme)
{
    return scheme->kind == SCHEME_TOKEN && scheme->signature.header == NULL &&
           scheme->token_parameter == NULL;
}

/* ---- verifying it ---- */

/* Compares digests, so that the time does not show the secret's length either. */
static bool is_secret(struct bytes text, struct bytes secret)
{
    uint8_t given[crypto_hash_sha256_BYTES], expected[sizeof given];

    crypto_hash_sha256(given, text.data, text.size);
    crypto_hash_sha256(expected, secret.data, secret.size);
    return sodium_memcmp(given, expected, sizeof given) == 0;
}

enum signature_state token_verify(const struct signature_check *check, const struct post *post)
{
    struct arena arena = {0};
    const struct token token = token_find(check->scheme, post, &arena);
    bool is_valid = false;

    for (size_t i = 0; i < SPELLINGS_MAX && token.spellings[i].size > 0; i++)
        is_valid |= is_secret(token.spellings[i], bytes_string(check->secret));
    arena_done(&arena);

    if (token.place == TOKEN_ABSENT)
        return SIGNATURE_MISSING;
    return is_valid ? SIGNATURE_VALID : SIGNATURE_WRONG;
}

/* ---- hiding it ---- */

/* Advances `*at` past `expected`, of which the value may have any byte percent-encoded. */
static bool text_pass(struct bytes value, size_t *at, struct bytes expected)
{
    for (size_t i = 0; i < expected.size; i++) {
        const size_t left = value.size - *at;
        const char *rest = (const char *)value.data + *at;
        uint8_t decoded;

        if (left >= ESCAPE_BYTES && rest[0] == '%' &&
            sodium_hex2bin(&decoded, 1, rest + 1, 2, NULL, NULL, NULL) == 0 &&
            decoded == expected.data[i])
            *at += ESCAPE_BYTES;
        else if (left > 0 && value.data[*at] == expected.data[i])
            *at += 1;
        else
            return false;
    }
    return true;
}

/* Masks `NAME=TOKEN`, or `:TOKEN@` without a name. A short token alone can be ordinary data. */
static void occurrences_mask(struct buffer *value, struct bytes name, struct bytes token)
{
    const struct bytes all = buffer_bytes(value);
    const struct bytes before = bytes_string(name.size > 0 ? "=" : ":");
    const struct bytes after = bytes_string(name.size > 0 ? "" : "@");

    for (size_t i = 0; i < all.size; i++) {
        size_t start = i;
        if (!text_pass(all, &start, name) || !text_pass(all, &start, before))
            continue;

        size_t end = start;
        if (text_pass(all, &end, token) && text_pass(all, &(size_t){end}, after))
            memset(value->data + start, '*', end - start);
    }
}

void token_mask(const struct scheme *scheme, const struct post *post, struct buffer *value)
{
    struct arena arena = {0};
    if (scheme->kind != SCHEME_TOKEN)
        return;

    const struct token token = token_find(scheme, post, &arena);
    const bool is_from_url = token.place == TOKEN_AS_PASSWORD || token.place == TOKEN_IN_QUERY;
    for (size_t i = 0; is_from_url && i < SPELLINGS_MAX && token.spellings[i].size > 0; i++)
        occurrences_mask(value, bytes_string(scheme->token_parameter), token.spellings[i]);
    arena_done(&arena);
}
