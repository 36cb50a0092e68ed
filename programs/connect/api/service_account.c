#include "programs/connect/api/service_account.h"

#include <gnutls/abstract.h>
#include <sodium.h>
#include <stdlib.h>

#include "programs/connect/call/values.h"
#include "proto/text/json.h"
#include "proto/value/counted.h"

enum { ASSERTION_LIFETIME_S = 3600 };

/* GnuTLS only reads the data, although its type is not const. */
static gnutls_datum_t datum_of(struct bytes text)
{
    const union {
        const uint8_t *given;
        unsigned char *taken;
    } data = {.given = text.data};

    return (gnutls_datum_t){data.taken, (unsigned)text.size};
}

/* Returns NULL unless `pem` is an unencrypted RSA key. */
static gnutls_privkey_t key_import(struct bytes pem)
{
    const gnutls_datum_t datum = datum_of(pem);
    gnutls_privkey_t key;
    if (gnutls_privkey_init(&key) < 0)
        return NULL;

    if (gnutls_privkey_import_x509_raw(key, &datum, GNUTLS_X509_FMT_PEM, NULL, 0) >= 0 &&
        gnutls_privkey_get_pk_algorithm(key, NULL) == GNUTLS_PK_RSA)
        return key;
    gnutls_privkey_deinit(key);
    return NULL;
}

enum pawl_error service_account_read(struct arena *arena, struct bytes text,
                                     struct service_account *account_out, struct pawl_diag *diag)
{
    struct bytes file;
    if (json_value_of(arena, text, NULL, &file, NULL) == PAWL_E_NO_MEMORY)
        return PAWL_E_NO_MEMORY;

    const struct bytes token_url = value_map_string(file, KEY("token_uri"));
    *account_out =
        (struct service_account){.email = value_map_string(file, KEY("client_email")),
                                 .key_id = value_map_string(file, KEY("private_key_id")),
                                 .private_key = value_map_string(file, KEY("private_key")),
                                 .token_url = arena_string(arena, token_url)};
    if (account_out->email.size == 0 || account_out->private_key.size == 0 || token_url.size == 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "this is not the JSON key of a service account, which has "
                         "'client_email', 'private_key' and 'token_uri'");

    gnutls_privkey_t key = key_import(account_out->private_key);
    if (key == NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "the 'private_key' of the service account is not an RSA key in PEM");
    gnutls_privkey_deinit(key);
    return account_out->token_url != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static void base64_append(struct bytes data, struct buffer *out)
{
    const int variant = sodium_base64_VARIANT_URLSAFE_NO_PADDING;
    const size_t size = sodium_base64_encoded_len(data.size, variant);
    char *text = malloc(size);

    out->is_failed |= text == NULL;
    if (text != NULL)
        buffer_append(out, sodium_bin2base64(text, size, data.data, data.size, variant), size - 1);
    free(text);
}

/* Appends a part of the token, and frees `value`. */
static void part_take(struct buffer *value, struct buffer *out)
{
    struct buffer json = {0};

    if (!value->is_failed)
        json_write(buffer_bytes(value), JSON_COMPACT, &json);
    base64_append(buffer_bytes(&json), out);
    out->is_failed |= value->is_failed || json.is_failed;
    buffer_done(&json);
    buffer_done(value);
}

static void header_append(const struct service_account *account, struct buffer *out)
{
    struct buffer header = {0};

    const struct counted map = counted_map(&header);
    pack_pair_string(&header, "alg", KEY("RS256"));
    pack_pair_string(&header, "typ", KEY("JWT"));
    if (account->key_id.size > 0)
        pack_pair_string(&header, "kid", account->key_id);
    counted_close(map);
    part_take(&header, out);
}

static void claims_append(const struct service_account *account, struct bytes scopes,
                          struct bytes subject, uint64_t now_s, struct buffer *out)
{
    struct buffer claims = {0}, joined = {0};
    struct bytes scope;
    for (struct value_cursor rest = elements_of(scopes); element_next(&rest, &scope);) {
        buffer_append(&joined, " ", joined.size > 0);
        value_text_append(scope, &joined);
    }

    const struct counted map = counted_map(&claims);
    pack_pair_string(&claims, "iss", account->email);
    pack_pair_string(&claims, "scope", buffer_bytes(&joined));
    pack_pair_string(&claims, "aud", bytes_string(account->token_url));
    pack_pair_unsigned(&claims, "iat", now_s);
    pack_pair_unsigned(&claims, "exp", now_s + ASSERTION_LIFETIME_S);
    if (subject.size > 0)
        pack_pair_string(&claims, "sub", subject);
    counted_close(map);

    claims.is_failed |= joined.is_failed;
    buffer_done(&joined);
    part_take(&claims, out);
}

enum pawl_error service_account_sign(const struct service_account *account, struct bytes scopes,
                                     struct bytes subject, uint64_t now_s, struct buffer *out)
{
    header_append(account, out);
    buffer_append(out, ".", 1);
    claims_append(account, scopes, subject, now_s, out);

    gnutls_privkey_t key = key_import(account->private_key);
    if (key == NULL)
        return PAWL_E_INVALID;

    const gnutls_datum_t content = datum_of(buffer_bytes(out));
    gnutls_datum_t signature;
    const int result =
        gnutls_privkey_sign_data2(key, GNUTLS_SIGN_RSA_SHA256, 0, &content, &signature);
    gnutls_privkey_deinit(key);
    if (result < 0)
        return PAWL_E_INVALID;

    buffer_append(out, ".", 1);
    base64_append(bytes_of(signature.data, signature.size), out);
    gnutls_free(signature.data);
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}
