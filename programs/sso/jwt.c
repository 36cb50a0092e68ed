#include "programs/sso/jwt.h"

#include <cjose/jws.h>
#include <sodium.h>

#include "programs/common/resources/document.h"
#include "proto/text/json.h"

enum { RSA_BITS_MIN = 2048, NOT_BEFORE_LEEWAY_S = 60 };

#define REJECT(diag, ...) diag_fail((diag), PAWL_E_UNAUTHENTICATED, __VA_ARGS__)
#define SECONDS_MAX       1e12

static bool string_is(struct bytes map, const char *key, const char *expected)
{
    return bytes_equal(value_member_string(map, key), bytes_string(expected));
}

/* Decodes the part before the next dot into a map, and advances `rest` past the dot. */
static bool part_decode(struct bytes *rest, struct arena *arena, struct bytes *map_out)
{
    const uint8_t *dot = rest->size > 0 ? memchr(rest->data, '.', rest->size) : NULL;
    if (dot == NULL)
        return false;
    const size_t text_size = (size_t)(dot - rest->data);
    uint8_t *json = arena_alloc(arena, text_size + 1);
    struct buffer value = {0};
    size_t size;
    const bool is_json =
        json != NULL &&
        sodium_base642bin(json, text_size, (const char *)rest->data, text_size, NULL, &size, NULL,
                          sodium_base64_VARIANT_URLSAFE_NO_PADDING) == 0 &&
        json_read(bytes_of(json, size), NULL, &value, NULL) == PAWL_OK;
    *map_out = is_json ? arena_copy(arena, buffer_bytes(&value)) : bytes_of(NULL, 0);
    buffer_done(&value);
    *rest = bytes_of(dot + 1, rest->size - text_size - 1);
    return map_out->data != NULL && value_kind_of(*map_out) == VALUE_MAP;
}

/* Returns the type of the keys of an accepted algorithm, or NULL. */
static const char *key_type_of(struct bytes algorithm)
{
    static const char *const accepted[] = {"RS256", "RS384", "RS512", "PS256", "PS384",
                                           "PS512", "ES256", "ES384", "ES512"};
    for (size_t i = 0; i < sizeof accepted / sizeof accepted[0]; i++)
        if (bytes_equal(algorithm, bytes_string(accepted[i])))
            return accepted[i][0] == 'E' ? "EC" : "RSA";
    return NULL;
}

enum pawl_error jwt_parse(struct bytes text, struct arena *arena, struct jwt *jwt_out,
                          struct pawl_diag *diag)
{
    struct bytes rest = text;
    *jwt_out = (struct jwt){.text = text};
    if (!part_decode(&rest, arena, &jwt_out->header) ||
        !part_decode(&rest, arena, &jwt_out->claims))
        return REJECT(diag, "the token is not a well-formed JWT");
    const struct bytes algorithm = value_member_string(jwt_out->header, "alg");
    if (rest.size == 0 || bytes_equal(algorithm, BYTES_LITERAL("none")))
        return REJECT(diag, "the token is unsigned");
    if (key_type_of(algorithm) == NULL)
        return REJECT(diag,
                      "the token's algorithm '%.*s' is not accepted; use RS256, PS256 or ES256",
                      TEXT_OF(algorithm));
    if (value_member(jwt_out->header, "crit").size > 0)
        return REJECT(diag, "the token requires extensions ('crit') that are not supported");
    return PAWL_OK;
}

static bool key_fits(struct bytes key, struct bytes header)
{
    const struct bytes algorithm = value_member_string(header, "alg"),
                       id = value_member_string(header, "kid");
    return string_is(key, "kty", key_type_of(algorithm)) &&
           (id.size == 0 || bytes_equal(id, value_member_string(key, "kid"))) &&
           (value_member(key, "use").size == 0 || string_is(key, "use", "sig")) &&
           (value_member(key, "alg").size == 0 ||
            bytes_equal(value_member_string(key, "alg"), algorithm));
}

/* Returns NULL for a malformed or weak key. */
static cjose_jwk_t *key_import(struct bytes key)
{
    struct buffer json = {0};
    cjose_err error;
    json_write(key, JSON_COMPACT, &json);
    cjose_jwk_t *imported =
        json.is_failed ? NULL : cjose_jwk_import((const char *)json.data, json.size, &error);
    buffer_done(&json);
    if (imported == NULL || !string_is(key, "kty", "RSA") ||
        cjose_jwk_get_keysize(imported, &error) >= RSA_BITS_MIN)
        return imported;
    (void)cjose_jwk_release(imported);
    return NULL;
}

