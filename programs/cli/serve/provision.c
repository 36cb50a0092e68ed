#include "programs/cli/serve/provision.h"

#include <sodium.h>
#include <stdlib.h>

#include "proto/messages/formation.h"
#include "proto/text/json.h"
#include "runtime/log.h"

#define STRING(bytes)                                                                              \
    texts_format(&provision->arena, "%.*s", (int)(bytes).size, (const char *)(bytes).data)

static struct bytes answer_take(struct provision *provision, struct pawl_answer *answer)
{
    struct bytes value;
    value.data = pawl_answer_msgpack(answer, &value.size);
    value = arena_copy(&provision->arena, value);
    pawl_answer_free(answer);
    memory_require(value.data != NULL);
    return value;
}

/* ---- credentials ---- */

enum pawl_error provision_list(struct provision *provision)
{
    struct bytes next = {0}, credential;
    do {
        const struct pawl_list list = {
            .size = sizeof list, .limit = 1000, .after = next.data, .after_bytes = next.size};
        struct pawl_answer *answer = NULL;
        const enum pawl_error error =
            pawl_credential_list(provision->admin, &list, &answer, &provision->diag);
        if (error != PAWL_OK) {
            pawl_answer_free(answer);
            return error;
        }
        const struct bytes page = answer_take(provision, answer);
        EACH_ELEMENT (credential, member_of(page, "credentials")) {
            const struct bytes name = value_map_string(credential, BYTES_LITERAL("name"));
            if (bytes_have_prefix(name, BYTES_LITERAL(CREDENTIAL_PREFIX)) ||
                bytes_equal(name, BYTES_LITERAL(FORMATION_TOKEN_NAME)))
                texts_append(&provision->arena, &provision->names, STRING(name));
        }
        next = value_map_string(page, BYTES_LITERAL("next"));
    } while (next.size > 0);
    return PAWL_OK;
}

