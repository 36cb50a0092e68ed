#include "programs/sso/provider.h"

#include <stdio.h>

#include "programs/sso/fetch.h"
#include "programs/sso/url.h"
#include "runtime/clock.h"
#include "runtime/log.h"

enum { REFRESH_MS = 5 * 60 * 1000, RETRY_MS = 2000, DEMAND_INTERVAL_MS = 60 * 1000 };

#define DISCOVERY_PATH "/.well-known/openid-configuration"

static enum pawl_error endpoint_read(struct bytes discovery, const char *key, struct arena *arena,
                                     const char **url_out, struct pawl_diag *diag)
{
    *url_out = arena_string(arena, value_map_string(discovery, bytes_string(key)));
    if (*url_out == NULL)
        return PAWL_E_NO_MEMORY;
    if (!url_is_protected(*url_out))
        return diag_fail(diag, PAWL_E_NOT_READY, "the discovery document has no https:// URL in %s",
                         key);
    return PAWL_OK;
}

static enum pawl_error discovery_fetch(const struct issuer *issuer, struct fetch fetch,
                                       struct arena *arena, struct bytes *discovery_out,
                                       struct pawl_diag *diag)
{
    const size_t size = strlen(issuer->url);
    char *url = arena_alloc(arena, size + sizeof DISCOVERY_PATH);
    const char *endpoint;
    if (url == NULL)
        return PAWL_E_NO_MEMORY;
    snprintf(url, size + sizeof DISCOVERY_PATH, "%.*s" DISCOVERY_PATH,
             (int)size - (issuer->url[size - 1] == '/'), issuer->url);
    fetch.url = url;
    TRY(fetch_json(&fetch, arena, discovery_out, diag));
    const struct bytes named = value_map_string(*discovery_out, BYTES_LITERAL("issuer"));
    if (!bytes_equal(named, bytes_string(issuer->url)))
        return diag_fail(
            diag, PAWL_E_NOT_READY,
            "the discovery document names the issuer '%.*s'; 'url' must be exactly that",
            TEXT_OF(named));
    if (issuer->login == NULL)
        return PAWL_OK;
    TRY(endpoint_read(*discovery_out, "authorization_endpoint", arena, &endpoint, diag));
    if (issuer->login->reads_user_info)
        TRY(endpoint_read(*discovery_out, "userinfo_endpoint", arena, &endpoint, diag));
    if (issuer->login->has_logout)
        TRY(endpoint_read(*discovery_out, "end_session_endpoint", arena, &endpoint, diag));
    return endpoint_read(*discovery_out, "token_endpoint", arena, &endpoint, diag);
}

static enum pawl_error documents_fetch(struct provider *provider, struct arena *arena,
                                       struct bytes *discovery_out, struct bytes *keys_out,
                                       struct pawl_diag *diag)
{
    const struct issuer *issuer = provider->issuer;
    struct fetch fetch = {
        .url = issuer->keys_url, .ca_file = issuer->ca_file, .is_cancelled = &provider->is_closing};
    struct bytes set;
    if (issuer->token.path != NULL || issuer->token.variable != NULL)
        TRY(secret_source_read(&issuer->token, arena, &fetch.bearer, diag));
    if (issuer->keys_url == NULL || issuer->login != NULL)
        TRY(discovery_fetch(issuer, fetch, arena, discovery_out, diag));
    if (issuer->keys_url == NULL)
        TRY(endpoint_read(*discovery_out, "jwks_uri", arena, &fetch.url, diag));
    TRY(fetch_json(&fetch, arena, &set, diag));
    *keys_out = value_member(set, "keys");
    if (value_kind_of(*keys_out) != VALUE_ARRAY)
        return diag_fail(diag, PAWL_E_NOT_READY, "%s is not a JWK set", fetch.url);
    return PAWL_OK;
}

static void buffer_replace(struct buffer *buffer, struct bytes content)
{
    buffer_done(buffer);
    buffer_append(buffer, content.data, content.size);
}

/* Releases the mutex while it fetches. */
static void refresh(struct provider *provider)
{
    const char *url = provider->issuer->url;
    struct arena arena = {0};
    struct pawl_diag problem = {0};
    struct bytes discovery = value_empty_map, keys = {0};
    provider->started_count++;
    pthread_mutex_unlock(&provider->mutex);
    const enum pawl_error error = documents_fetch(provider, &arena, &discovery, &keys, &problem);
    pthread_mutex_lock(&provider->mutex);
    if (error == PAWL_OK) {
        if (provider->problem.text[0] != '\0' || !bytes_equal(keys, buffer_bytes(&provider->keys)))
            log_print("info", "loaded the keys of %s", url);
        buffer_replace(&provider->discovery, discovery);
        buffer_replace(&provider->keys, keys);
    } else {
        if (problem.text[0] == '\0')
            (void)diag_fail(&problem, error, "%s", pawl_error_text(error));
        if (!provider->is_closing && strcmp(problem.text, provider->problem.text) != 0)
            log_print("warn", "cannot load the keys of %s: %s; retrying", url, problem.text);
    }
    provider->problem = problem;
    provider->finished_count++;
    pthread_cond_broadcast(&provider->changed);
    arena_done(&arena);
}