static bool is_signed_with(struct bytes text, const cjose_jwk_t *key)
{
    cjose_err error;
    cjose_jws_t *signed_text = cjose_jws_import((const char *)text.data, text.size, &error);
    const bool is_valid = signed_text != NULL && cjose_jws_verify(signed_text, key, &error);
    cjose_jws_release(signed_text);
    return is_valid;
}

enum pawl_error jwt_verify(const struct jwt *jwt, struct bytes keys, struct pawl_diag *diag)
{
    const struct bytes id = value_member_string(jwt->header, "kid");
    const struct bytes algorithm = value_member_string(jwt->header, "alg");
    bool has_key = false;
    struct bytes key;
    for (struct node_elements all = node_elements_of(keys); node_element_next(&all, &key);) {
        cjose_jwk_t *imported = key_fits(key, jwt->header) ? key_import(key) : NULL;
        if (imported == NULL)
            continue;
        const bool is_valid = is_signed_with(jwt->text, imported);
        (void)cjose_jwk_release(imported);
        if (is_valid)
            return PAWL_OK;
        has_key = true;
    }
    if (has_key)
        return REJECT(diag, "the token's signature is invalid");
    return REJECT(diag, "the issuer publishes no usable %.*s signing key with the ID '%.*s'",
                  TEXT_OF(algorithm), TEXT_OF(id));
}

static bool seconds_read(struct bytes value, double *seconds_out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    if (value_next(&cursor, &head) != PAWL_OK ||
        (head.kind != VALUE_INTEGER && head.kind != VALUE_FLOAT))
        return false;
    const double seconds = head.kind == VALUE_FLOAT ? head.real : (double)head.integer;
    *seconds_out = seconds < 0 ? 0 : seconds < SECONDS_MAX ? seconds : SECONDS_MAX;
    return true;
}

static enum pawl_error times_check(struct bytes claims, uint64_t now_ms, uint64_t *left_ms_out,
                                   struct pawl_diag *diag)
{
    const struct bytes not_before = value_member(claims, "nbf");
    const double now_s = (double)now_ms / 1000;
    double start_s = 0, end_s;
    if (!seconds_read(value_member(claims, "exp"), &end_s))
        return REJECT(diag, "the token has no expiry time ('exp')");
    if (not_before.size > 0 && !seconds_read(not_before, &start_s))
        return REJECT(diag, "the token's 'nbf' is not a time");
    const uint64_t end_ms = (uint64_t)(end_s * 1000);
    if (end_ms <= now_ms)
        return REJECT(diag, "the token expired %.0f s ago", now_s - end_s);
    if (start_s > now_s + NOT_BEFORE_LEEWAY_S)
        return REJECT(diag, "the token is not valid for another %.0f s", start_s - now_s);
    *left_ms_out = end_ms - now_ms;
    return PAWL_OK;
}

static bool is_audience(struct bytes text, const char *const *expected)
{
    while (*expected != NULL && !bytes_equal(text, bytes_string(*expected)))
        expected++;
    return *expected != NULL;
}

static enum pawl_error audience_check(struct bytes audience, const char *const *expected,
                                      struct pawl_diag *diag)
{
    struct bytes element, text = BYTES_LITERAL("");
    if (value_string(audience, &text) && is_audience(text, expected))
        return PAWL_OK;
    if (value_kind_of(audience) == VALUE_ARRAY)
        for (struct node_elements all = node_elements_of(audience);
             node_element_next(&all, &element);)
            if (value_string(element, &text) && is_audience(text, expected))
                return PAWL_OK;
    return REJECT(diag, "the token is for the audience '%.*s', not for '%s'%s", TEXT_OF(text),
                  expected[0], expected[1] != NULL ? " or another configured one" : "");
}

enum pawl_error jwt_claims_check(struct bytes claims, const struct jwt_expectation *expected,
                                 uint64_t *left_ms_out, struct pawl_diag *diag)
{
    const struct bytes issuer = value_member_string(claims, "iss");
    if (!string_is(claims, "iss", expected->issuer))
        return REJECT(diag, "the token is from the issuer '%.*s', not from '%s'", TEXT_OF(issuer),
                      expected->issuer);
    TRY(audience_check(value_member(claims, "aud"), expected->audiences, diag));
    TRY(times_check(claims, expected->now_ms, left_ms_out, diag));
    if (value_member_string(claims, "sub").size == 0)
        return REJECT(diag, "the token has no subject ('sub')");
    if (expected->nonce.data == NULL)
        return PAWL_OK;
    if (expected->nonce.size == 0 ||
        !bytes_equal(value_member_string(claims, "nonce"), expected->nonce))
        return REJECT(diag, "the token's nonce belongs to another login");
    if (value_member(claims, "azp").size > 0 && !string_is(claims, "azp", expected->audiences[0]))
        return REJECT(diag, "the token was issued to another client ('azp')");
    return PAWL_OK;
}
