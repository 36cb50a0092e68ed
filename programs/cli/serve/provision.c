#include "programs/cli/serve/provision.h"

#include <sodium.h>
#include <stdlib.h>

#include "client/lib/receipts.h"
#include "client/open.h"
#include "proto/base/array.h"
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

static bool is_transient(enum pawl_error error)
{
    return error == PAWL_E_NOT_BOOTSTRAPPED || pawl_error_outcome(error) == PAWL_OUTCOME_UNKNOWN ||
           pawl_error_is_retryable(error);
}

/* Returns an error that is worth a retry, and stores any other in `rejection`. */
static enum pawl_error outcome_note(struct provision *provision, enum pawl_error error,
                                    struct bytes node, struct pawl_diag *rejection)
{
    struct document document = provision->plan->config.document;
    if (error == PAWL_OK || is_transient(error))
        return error;
    document.diag = rejection;
    (void)document_fail(&document, node, "%s", provision->diag.text);
    return PAWL_OK;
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
        EACH_ELEMENT (credential, value_member(page, "credentials")) {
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

static bool has_name_with(const struct provision *provision, const char *prefix)
{
    for (size_t i = 0; i < provision->names.count; i++)
        if (strncmp(provision->names.at[i], prefix, strlen(prefix)) == 0)
            return true;
    return false;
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

    const bool has_same_key =
        has_name_with(provision, texts_format(arena, "%s%llu.", prefix, generation));
    if (has_same_key && provision->is_outdated)
        return PAWL_OK;
    /* Revoking the issuer would end every session. It is still necessary if a permission goes. */
    if (has_same_key && credential.kind != PAWL_CREDENTIAL_TOKEN && grants->count > 0 &&
        !texts_contain(&provision->names, credential.name)) {
        const enum pawl_error error =
            credential_extend_ask(provision->admin, &credential, &provision->diag);
        /* After any other error, such as a misspelt permission, no new issuer could be created. */
        const bool needs_replacing = error == PAWL_E_CONFLICT || error == PAWL_E_NOT_FOUND;
        if (!needs_replacing)
            return error;
    }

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

enum pawl_error provision_shared(struct provision *provision, struct pawl_diag *rejection_out)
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
    const enum pawl_error error =
        shared_replace(provision, "issuer", key, &permissions,
                       (struct pawl_credential){.can = texts_join(&provision->arena, &permissions),
                                                .groups = "*"});
    return outcome_note(provision, error, node_key(plan->config.document.root, "sso"),
                        rejection_out);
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

struct periods {
    uint64_t keep_s;   /* 0: forever */
    uint64_t failed_s; /* 0: the same as `keep_s`; UINT64_MAX: forever */
};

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

/* Takes one of the `rules` that pawl_retention answers. */
static struct periods periods_of_rule(struct bytes rule)
{
    return (struct periods){seconds_of(value_member(rule, "keepSeconds")),
                            failed_seconds_of(value_member(rule, "keepFailedSeconds"))};
}

/* Returns false if the whole namespace has no rule. */
static bool periods_find(struct bytes answer, struct periods *periods_out)
{
    struct bytes rule;
    EACH_ELEMENT (rule, value_member(answer, "rules"))
        if (value_kind_of(value_member(rule, "definition")) == VALUE_NULL) {
            *periods_out = periods_of_rule(rule);
            return true;
        }
    return false;
}

/* Returns the rule that the cluster has after the setting has replaced `stored`. */
static struct periods periods_of_file(struct bytes node, struct periods stored)
{
    struct periods wanted = {
        seconds_of(value_kind_of(node) == VALUE_MAP ? value_member(node, "keep") : node),
        failed_seconds_of(value_member(node, "failed"))};
    if (wanted.failed_s == 0 && wanted.keep_s != 0 && stored.failed_s >= wanted.keep_s)
        wanted.failed_s = stored.failed_s;
    return wanted;
}

/* Digests are stored, so this function must never change. */
static uint64_t periods_digest(struct periods periods)
{
    uint8_t both[16];
    be64_put(both, periods.keep_s);
    be64_put(both + 8, periods.failed_s);
    return record_digest(bytes_of(both, sizeof both));
}

struct rule {
    enum { RULE_RETENTION, RULE_QUOTA, RULE_LIMIT, RULE_ARCHIVE } kind;
    const char *space, *type;
    struct bytes node;
    struct recorded_rule digests;
    bool is_set; /* by this call */
};

struct rules {
    struct rule *at;
    size_t count, capacity;
};

static uint64_t rule_key(struct provision *provision, const struct rule *rule)
{
    return record_digest(bytes_string(
        texts_format(&provision->arena, "%s %d %s", rule->space, (int)rule->kind, rule->type)));
}

static void rule_add(struct provision *provision, struct rules *rules, struct rule rule)
{
    if (rule.node.size == 0)
        return;

    rule.digests = (struct recorded_rule){.key = rule_key(provision, &rule),
                                          .value = record_digest(rule.node),
                                          .revision = provision->record.revision};
    memory_require(
        ARENA_RESERVE(&provision->arena, &rules->at, &rules->capacity, rules->count + 1));
    rules->at[rules->count++] = rule;
}

static struct rules rules_list(struct provision *provision)
{
    struct rules rules = {0};
    struct node_pair space, limit;
    EACH_PAIR (space, config_get(&provision->plan->config, "namespaces")) {
        const char *name = STRING(space.key);

        /* This comes first, so that a new retention rule deletes nothing in between. */
        if (!provision->plan->config.is_dev)
            rule_add(provision, &rules,
                     (struct rule){RULE_ARCHIVE, name, "",
                                   .node = value_member(space.value, "archiveAfter")});
        rule_add(provision, &rules,
                 (struct rule){RULE_RETENTION, name, "",
                               .node = value_member(space.value, "retention")});
        rule_add(provision, &rules,
                 (struct rule){RULE_QUOTA, name, "", .node = value_member(space.value, "quota")});
        EACH_PAIR (limit, value_member(space.value, "limits"))
            rule_add(provision, &rules,
                     (struct rule){RULE_LIMIT, name, STRING(limit.key), .node = limit.value});
    }
    return rules;
}

/* Returns the rules of the handle's namespace, or of all, as the cluster answers them. */
static enum pawl_error retention_read(struct provision *provision, struct pawl *pawl,
                                      struct bytes *answer_out)
{
    struct pawl_answer *answer = NULL;
    const enum pawl_error error = pawl_retention(pawl, &answer, &provision->diag);
    if (error != PAWL_OK) {
        pawl_answer_free(answer);
        return error;
    }

    *answer_out = answer_take(provision, answer);
    return PAWL_OK;
}

/* Setting a rule makes the cluster revisit its finished workflows, so an equal one is skipped. A
 * rule that is `is_recorded` only gets its digest, because a command may have replaced it. */
static enum pawl_error retention_apply(struct provision *provision, struct pawl *pawl,
                                       struct rule *rule, bool is_recorded)
{
    struct bytes answer;
    struct periods stored = {};
    TRY(retention_read(provision, pawl, &answer));
    const bool exists = periods_find(answer, &stored);

    const struct periods wanted = periods_of_file(rule->node, stored);
    rule->digests.periods = periods_digest(wanted);
    if (is_recorded || (exists && periods_digest(stored) == rule->digests.periods))
        return PAWL_OK;

    const struct pawl_retention request = {
        .size = sizeof request, .keep_s = wanted.keep_s, .keep_failed_s = wanted.failed_s};
    return pawl_retention_set(pawl, &request, NULL, &provision->diag);
}

/* The rules are suspended despite a conflict, because a deletion cannot be reversed. */
static enum pawl_error archiving_apply(struct provision *provision, struct pawl *pawl,
                                       const struct rule *rule)
{
    struct bytes answer, stored;
    TRY(retention_suspend_ask(pawl, rule->space, true, NULL, &provision->diag));
    TRY(retention_read(provision, pawl, &answer));

    EACH_ELEMENT (stored, value_member(answer, "rules")) {
        const struct bytes definition = value_map_string(stored, BYTES_LITERAL("definition"));
        const uint64_t keep_s = periods_of_rule(stored).keep_s;
        if (definition.size > 0 && keep_s != 0 && keep_s * 1000 < config_duration_ms(rule->node))
            return diag_fail(&provision->diag, PAWL_E_CONFLICT,
                             "archiving suspends the shorter retention of '%.*s'; unset that rule, "
                             "or remove 'archiveAfter' and resume retention; then reload",
                             TEXT_OF(definition));
    }
    return PAWL_OK;
}

static enum pawl_error rule_send(struct provision *provision, struct pawl *pawl, struct rule *rule,
                                 bool is_recorded)
{
    if (rule->kind == RULE_RETENTION)
        return retention_apply(provision, pawl, rule, is_recorded);
    if (rule->kind == RULE_ARCHIVE)
        return archiving_apply(provision, pawl, rule);

    const char *json = json_of(provision, rule->node);
    const struct pawl_quota quota = {.size = sizeof quota, .quota_json = json};
    const struct pawl_limit limit = {
        .size = sizeof limit, .type = rule->type, .act = PAWL_LIMIT_SET, .limits_json = json};
    return rule->kind == RULE_QUOTA ? pawl_quota(pawl, &quota, NULL, &provision->diag)
                                    : pawl_limit(pawl, &limit, NULL, &provision->diag);
}

static enum pawl_error rules_send(struct provision *provision, struct rules *rules,
                                  struct pawl_diag *rejection)
{
    struct pawl_options options = provision->options;
    struct pawl *pawl = NULL;
    const char *unprotected = NULL; /* a namespace whose retention could not be suspended */
    enum pawl_error error = PAWL_OK;
    for (size_t i = 0; i < rules->count && error == PAWL_OK; i++) {
        struct rule *rule = &rules->at[i];
        const struct recorded_rule *last = record_find_rule(&provision->record, rule->digests.key);
        const bool is_recorded = last != NULL && last->value == rule->digests.value;
        if (is_recorded && (rule->kind != RULE_RETENTION || last->periods != 0))
            continue;
        if (rule->kind == RULE_RETENTION && rule->space == unprotected)
            continue;

        if (options.namespace_name != rule->space) {
            pawl_close(pawl);
            options.namespace_name = rule->space;
            TRY(handle_open_raw(&options, &pawl, &provision->diag));
        }
        error = rule_send(provision, pawl, rule, is_recorded);
        rule->is_set = error == PAWL_OK;
        if (rule->kind == RULE_ARCHIVE && !rule->is_set)
            unprotected = rule->space;
        error = outcome_note(provision, error, rule->node, rejection);
    }
    pawl_close(pawl);
    return error;
}

/* Returns whether an earlier file has set the rule, and this one omits it. */
static bool is_omitted(const struct provision *provision, const struct rules *rules, uint64_t key)
{
    for (size_t i = 0; i < rules->count; i++)
        if (rules->at[i].digests.key == key)
            return false;
    return record_find_rule(&provision->record, key) != NULL;
}

/* Removes the rule of a whole namespace if its line has left the file, unless a command has
 * replaced it. Without a digest it leaves too, because that deletes no run. */
static enum pawl_error retention_remove(struct provision *provision, const struct rules *rules,
                                        struct bytes stored, bool *is_removed_out)
{
    const struct rule rule = {
        .kind = RULE_RETENTION,
        .space = config_text(&provision->plan->config, value_member(stored, "namespace")),
        .type = ""};
    const uint64_t key = rule_key(provision, &rule);
    *is_removed_out = false;
    if (value_map_string(stored, BYTES_LITERAL("definition")).size > 0 ||
        !is_omitted(provision, rules, key))
        return PAWL_OK;

    const uint64_t digest = record_find_rule(&provision->record, key)->periods;
    if (digest != 0 && digest != periods_digest(periods_of_rule(stored)))
        return PAWL_OK;

    const struct pawl_retention removal = {.size = sizeof removal, .is_removed = true};
    struct pawl_options options = provision->options;
    struct pawl *pawl = NULL;
    options.namespace_name = rule.space;
    TRY(handle_open_raw(&options, &pawl, &provision->diag));
    const enum pawl_error error = pawl_retention_set(pawl, &removal, NULL, &provision->diag);
    pawl_close(pawl);
    TRY(error);

    log_print("info", "the retention of %s has left the file, and is removed", rule.space);
    *is_removed_out = true;
    return PAWL_OK;
}

/* A rule would delete the runs that were waiting for the archive. While there is one, the
 * suspension stays in the record, under a value that no file has. */
static enum pawl_error suspension_end(struct provision *provision, struct rules *rules,
                                      const char *space, bool has_deleting_rule)
{
    enum { NO_LINE = 2 }; /* digests are odd */
    struct rule rule = {.kind = RULE_ARCHIVE, .space = space, .type = ""};
    const uint64_t key = rule_key(provision, &rule);
    if (!is_omitted(provision, rules, key))
        return PAWL_OK;
    if (!has_deleting_rule) {
        TRY(retention_suspend_ask(provision->admin, space, false, NULL, &provision->diag));
        log_print("info", "%s is no longer archived, so its finished workflows stay", space);
        return PAWL_OK;
    }

    const uint64_t revision = provision->record.revision;
    rule.digests = (struct recorded_rule){.key = key, .value = NO_LINE, .revision = revision};
    rule.is_set = record_find_rule(&provision->record, key)->revision != revision;
    if (rule.is_set)
        log_print("warn",
                  "%s is no longer archived, and its retention stays suspended; to delete the "
                  "workflows that were not archived, run pawl retention resume -n %s",
                  space, space);
    memory_require(
        ARENA_RESERVE(&provision->arena, &rules->at, &rules->capacity, rules->count + 1));
    rules->at[rules->count++] = rule;
    return PAWL_OK;
}

/* Quotas and limits stay when the file omits them. */
static enum pawl_error omitted_rules_remove(struct provision *provision, struct rules *rules)
{
    struct config *config = &provision->plan->config;
    struct texts deleting = {}; /* the namespaces in which a rule can delete */
    struct bytes answer, element;
    bool is_any_omitted = false;
    for (size_t i = 0; i < provision->record.rule_count; i++)
        is_any_omitted |= is_omitted(provision, rules, provision->record.rules[i].key);
    if (!is_any_omitted)
        return PAWL_OK;

    TRY(retention_read(provision, provision->admin, &answer));
    EACH_ELEMENT (element, value_member(answer, "rules")) {
        bool is_removed;
        TRY(retention_remove(provision, rules, element, &is_removed));
        if (!is_removed && periods_of_rule(element).keep_s != 0)
            texts_append(&provision->arena, &deleting,
                         config_text(config, value_member(element, "namespace")));
    }

    EACH_ELEMENT (element, value_member(answer, "suspended")) {
        const char *space = config_text(config, element);
        TRY(suspension_end(provision, rules, space, texts_contain(&deleting, space)));
    }
    return PAWL_OK;
}

/* ---- the record ---- */

static enum pawl_error record_exchange(struct provision *provision, struct bytes value)
{
    struct pawl_answer *answer = NULL;
    const enum pawl_error error = serve_record_ask(provision->admin, provision->record.version,
                                                   value, &answer, &provision->diag);
    if (error != PAWL_OK) {
        pawl_answer_free(answer);
        return error;
    }

    record_read(answer_take(provision, answer), &provision->arena, &provision->record);
    provision->is_outdated =
        provision->record.revision != record_digest(provision->plan->config.document.root);
    return PAWL_OK;
}

enum pawl_error provision_store_record(struct provision *provision)
{
    struct buffer value = {0};
    record_write(&provision->record, &value);
    const enum pawl_error error = record_exchange(provision, buffer_bytes(&value));
    buffer_done(&value);
    return error;
}

/* Notes the rules that were set, and forgets those that the file no longer names. Returns whether
 * the record has changed. */
static bool rules_note(struct provision *provision, const struct rules *rules)
{
    struct record *record = &provision->record;
    struct recorded_rule *noted = arena_array(&provision->arena, rules->count + 1, sizeof *noted);
    size_t count = 0;
    bool is_any_set = false;
    memory_require(noted != NULL);

    for (size_t i = 0; i < rules->count; i++) {
        const struct rule *rule = &rules->at[i];
        const struct recorded_rule *last =
            rule->is_set ? &rule->digests : record_find_rule(record, rule->digests.key);
        is_any_set |= rule->is_set;
        if (last != NULL)
            noted[count++] = *last;
    }

    const bool has_changed = is_any_set || count != record->rule_count;
    record->rules = noted;
    record->rule_count = count;
    return has_changed;
}

/* A newer file came into force while these rules were set, and they may have overwritten its rules.
 * The machines with that file set a rule again when they find this file's value in the record. */
static void overwrites_note(struct record *record, const struct rules *rules)
{
    for (size_t i = 0; i < rules->count; i++)
        for (size_t k = 0; k < record->rule_count && rules->at[i].is_set; k++)
            if (record->rules[k].key == rules->at[i].digests.key)
                record->rules[k] = rules->at[i].digests;
}

/* Returns whether the cluster deletes the namespace's workflows sooner than the rule specifies. */
enum pawl_error provision_revision(struct provision *provision, uint64_t reloaded_from)
{
    const struct plan *plan = provision->plan;
    TRY(record_exchange(provision, bytes_of(NULL, 0)));

    provision->has_record = true;
    if (!record_offer(&provision->record, &plan->config, plan->self->name, reloaded_from))
        return PAWL_OK;
    return provision_store_record(provision);
}

enum pawl_error provision_rules(struct provision *provision, struct pawl_diag *rejection_out)
{
    struct rules rules = rules_list(provision);
    if (provision->is_outdated)
        return PAWL_OK;
    TRY(rules_send(provision, &rules, rejection_out));
    TRY(omitted_rules_remove(provision, &rules));

    /* Each conflict means that another machine has finished, so this ends. */
    while (provision->has_record) {
        if (provision->is_outdated)
            overwrites_note(&provision->record, &rules);
        else if (!rules_note(provision, &rules))
            break;

        const enum pawl_error error = provision_store_record(provision);
        if (error != PAWL_E_CONFLICT)
            return outcome_note(provision, error,
                                node_key(provision->plan->config.document.root, "namespaces"),
                                rejection_out);
        TRY(record_exchange(provision, bytes_of(NULL, 0)));
    }
    return PAWL_OK;
}
