#include "programs/sso/service.h"

#include <sodium.h>
#include <stdlib.h>

#include "client/lib/answer.h"
#include "programs/common/shell/sso_protocol.h"
#include "programs/sso/grant.h"
#include "programs/sso/login.h"
#include "proto/messages/key_text.h"
#include "proto/reasons/reasons.h"
#include "runtime/clock.h"
#include "runtime/log.h"

/* A token that lasts longer is exchanged again, so that changed rules reach it. */
enum { TOKEN_LIFE_MS_MAX = 24 * 3600 * 1000 };

struct exchange {
    struct service *service;
    struct arena arena;
    bool is_login;
    bool wants_scoped_key;
    struct buffer logout_url;
    struct provider *provider; /* NULL until it is known */
    struct bytes subject;      /* empty until the signature is verified */
    struct grant grant;
    uint64_t life_ms;
};

static enum pawl_error provider_find(struct service *service, struct bytes url, bool needs_login,
                                     struct provider **provider_out, struct pawl_diag *diag)
{
    for (size_t i = 0; i < service->provider_count; i++) {
        const struct issuer *issuer = service->providers[i].issuer;
        if ((!needs_login || issuer->login != NULL) &&
            (bytes_equal(url, bytes_string(issuer->url)) || (needs_login && url.size == 0))) {
            *provider_out = &service->providers[i];
            return PAWL_OK;
        }
    }
    if (needs_login)
        return diag_fail(diag, PAWL_E_NOT_FOUND, "no login is configured for the issuer '%.*s'",
                         TEXT_OF(url));
    return diag_fail(diag, PAWL_E_UNAUTHENTICATED, "the token's issuer '%.*s' is not trusted",
                     TEXT_OF(url));
}

/* ---- credentials ---- */

static struct bytes answer_take(struct pawl_answer *answer, struct arena *arena)
{
    size_t size;
    const void *data = pawl_answer_msgpack(answer, &size);
    const struct bytes copy = arena_copy(arena, bytes_of(data, size));
    pawl_answer_free(answer);
    return copy;
}

enum pawl_error service_credential_read(struct service *service, struct arena *arena,
                                        struct bytes *credential_out, struct pawl_diag *diag)
{
    struct pawl_answer *answer = NULL;
    struct pawl_diag cause = {0};
    struct bytes element, permission;
    if (pawl_whoami(service->pawl, &answer, &cause) != PAWL_OK)
        return diag_fail(diag, PAWL_E_NOT_READY, "cannot use the cluster: %s", cause.text);
    *credential_out = answer_take(answer, arena);
    if (credential_out->data == NULL)
        return PAWL_E_NO_MEMORY;
    for (struct node_elements all = node_elements_of(value_member(*credential_out, "can"));
         node_element_next(&all, &element);)
        if (value_string(element, &permission) &&
            bytes_have_prefix(permission, BYTES_LITERAL("issue:")))
            return PAWL_OK;
    return diag_fail(diag, PAWL_E_NOT_READY,
                     "the credential of pawl sso is missing a permission such as issue:sso:*");
}

struct key_pair {
    uint8_t secret[KEY_BYTES], public_key[KEY_BYTES];
};

struct keys {
    uint8_t subject[PAWL_SUBJECT_BYTES];
    struct key_pair primary; /* the same for all sessions of the subject, until it is blocked */
    struct key_pair scoped;  /* the same for all its tokens with equal permissions and groups */
};