enum pawl_error provision_revoke(struct provision *provision, const char *name)
{
    const enum pawl_error error =
        pawl_credential_delete(provision->admin, name, NULL, NULL, &provision->diag);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* The name is serve.LABEL.GENERATION.DIGEST. If `grants` is empty, this only revokes the
 * credentials of older secrets. */
static enum pawl_error shared_replace(struct provision *provision, const char *label,
                                      const uint8_t key[KEY_BYTES], const struct texts *grants,
                                      struct pawl_credential credential)
{
    struct arena *arena = &provision->arena;
    const unsigned long long generation = provision->plan->secret.generation;
    const char *prefix = texts_format(arena, CREDENTIAL_PREFIX "%s.", label),
               *text = texts_join(arena, grants);
    uint8_t public_key[KEY_BYTES];
    uint32_t digest[4];
    (void)crypto_scalarmult_base(public_key, key);
    (void)crypto_generichash((uint8_t *)digest, sizeof digest, (const uint8_t *)text, strlen(text),
                             public_key, KEY_BYTES);
    credential.size = sizeof credential;
    credential.key = public_key;
    credential.name = texts_format(arena, "%s%llu.%08x", prefix, generation, digest[0]);
    for (size_t i = 0; i < provision->names.count; i++) {
        const char *name = provision->names.at[i];
        if (strncmp(name, prefix, strlen(prefix)) != 0 || strcmp(name, credential.name) == 0)
            continue;
        if (grants->count > 0 || strtoull(name + strlen(prefix), NULL, 10) < generation)
            TRY(provision_revoke(provision, name));
    }
    if (grants->count == 0 || texts_contain(&provision->names, credential.name))
        return PAWL_OK;
    const enum pawl_error error =
        pawl_credential_create(provision->admin, &credential, NULL, &provision->diag);
    return error == PAWL_E_EXISTS ? PAWL_OK : error;
}

static enum pawl_error token_replace(struct provision *provision)
{
    struct plan *plan = provision->plan;
    const char *nodes[MEMBERS_MAX];
    struct texts names = {0};
    for (size_t i = 0; i < plan->config.node_count; i++) {
        nodes[i] = plan->config.nodes[i].name;
        TEXTS_ADD(&provision->arena, &names, "%s", nodes[i]);
    }
    /* The founder has installed this token. In a cluster that is older than the secret, machines
     * that have not changed over still need theirs. */
    if (texts_contain(&provision->names, FORMATION_TOKEN_NAME) &&
        plan->secret.founders[0] != '\0') {
        if (secret_may_found(&plan->secret, &plan->config))
            return PAWL_OK;
        TRY(provision_revoke(provision, FORMATION_TOKEN_NAME));
    }
    return shared_replace(provision, "join", plan->secret.formation.token_secret, &names,
                          (struct pawl_credential){.kind = PAWL_CREDENTIAL_TOKEN,
                                                   .can = "join",
                                                   .nodes = nodes,
                                                   .node_count = names.count});
}

enum pawl_error provision_shared(struct provision *provision)
{
    static const char join[] = CREDENTIAL_PREFIX "join.";
    const struct plan *plan = provision->plan;
    struct texts permissions = {0};
    uint8_t key[KEY_BYTES];
    for (size_t i = 0; i < provision->names.count; i++)
        if (strncmp(provision->names.at[i], join, strlen(join)) == 0 &&
            strtoull(provision->names.at[i] + strlen(join), NULL, 10) > plan->secret.generation) {
            log_print("error", "the secret has been rotated; copy the new one to %s, and reload",
                      plan->secret.path);
            return PAWL_OK;
        }
    TRY(token_replace(provision));
    for (size_t i = 0; i < plan->spec_count; i++)
        if (plan->specs[i].role == ROLE_SSO)
            permissions = plan->specs[i].permissions;
    secret_derive(&plan->secret, "issuer", key);
    return shared_replace(provision, "issuer", key, &permissions,
                          (struct pawl_credential){
                              .can = texts_join(&provision->arena, &permissions), .groups = "*"});
}

/* ---- rules ---- */

static const char *json_of(struct provision *provision, struct bytes node)
{
    struct buffer json = {0};
    json_write(node, JSON_COMPACT, &json);
    memory_require(!json.is_failed);
    const char *text = STRING(json);
    buffer_done(&json);
    return text;
}

/* Returns 0 for null, which means forever. */
static uint64_t seconds_of(struct bytes node)
{
    int64_t seconds = 0;
    return value_integer(node, &seconds) ? (uint64_t)seconds
                                         : (config_duration_ms(node) + 999) / 1000;
}

static uint64_t failed_seconds_of(struct bytes node)
{
    return node.size > 0 && seconds_of(node) == 0 ? UINT64_MAX : seconds_of(node);
}

/* Setting a rule makes the cluster revisit its finished workflows, so an equal one is skipped. */
static enum pawl_error retention_apply(struct provision *provision, struct pawl *pawl,
                                       struct bytes node)
{
    struct pawl_retention wanted = {
        .size = sizeof wanted,
        .keep_s = seconds_of(value_kind_of(node) == VALUE_MAP ? member_of(node, "keep") : node),
        .keep_failed_s = failed_seconds_of(member_of(node, "failed"))};
    struct pawl_answer *answer = NULL;
    struct bytes rule;
    const enum pawl_error error = pawl_retention(pawl, &answer, &provision->diag);
    if (error != PAWL_OK) {
        pawl_answer_free(answer);
        return error;
    }
    EACH_ELEMENT (rule, member_of(answer_take(provision, answer), "rules")) {
        const uint64_t failed_s = failed_seconds_of(member_of(rule, "keepFailedSeconds"));
        if (value_kind_of(member_of(rule, "definition")) != VALUE_NULL)
            continue;
        if (wanted.keep_failed_s == 0 && wanted.keep_s != 0 && failed_s >= wanted.keep_s)
            wanted.keep_failed_s = failed_s;
        if (wanted.keep_failed_s == failed_s &&
            wanted.keep_s == seconds_of(member_of(rule, "keepSeconds")))
            return PAWL_OK;
    }
    return pawl_retention_set(pawl, &wanted, NULL, &provision->diag);
}

/* Returns an error that is worth a retry, and stores any other in `rejection`. */
static enum pawl_error outcome_note(struct provision *provision, enum pawl_error error,
                                    struct bytes node, struct pawl_diag *rejection)
{
    struct document document = provision->plan->config.document;
    if (error == PAWL_OK || error == PAWL_E_NOT_BOOTSTRAPPED || pawl_error_is_retryable(error))
        return error;
    document.diag = rejection;
    (void)document_fail(&document, node, "%s", provision->diag.text);
    return PAWL_OK;
}

static enum pawl_error namespace_apply(struct provision *provision, struct pawl *pawl,
                                       struct bytes settings, struct pawl_diag *rejection)
{
    const struct bytes retention = member_of(settings, "retention"),
                       node = member_of(settings, "quota");
    struct node_pair pair;
    if (retention.size > 0)
        TRY(outcome_note(provision, retention_apply(provision, pawl, retention), retention,
                         rejection));
    if (node.size > 0) {
        const struct pawl_quota quota = {.size = sizeof quota,
                                         .quota_json = json_of(provision, node)};
        TRY(outcome_note(provision, pawl_quota(pawl, &quota, NULL, &provision->diag), node,
                         rejection));
    }
    EACH_PAIR (pair, member_of(settings, "limits")) {
        const struct pawl_limit limit = {.size = sizeof limit,
                                         .type = STRING(pair.key),
                                         .act = PAWL_LIMIT_SET,
                                         .limits_json = json_of(provision, pair.value)};
        TRY(outcome_note(provision, pawl_limit(pawl, &limit, NULL, &provision->diag), pair.value,
                         rejection));
    }
    return PAWL_OK;
}

enum pawl_error provision_rules(struct provision *provision, struct pawl_diag *rejection_out)
{
    struct node_pair pair;
    EACH_PAIR (pair, config_get(&provision->plan->config, "namespaces")) {
        struct pawl_options options = provision->options;
        struct pawl *pawl;
        options.namespace_name = STRING(pair.key);
        TRY(pawl_open(&options, &pawl, &provision->diag));
        const enum pawl_error error = namespace_apply(provision, pawl, pair.value, rejection_out);
        pawl_close(pawl);
        TRY(error);
    }
    return PAWL_OK;
}
