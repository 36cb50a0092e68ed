#include "programs/sso/login.h"

#include <sodium.h>

#include "programs/common/shell/sso_protocol.h"
#include "programs/sso/claims.h"
#include "programs/sso/fetch.h"
#include "programs/sso/url.h"
#include "proto/messages/key_text.h"

static void form_copy(struct buffer *form, const char *name, struct bytes query, const char *key)
{
    form_append(form, name, value_map_string(query, bytes_string(key)));
}

/* Frees the form. */
static void url_write(struct bytes endpoint, struct buffer *form, struct buffer *out)
{
    buffer_append(out, endpoint.data, endpoint.size);
    buffer_append(out, memchr(endpoint.data, '?', endpoint.size) != NULL ? "&" : "?", 1);
    buffer_append(out, form->data, form->size);
    out->is_failed |= form->is_failed;
    buffer_done(form);
}

void login_url_write(const struct issuer *issuer, struct bytes discovery, struct bytes query,
                     struct buffer *out)
{
    const struct bytes endpoint =
        value_map_string(discovery, BYTES_LITERAL("authorization_endpoint"));
    const struct bytes verifier = value_map_string(query, BYTES_LITERAL("verifier"));
    uint8_t digest[crypto_hash_sha256_BYTES];
    char challenge[KEY_TEXT_BYTES];
    struct buffer form = {0};
    (void)crypto_hash_sha256(digest, verifier.data, verifier.size);
    key_format(digest, challenge);
    form_append(&form, "response_type", BYTES_LITERAL("code"));
    form_append(&form, "client_id", bytes_string(issuer->login->client_id));
    form_append(&form, "redirect_uri", bytes_string(issuer->login->redirect_url));
    form_append(&form, "scope", bytes_string(issuer->login->scope));
    form_copy(&form, "state", query, "state");
    form_copy(&form, "nonce", query, "nonce");
    form_append(&form, "code_challenge", bytes_string(challenge));
    form_append(&form, "code_challenge_method", BYTES_LITERAL("S256"));
    url_write(endpoint, &form, out);
}

/* Okta requires the hint. Entra ID, whose tokens can be too large for it, does not. */
void login_logout_url_write(const struct issuer *issuer, struct bytes discovery,
                            struct bytes id_token, struct buffer *out)
{
    static const char hint[] = "&id_token_hint=";
    const char *callback = issuer->login->redirect_url;
    struct buffer form = {0};
    form_append(&form, "client_id", bytes_string(issuer->login->client_id));
    form_append(&form, "post_logout_redirect_uri",
                bytes_of(callback, strlen(callback) - strlen(SSO_CALLBACK_PATH) + 1));
    url_write(value_map_string(discovery, BYTES_LITERAL("end_session_endpoint")), &form, out);
    if (out->size + strlen(hint) + id_token.size > SSO_LOGOUT_URL_BYTES_MAX)
        return;
    buffer_append(out, hint, strlen(hint));
    url_escape(id_token, out);
}

/* A provider that lists no methods supports Basic (OpenID Connect Discovery, section 3). */
static bool supports_basic(struct bytes discovery)
{
    const struct bytes methods = value_member(discovery, "token_endpoint_auth_methods_supported");
    struct bytes element, name;
    if (value_kind_of(methods) != VALUE_ARRAY)
        return true;
    for (struct node_elements all = node_elements_of(methods); node_element_next(&all, &element);)
        if (value_string(element, &name) && bytes_equal(name, BYTES_LITERAL("client_secret_basic")))
            return true;
    return false;
}

static const char *text_take(struct buffer *text, struct arena *arena)
{
    const char *copy = text->is_failed ? NULL : arena_string(arena, buffer_bytes(text));
    buffer_done(text);
    return copy;
}

enum pawl_error login_redeem(const struct issuer *issuer, struct bytes discovery,
                             struct bytes query, struct arena *arena,
                             struct login_tokens *tokens_out, struct pawl_diag *diag)
{
    const struct secret_source *source = &issuer->login->client_secret;
    struct fetch fetch = {.ca_file = issuer->ca_file};
    struct buffer form = {0}, basic = {0};
    const char *secret = NULL;
    struct bytes response;
    if (source->path != NULL || source->variable != NULL)
        TRY(secret_source_read(source, arena, &secret, diag));
    const bool uses_basic = secret != NULL && supports_basic(discovery);
    form_append(&form, "grant_type", BYTES_LITERAL("authorization_code"));
    form_copy(&form, "code", query, "code");
    form_copy(&form, "code_verifier", query, "verifier");
    form_append(&form, "redirect_uri", bytes_string(issuer->login->redirect_url));
    if (uses_basic) { /* RFC 6749, section 2.3.1 */
        url_escape(bytes_string(issuer->login->client_id), &basic);
        buffer_append(&basic, ":", 1);
        url_escape(bytes_string(secret), &basic);
        fetch.basic = text_take(&basic, arena);
    } else {
        form_append(&form, "client_id", bytes_string(issuer->login->client_id));
        if (secret != NULL)
            form_append(&form, "client_secret", bytes_string(secret));
    }
    fetch.form = text_take(&form, arena);
    fetch.url = arena_string(arena, value_map_string(discovery, BYTES_LITERAL("token_endpoint")));
    if (fetch.form == NULL || fetch.url == NULL || (uses_basic && fetch.basic == NULL))
        return PAWL_E_NO_MEMORY;
    TRY(fetch_json(&fetch, arena, &response, diag));
    tokens_out->access = value_map_string(response, BYTES_LITERAL("access_token"));
    tokens_out->id = value_map_string(response, BYTES_LITERAL("id_token"));
    if (tokens_out->id.size == 0)
        return diag_fail(diag, PAWL_E_UNAUTHENTICATED, "the provider returned no ID token");
    return PAWL_OK;
}

enum pawl_error login_claims_fetch(const struct issuer *issuer, struct bytes discovery,
                                   struct bytes access_token, struct arena *arena,
                                   struct bytes *claims, struct pawl_diag *diag)
{
    const struct bytes endpoint = value_map_string(discovery, BYTES_LITERAL("userinfo_endpoint"));
    struct fetch fetch = {.url = arena_string(arena, endpoint),
                          .ca_file = issuer->ca_file,
                          .bearer = arena_string(arena, access_token)};
    struct bytes response;
    if (fetch.url == NULL || fetch.bearer == NULL)
        return PAWL_E_NO_MEMORY;
    if (issuer->login->reads_user_info) {
        TRY(fetch_json(&fetch, arena, &response, diag));
        TRY(claims_add_user_info(claims, response, arena, diag));
    }
    if (issuer->login->groups_url == NULL || !claims_have_group_overage(*claims))
        return PAWL_OK;
    fetch.url = issuer->login->groups_url;
    fetch.json = "{\"securityEnabledOnly\":false}";
    TRY(fetch_json(&fetch, arena, &response, diag));
    const struct bytes groups = value_member(response, "value");
    if (value_kind_of(groups) != VALUE_ARRAY || value_member(response, "@odata.nextLink").size > 0)
        return diag_fail(diag, PAWL_E_NOT_READY, "%s did not return a complete list of groups",
                         fetch.url);
    return claims_set(claims, "groups", groups, arena);
}