static int text_compare(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static void text_hash(crypto_generichash_state *state, const char *text)
{
    (void)crypto_generichash_update(state, (const uint8_t *)text, strlen(text) + 1);
}

static void keys_derive(const struct exchange *exchange, uint64_t generation, struct keys *keys)
{
    const struct channel_key *key = &exchange->service->identity_key;
    struct grant grant = exchange->grant;
    crypto_generichash_state state;
    (void)crypto_generichash_init(&state, NULL, 0, sizeof keys->subject);
    text_hash(&state, exchange->provider->issuer->url);
    (void)crypto_generichash_update(&state, exchange->subject.data, exchange->subject.size);
    (void)crypto_generichash_final(&state, keys->subject, sizeof keys->subject);

    /* The first generation has the key of earlier releases, whose sessions continue. */
    uint8_t number[sizeof generation];
    be64_put(number, generation);
    (void)crypto_generichash_init(&state, key->bytes, sizeof key->bytes, KEY_BYTES);
    (void)crypto_generichash_update(&state, keys->subject, sizeof keys->subject);
    (void)crypto_generichash_update(&state, number, generation > 1 ? sizeof number : 0);
    (void)crypto_generichash_final(&state, keys->primary.secret, KEY_BYTES);
    (void)crypto_scalarmult_base(keys->primary.public_key, keys->primary.secret);

    qsort((void *)grant.groups, grant.group_count, sizeof grant.groups[0], text_compare);
    (void)crypto_generichash_init(&state, key->bytes, sizeof key->bytes, KEY_BYTES);
    (void)crypto_generichash_update(&state, keys->subject, sizeof keys->subject);
    text_hash(&state, grant.permissions);
    for (size_t i = 0; i < grant.group_count; i++)
        text_hash(&state, grant.groups[i]);
    (void)crypto_generichash_final(&state, keys->scoped.secret, KEY_BYTES);
    (void)crypto_scalarmult_base(keys->scoped.public_key, keys->scoped.secret);
}

static bool is_about_the_identity(enum pawl_error error)
{
    return error == PAWL_E_FORBIDDEN || error == PAWL_E_CONFLICT || error == PAWL_E_EXISTS ||
           error == PAWL_E_INVALID;
}

/* Only the cluster knows how often the subject was blocked. `credential` points into `keys_out`. */
static enum pawl_error current_keys_issue(const struct exchange *exchange,
                                          struct pawl_issued_credential *credential,
                                          struct keys *keys_out, struct pawl_answer **answer_out,
                                          struct pawl_diag *diag)
{
    for (;;) {
        keys_derive(exchange, credential->generation, keys_out);
        const enum pawl_error error =
            pawl_credential_issue(exchange->service->pawl, credential, answer_out, diag);
        if (error == PAWL_OK)
            return PAWL_OK;

        const struct reason reason = answer_reason(*answer_out);
        int64_t current = 0;
        if (reason_is(reason, REASON_CREDENTIAL_KEY_REVOKED))
            (void)value_integer(value_member(reason.values, "generation"), &current);
        pawl_answer_free(*answer_out);
        *answer_out = NULL;
        if (current <= (int64_t)credential->generation)
            return error;
        credential->generation = (uint64_t)current;
    }
}

/* The caller erases the keys. */
static enum pawl_error credential_issue(struct exchange *exchange, struct keys *keys_out,
                                        struct bytes *answer_out, struct pawl_diag *diag)
{
    struct grant *grant = &exchange->grant;
    struct pawl_issued_credential credential = {
        .size = sizeof credential,
        .name = grant->name,
        .kind = exchange->is_login ? PAWL_CREDENTIAL_PERSON : PAWL_CREDENTIAL_SERVICE,
        .subject = keys_out->subject,
        .key = keys_out->primary.public_key,
        .can = grant->permissions,
        .email = grant->email,
        .groups = grant->groups,
        .group_count = grant->group_count,
        .life_ms = exchange->life_ms,
        .generation = 1,
        .scoped_key = exchange->wants_scoped_key ? keys_out->scoped.public_key : NULL};
    struct pawl_answer *answer = NULL;
    struct pawl_diag cause = {0};
    const enum pawl_error error =
        current_keys_issue(exchange, &credential, keys_out, &answer, &cause);
    if (error != PAWL_OK)
        return diag_fail(diag, is_about_the_identity(error) ? PAWL_E_FORBIDDEN : PAWL_E_NOT_READY,
                         "the cluster did not issue the credential %s: %s", grant->name,
                         cause.text);
    *answer_out = answer_take(answer, &exchange->arena);
    return answer_out->data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static void reply_write(struct exchange *exchange, const struct keys *keys, struct bytes answer,
                        struct buffer *reply)
{
    const struct bytes name = value_map_string(answer, BYTES_LITERAL("name"));
    const bool is_scoped = value_map_is_true(answer, BYTES_LITERAL("scoped"));
    struct grant *grant = &exchange->grant;
    grant->name = arena_string(&exchange->arena, name);
    if (!exchange->is_login && !is_scoped && grant->warning.text[0] == '\0')
        (void)diag_fail(&grant->warning, PAWL_E_VERSION,
                        "all tokens of the subject share these permissions until the cluster and "
                        "the gateway are upgraded");
    pack_map(reply, 5);
    pack_pair_string(reply, "name", name);
    pack_pair_unsigned(reply, "lifeMs", exchange->life_ms);
    pack_pair_string(reply, "logoutUrl", buffer_bytes(&exchange->logout_url));
    pack_text(reply, "secret");
    pack_binary(reply, bytes_of(is_scoped ? keys->scoped.secret : keys->primary.secret, KEY_BYTES));
    pack_text(reply, "identity");
    pack_binary(reply, bytes_of(keys->primary.secret, KEY_BYTES));
    reply->is_failed |= exchange->logout_url.is_failed;
}

static enum pawl_error claims_accept(struct exchange *exchange, struct bytes claims,
                                     struct buffer *reply, struct pawl_diag *diag)
{
    struct grant *grant = &exchange->grant;
    struct bytes own = {0}, answer = {0};
    struct pawl_diag cause = {0};
    struct keys keys;
    TRY(service_credential_read(exchange->service, &exchange->arena, &own, diag));
    const struct grant_input input = {claims, value_member(own, "groups"), clock_wall_ms()};
    enum pawl_error error =
        grant_decide(exchange->provider->issuer, &input, &exchange->arena, grant, diag);
    if (error == PAWL_OK) {
        error = credential_issue(exchange, &keys, &answer, diag);
    } else if (error == PAWL_E_FORBIDDEN && exchange->is_login && grant->name != NULL) {
        grant->permissions = ""; /* the person has lost access, in all sessions */
        if (credential_issue(exchange, &keys, &answer, &cause) != PAWL_OK)
            log_print("warn", "earlier sessions may continue: %s", cause.text);
    }
    if (error == PAWL_OK)
        reply_write(exchange, &keys, answer, reply);
    sodium_memzero(&keys, sizeof keys);
    return error;
}

/* Sets the subject and the lifetime. */
static enum pawl_error token_verify(struct exchange *exchange, const struct jwt *jwt,
                                    struct bytes nonce, struct pawl_diag *diag)
{
    const struct issuer *issuer = exchange->provider->issuer;
    const char *const client[] = {exchange->is_login ? issuer->login->client_id : NULL, NULL};
    uint64_t left_ms;
    TRY(provider_verify(exchange->provider, jwt, &exchange->arena, diag));
    exchange->subject = value_map_string(jwt->claims, BYTES_LITERAL("sub"));
    const struct jwt_expectation expected = {
        issuer->url, exchange->is_login ? client : issuer->audiences, nonce, clock_wall_ms()};
    TRY(jwt_claims_check(jwt->claims, &expected, &left_ms, diag));
    exchange->life_ms = exchange->is_login            ? issuer->login->session_ms
                        : left_ms < TOKEN_LIFE_MS_MAX ? left_ms
                                                      : TOKEN_LIFE_MS_MAX;
    return PAWL_OK;
}

/* ---- operations ---- */

static enum pawl_error token_exchange(struct exchange *exchange, struct bytes query,
                                      struct buffer *reply, struct pawl_diag *diag)
{
    struct jwt jwt;
    TRY(jwt_parse(value_map_string(query, BYTES_LITERAL("token")), &exchange->arena, &jwt, diag));
    TRY(provider_find(exchange->service, value_map_string(jwt.claims, BYTES_LITERAL("iss")), false,
                      &exchange->provider, diag));
    TRY(token_verify(exchange, &jwt, bytes_of(NULL, 0), diag));
    /* A logout leaves the ID token in the browser's history. */
    const struct login *login = exchange->provider->issuer->login;
    if (login != NULL && login->has_logout && value_member(jwt.claims, "nonce").size > 0)
        return diag_fail(diag, PAWL_E_UNAUTHENTICATED,
                         "the token has the 'nonce' of a login; send an access token");
    exchange->wants_scoped_key = value_member(query, "scoped").size > 0;
    return claims_accept(exchange, jwt.claims, reply, diag);
}

static enum pawl_error discovery_find(struct exchange *exchange, struct bytes query,
                                      struct bytes *discovery_out, struct pawl_diag *diag)
{
    TRY(provider_find(exchange->service, value_map_string(query, BYTES_LITERAL("issuer")), true,
                      &exchange->provider, diag));
    return provider_discovery(exchange->provider, &exchange->arena, discovery_out, diag);
}

static enum pawl_error code_redeem(struct exchange *exchange, struct bytes query,
                                   struct buffer *reply, struct pawl_diag *diag)
{
    const struct bytes nonce = value_map_string(query, BYTES_LITERAL("nonce"));
    struct bytes discovery;
    struct login_tokens tokens;
    struct jwt jwt;
    if (nonce.size == 0)
        return diag_fail(diag, PAWL_E_UNAUTHENTICATED, "the login has no nonce");
    TRY(discovery_find(exchange, query, &discovery, diag));
    const struct issuer *issuer = exchange->provider->issuer;
    TRY(login_redeem(issuer, discovery, query, &exchange->arena, &tokens, diag));
    TRY(jwt_parse(tokens.id, &exchange->arena, &jwt, diag));
    TRY(token_verify(exchange, &jwt, nonce, diag));
    TRY(login_claims_fetch(issuer, discovery, tokens.access, &exchange->arena, &jwt.claims, diag));
    if (issuer->login->has_logout)
        login_logout_url_write(issuer, discovery, tokens.id, &exchange->logout_url);
    return claims_accept(exchange, jwt.claims, reply, diag);
}

static enum pawl_error login_authorize(struct exchange *exchange, struct bytes query,
                                       struct buffer *reply, struct pawl_diag *diag)
{
    struct buffer url = {0};
    struct bytes discovery;
    TRY(discovery_find(exchange, query, &discovery, diag));
    const struct issuer *issuer = exchange->provider->issuer;
    login_url_write(issuer, discovery, query, &url);
    pack_map(reply, 3);
    pack_pair_string(reply, "url", buffer_bytes(&url));
    pack_pair_string(reply, "issuer", bytes_string(issuer->url));
    pack_text(reply, "isSecure");
    pack_bool(reply, strncmp(issuer->login->redirect_url, "https:", 6) == 0);
    reply->is_failed |= url.is_failed;
    buffer_done(&url);
    return PAWL_OK;
}

static void providers_list(const struct service *service, struct buffer *reply)
{
    uint32_t count = 0;
    for (size_t i = 0; i < service->provider_count; i++)
        count += service->providers[i].issuer->login != NULL;
    pack_map(reply, 1);
    pack_text(reply, "providers");
    pack_array(reply, count);
    for (size_t i = 0; i < service->provider_count; i++) {
        const struct issuer *issuer = service->providers[i].issuer;
        if (issuer->login == NULL)
            continue;
        pack_map(reply, 2);
        pack_pair_string(reply, "issuer", bytes_string(issuer->url));
        pack_pair_string(reply, "label", bytes_string(issuer->login->label));
    }
}

static void outcome_record(struct exchange *exchange, enum pawl_error error, const char *reason)
{
    static const char *const messages[RESULT_COUNT] = {"issued a credential", "rejected a token",
                                                       "cannot issue a credential"};
    static const char *const levels[RESULT_COUNT] = {"info", "warn", "error"};
    const bool is_rejected =
        error == PAWL_E_UNAUTHENTICATED || error == PAWL_E_FORBIDDEN || error == PAWL_E_NOT_FOUND;
    const enum result result = error == PAWL_OK ? RESULT_ISSUED
                               : is_rejected    ? RESULT_REJECTED
                                                : RESULT_FAILED;
    const struct grant *grant = &exchange->grant;
    struct log log = {0};
    exchange->service->result_counts[result]++;
    log_begin(&log, error == PAWL_OK && grant->warning.text[0] != '\0' ? "warn" : levels[result],
              messages[result]);
    log_text(&log, "flow", exchange->is_login ? "login" : "bearer");
    log_text(&log, "issuer", exchange->provider != NULL ? exchange->provider->issuer->url : NULL);
    if (exchange->subject.size > 0)
        log_text(&log, "subject", arena_string(&exchange->arena, exchange->subject));
    log_text(&log, "credential", grant->name);
    log_text(&log, "permissions", grant->permissions);
    log_text(&log, "reason", error != PAWL_OK ? reason : NULL);
    log_text(&log, "warning", grant->warning.text[0] != '\0' ? grant->warning.text : NULL);
    log_end(&log);
    log_done(&log);
}

enum pawl_error service_answer(void *user, struct bytes query, struct buffer *reply,
                               struct pawl_diag *diag)
{
    const struct bytes operation = value_map_string(query, BYTES_LITERAL("operation"));
    struct exchange exchange = {.service = user,
                                .is_login = bytes_equal(operation, BYTES_LITERAL(SSO_REDEEM))};
    enum pawl_error error = PAWL_OK;
    if (exchange.is_login || bytes_equal(operation, BYTES_LITERAL(SSO_EXCHANGE))) {
        error = (exchange.is_login ? code_redeem : token_exchange)(&exchange, query, reply, diag);
        outcome_record(&exchange, error, diag->text[0] ? diag->text : pawl_error_text(error));
    } else if (bytes_equal(operation, BYTES_LITERAL(SSO_AUTHORIZE))) {
        error = login_authorize(&exchange, query, reply, diag);
    } else if (bytes_equal(operation, BYTES_LITERAL(SSO_LIST))) {
        providers_list(exchange.service, reply);
    } else {
        error = diag_fail(diag, PAWL_E_VERSION, "pawl sso is older than the gateway; upgrade it");
    }
    buffer_done(&exchange.logout_url);
    arena_done(&exchange.arena);
    return error;
}