static void *provider_run(void *user)
{
    struct provider *provider = user;
    uint64_t due_ms = 0;
    pthread_mutex_lock(&provider->mutex);
    while (!provider->is_closing) {
        if (provider->started_count < provider->awaited_count || clock_monotonic_ms() >= due_ms) {
            refresh(provider);
            due_ms = clock_monotonic_ms() + (provider->problem.text[0] ? RETRY_MS : REFRESH_MS);
        } else {
            const struct timespec due = clock_timespec(due_ms);
            (void)pthread_cond_timedwait(&provider->changed, &provider->mutex, &due);
        }
    }
    pthread_mutex_unlock(&provider->mutex);
    return NULL;
}

enum pawl_error provider_open(struct provider *provider, const struct issuer *issuer,
                              struct pawl_diag *diag)
{
    pthread_condattr_t monotonic;
    *provider = (struct provider){.issuer = issuer, .awaited_count = 1};
    pthread_mutex_init(&provider->mutex, NULL);
    pthread_condattr_init(&monotonic);
    pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC);
    pthread_cond_init(&provider->changed, &monotonic);
    pthread_condattr_destroy(&monotonic);
    if (pthread_create(&provider->thread, NULL, provider_run, provider) != 0)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot create a thread");
    return PAWL_OK;
}

void provider_close(struct provider *provider)
{
    pthread_mutex_lock(&provider->mutex);
    provider->is_closing = true;
    pthread_cond_broadcast(&provider->changed);
    pthread_mutex_unlock(&provider->mutex);
    pthread_join(provider->thread, NULL);
    buffer_done(&provider->discovery);
    buffer_done(&provider->keys);
}

/* Call this with the mutex. Returns the outcome of the last fetch. */
static enum pawl_error fetch_await(struct provider *provider, struct pawl_diag *diag)
{
    while (provider->finished_count < provider->awaited_count)
        pthread_cond_wait(&provider->changed, &provider->mutex);
    if (provider->problem.text[0] == '\0')
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_NOT_READY, "the provider %s is unavailable: %s",
                     provider->issuer->url, provider->problem.text);
}

/* A fetch that is already running may have started before the provider changed its keys. After a
 * failure the thread retries by itself, and requests do not queue up behind it. */
static enum pawl_error fetch_demand(struct provider *provider, struct pawl_diag *diag)
{
    pthread_mutex_lock(&provider->mutex);
    const uint64_t now_ms = clock_monotonic_ms();
    if (provider->finished_count > 0 && provider->problem.text[0] == '\0' &&
        now_ms >= provider->next_demand_ms) {
        provider->next_demand_ms = now_ms + DEMAND_INTERVAL_MS;
        provider->awaited_count = provider->started_count + 1;
        pthread_cond_broadcast(&provider->changed);
    }
    const enum pawl_error error = fetch_await(provider, diag);
    pthread_mutex_unlock(&provider->mutex);
    return error;
}

/* Waits only for the first fetch. */
static enum pawl_error document_copy(struct provider *provider, const struct buffer *document,
                                     struct arena *arena, struct bytes *copy_out,
                                     struct pawl_diag *diag)
{
    pthread_mutex_lock(&provider->mutex);
    const enum pawl_error error = document->size > 0 ? PAWL_OK : fetch_await(provider, diag);
    *copy_out = arena_copy(arena, buffer_bytes(document));
    pthread_mutex_unlock(&provider->mutex);
    return error == PAWL_OK && copy_out->size == 0 ? PAWL_E_NO_MEMORY : error;
}

enum pawl_error provider_verify(struct provider *provider, const struct jwt *jwt,
                                struct arena *arena, struct pawl_diag *diag)
{
    struct bytes keys;
    TRY(document_copy(provider, &provider->keys, arena, &keys, diag));
    if (jwt_verify(jwt, keys, NULL) == PAWL_OK)
        return PAWL_OK;
    TRY(fetch_demand(provider, diag));
    TRY(document_copy(provider, &provider->keys, arena, &keys, diag));
    return jwt_verify(jwt, keys, diag);
}

enum pawl_error provider_discovery(struct provider *provider, struct arena *arena,
                                   struct bytes *map_out, struct pawl_diag *diag)
{
    return document_copy(provider, &provider->discovery, arena, map_out, diag);
}

struct provider_state provider_state(struct provider *provider)
{
    pthread_mutex_lock(&provider->mutex);
    const bool has_keys = provider->keys.size > 0;
    const struct provider_state state = {has_keys, has_keys && provider->problem.text[0] == '\0'};
    pthread_mutex_unlock(&provider->mutex);
    return state;
}
