#include "programs/cli/serve/plan.h"

#include <assert.h>
#include <ctype.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/cli/archive/place.h"
#include "programs/cli/backup/bucket.h"
#include "programs/cli/backup/target.h"
#include "programs/cli/serve/record.h"
#include "programs/common/exec/connect_command.h"
#include "programs/common/resources/excerpt.h"
#include "programs/common/shell/arguments.h"
#include "proto/messages/rights.h"
#include "runtime/disk/maintenance.h"
#include "runtime/log.h"
#include "runtime/parts.h"

/* These use the variables `plan` and `spec`. */
#define FORMAT(...)    texts_format(&plan->config.arena, __VA_ARGS__)
#define ADD(list, ...) TEXTS_ADD(&plan->config.arena, &spec->list, __VA_ARGS__)
#define TEXT(node)     config_text(&plan->config, node)
#define SETTING(key)   config_get(&plan->config, key)

static const struct program {
    const char *name, *words[3], *monitor_option;
} programs[] = {
    [ROLE_NODE] = {"node", {"pawld"}, "http"},
    [ROLE_STATS] = {"stats", {"pawl-stats", "stats"}, "listen"},
    [ROLE_SSO] = {"sso", {"pawl-sso", "sso"}, "listen"},
    [ROLE_GATEWAY] = {"gateway", {"pawl-gateway", "gateway"}, "monitor"},
    [ROLE_HOOKS] = {"hooks", {"pawl-hooks", "hooks"}, "monitor"},
    [ROLE_TRACES] = {"traces", {"pawl-traces", "traces"}, "listen"},
    [ROLE_BACKUP] = {"backup", {"pawl", "backup", "create"}, NULL},
    [ROLE_ARCHIVE] = {"archive", {"pawl"}, NULL},
    [ROLE_CONNECT] = {"connect", {"pawl-connect", "connect"}, "listen"},
    [ROLE_SQL] = {"sql", {"pawl-sql", "sql", "serve"}, "listen"},
    [ROLE_KAFKA] = {"kafka", {"pawl-kafka", "kafka"}, "listen"},
    [ROLE_SCRIPTS] = {"scripts", {"pawl-connect", "connect"}, "listen"},
    [ROLE_FILES] = {"files", {"pawl-connect", "keep-files"}, "listen"},
};

/* ---- what any part can get ---- */

static bool matches(const char *text, const char *const *patterns)
{
    while (*patterns != NULL && fnmatch(*patterns, text, 0) != 0)
        patterns++;
    return *patterns != NULL;
}

static bool is_off(struct bytes node)
{
    bool is_on;
    return value_boolean(node, &is_on) && !is_on;
}

static void variables_pass(struct plan *plan, struct spec *spec, const char *const *patterns)
{
    for (char **pair = environ; *pair != NULL; pair++)
        if (matches(*pair, patterns))
            ADD(environment, "%s", *pair);
}

static void proxies_pass(struct plan *plan, struct spec *spec)
{
    variables_pass(
        plan, spec,
        NAMES("http_proxy=*", "https_proxy=*", "no_proxy=*", "HTTPS_PROXY=*", "NO_PROXY=*"));
}

static struct spec *spec_add(struct plan *plan, enum role role, const char *space,
                             struct bytes origin)
{
    const struct program *program = &programs[role];
    struct spec *spec = &plan->specs[plan->spec_count];
    if (plan->spec_count < PARTS_MAX)
        plan->spec_count++;
    else
        REJECT(&plan->config, SETTING("namespaces"), "a machine runs at most %d parts", PARTS_MAX);
    buffer_done(&spec->omitted);
    buffer_done(&spec->lists);
    *spec =
        (struct spec){.name = space != NULL ? FORMAT("%s/%s", program->name, space) : program->name,
                      .role = role,
                      .origin = origin,
                      .monitor_option = program->monitor_option,
                      .sandbox.hidden = &plan->survey.hidden};
    for (size_t i = 0; i < 3 && program->words[i] != NULL; i++)
        ADD(words, "%s", program->words[i]);
    if (space != NULL)
        ADD(words, "--namespace=%s", space);
    ADD(environment, "PAWL_LOG_FORMAT=%s", log_is_json() ? "json" : "text");
    variables_pass(plan, spec,
                   NAMES("PATH=*", "LANG=*", "LC_*", "TZ=*", "TZDIR=*", "SSL_CERT_FILE=*",
                         "SSL_CERT_DIR=*", "ASAN_OPTIONS=*", "LSAN_OPTIONS=*", "UBSAN_OPTIONS=*"));
    if (role == ROLE_SSO || role == ROLE_TRACES || role == ROLE_CONNECT || role == ROLE_KAFKA)
        proxies_pass(plan, spec);
    return spec;
}

/* `space` is NULL if `permission` is complete. */
static void permit(struct plan *plan, struct spec *spec, const char *space, const char *permission)
{
    const char *text = space != NULL ? FORMAT("%s/%s", space, permission) : permission;
    if (!texts_contain(&spec->permissions, text))
        ADD(permissions, "%s", text);
    if (spec->permissions.count > RIGHTS_MAX)
        REJECT(&plan->config, spec->origin, "%s needs more than the %d permissions of a credential",
               spec->name, RIGHTS_MAX);
}

static void rules_permit(struct plan *plan, struct spec *spec, const char *space,
                         struct bytes rules)
{
    struct bytes rule;
    EACH_ELEMENT (rule, rules) {
        const struct bytes signal = value_member(rule, "signal");
        if (value_member(rule, "start").size > 0 || value_member(signal, "start").size > 0)
            permit(plan, spec, space, "start");
        if (value_member(rule, "start").size == 0)
            permit(plan, spec, space, "signal");
        if (value_member(rule, "await").size > 0)
            permit(plan, spec, space, "read");
    }
}

/* Returns the path under which the part finds the content. */
static const char *attach(struct plan *plan, struct spec *spec, struct bytes content)
{
    assert(spec->attachment_count < ATTACHMENTS_MAX);
    spec->attachments[spec->attachment_count] = content;
    return FORMAT("/proc/self/fd/%zu", ATTACHMENT_FD_FIRST + spec->attachment_count++);
}

static void key_attach(struct plan *plan, struct spec *spec, const char *option, const char *label)
{
    uint8_t key[KEY_BYTES];
    char text[KEY_TEXT_BYTES];
    secret_derive(&plan->secret, label, key);
    key_format(key, text);
    ADD(words, "--%s=%s", option, attach(plan, spec, bytes_string(FORMAT("%s", text))));
}

static const char *state_grant(struct plan *plan, struct spec *spec, const char *name)
{
    spec->state = FORMAT("%s/parts/%s", plan->data, name);
    ADD(sandbox.writable, "%s", spec->state);
    return spec->state;
}

/* A private path is hidden from every part that does not name it too. The path need not exist. */
static char *path_allow(struct plan *plan, struct spec *spec, struct bytes node, bool is_private)
{
    char *path = config_path(&plan->config, node);
    if (plan_forbids(plan, path))
        REJECT(&plan->config, node, "no part may read the secret or the data directory");
    if (path_inspect(path).state == PATH_HUNG)
        config_reject_part(&plan->config, node,
                           FORMAT("cannot read %s: its mount does not respond", path));
    ADD(sandbox.readable, "%s", path);
    if (is_private)
        texts_append(&plan->config.arena, &plan->hidden, path);
    return path;
}

static char *path_grant(struct plan *plan, struct spec *spec, struct bytes node, bool is_private)
{
    char *path = path_allow(plan, spec, node, is_private);
    const int failure = path_inspect(path).read_error;
    if (failure != 0)
        config_reject_part(&plan->config, node,
                           FORMAT("cannot read %s: %s", path, strerror(failure)));
    ADD(required, "%s", path);
    return path;
}

/* The part notices by itself that a certificate or its key was replaced. */
static const char *renewable_grant(struct plan *plan, struct spec *spec, struct bytes node,
                                   bool is_private)
{
    const char *path = path_grant(plan, spec, node, is_private);
    ADD(sandbox.renewable, "%s", path);
    return path;
}

static void paths_grant(struct plan *plan, struct spec *spec, struct bytes settings)
{
    struct bytes path;
    EACH_ELEMENT (path, value_member(settings, "read"))
        (void)path_grant(
            plan, spec, path,
            spec->role != ROLE_SCRIPTS &&
                !path_is_known_within(config_path(&plan->config, path), "/etc/ssl/certs"));
}

/* Passes a setting as the option of the same name: readTimeout is --read-timeout. */
static void option_pass(struct plan *plan, struct spec *spec, struct bytes map, const char *key)
{
    const struct bytes node = value_member(map, key);
    const char *name = "", *value = TEXT(node);
    struct pawl_diag diag = {0};
    for (const char *at = key; *at != '\0'; at++)
        name = FORMAT("%s%s%c", name, isupper((unsigned char)*at) ? "-" : "",
                      tolower((unsigned char)*at));
    if (value_map_is_true(map, bytes_string(key)))
        ADD(words, "--%s", name);
    if (value[0] == '\0')
        return;
    if (strcmp(key, "secrets") == 0)
        value = path_grant(plan, spec, node, true);
    if (strcmp(key, "tlsClientCa") == 0)
        value = renewable_grant(plan, spec, node, false);
    for (const struct option_row *row = option_rows; row < option_rows + OPTION_COUNT; row++)
        if (strcmp(row->name, name) == 0 && option_value_check(row, value, &diag) != PAWL_OK)
            REJECT(&plan->config, node, "'%s': %s", key, diag.text);
    ADD(words, "--%s=%s", name, value);
}

static void options_pass(struct plan *plan, struct spec *spec, struct bytes map)
{
    struct node_pair pair;
    EACH_PAIR (pair, map) {
        const char *key = FORMAT("%.*s", TEXT_OF(pair.key));
        if (!matches(key, NAMES("url", "endpoint", "types", "read", "directory")))
            option_pass(plan, spec, map, key);
    }
}

/* ---- sections ---- */

static void node_append(struct buffer *nodes, struct bytes node)
{
    buffer_append(nodes, &node, sizeof node);
}

/* Grants the variables and files that a section names. Templates hold data, not references.
 * `is_reread`: the part reads a secret for each use, so a new one needs no new process. */
static void references_grant(struct plan *plan, struct spec *spec, struct bytes node, bool is_rule,
                             bool is_reread)
{
    struct node_pair pair;
    struct bytes element;
    EACH_ELEMENT (element, node)
        references_grant(plan, spec, element, true, is_reread);
    EACH_PAIR (pair, node) {
        const char *key = TEXT(pair.key_node);
        if (is_rule && matches(key, NAMES("start", "signal", "event", "reply", "acknowledge")))
            continue;
        references_grant(plan, spec, pair.value, false,
                         is_reread && !matches(key, NAMES("url", "user")));
        if (value_kind_of(pair.value) != VALUE_STRING)
            continue;

        const char *value = strcmp(key, "env") == 0 ? getenv(TEXT(pair.value)) : NULL;
        const bool is_private =
            matches(key, NAMES("file", "key", "tokenFile", "ssl.key*.location", "*.keytab"));
        if (value != NULL)
            ADD(environment, "%s=%s", TEXT(pair.value), value);
        if ((!is_private &&
             !matches(key, NAMES("caFile", "certificate", "*.location", "openapi"))) ||
            strstr(TEXT(pair.value), "${") != NULL)
            continue;

        const char *path = path_allow(plan, spec, pair.value, is_private);
        if (!is_reread)
            ADD(read_once, "%s", path);
        /* A named service also reads its address and user for each call, to mask them. */
        if ((is_reread || spec->role == ROLE_CONNECT) && strcmp(key, "file") == 0)
            ADD(sandbox.renewable, "%s", path);
    }
}

/* Gives the part only these members of a map. */
static void members_select(struct plan *plan, struct spec *spec, struct bytes map,
                           const char *const *keys)
{
    struct node_pair pair;
    EACH_PAIR (pair, map)
        if (!matches(TEXT(pair.key_node), keys))
            node_append(&spec->omitted, pair.value);
}

/* The same for members that list rules or resources. */
static void lists_select(struct plan *plan, struct spec *spec, struct bytes map,
                         const char *const *keys)
{
    members_select(plan, spec, map, keys);
    for (; *keys != NULL; keys++) {
        node_append(&spec->lists, value_member(map, *keys));
        references_grant(plan, spec, value_member(map, *keys), false, true);
    }
}

void spec_write_excerpt(struct plan *plan, struct spec *spec)
{
    struct buffer excerpt = {0};
    excerpt_write(&plan->config.document, spec->section, &spec->omitted, &excerpt);
    spec->attachments[0] = arena_copy(&plan->config.arena, buffer_bytes(&excerpt));
    memory_require(!excerpt.is_failed && spec->attachments[0].data != NULL);
    buffer_done(&excerpt);
}

static void section_attach(struct plan *plan, struct spec *spec, const char *option,
                           struct bytes section)
{
    assert(spec->attachment_count == 0);
    spec->section = section;
    ADD(words, "%s" EXCERPT_PREFIX "%s", option, attach(plan, spec, section));
    spec_write_excerpt(plan, spec);
}

/* ---- the parts of a machine ---- */

static const char *listen_address(struct plan *plan, enum port port)
{
    return config_address(&plan->config, config_listen_host(&plan->config, plan->self), port);
}

static void public_port_add(struct plan *plan, struct spec *spec, enum port port)
{
    const struct bytes tls = SETTING("tls");
    ADD(words, "--listen=%s", listen_address(plan, port));
    if (plan->config.is_dev)
        return;
    option_pass(plan, spec, plan->config.document.root, "shutdownDelay");
    if (value_kind_of(tls) == VALUE_STRING)
        ADD(words, "--allow-plain-http");
    if (value_member(tls, "certificate").size == 0 || value_member(tls, "key").size == 0)
        return;
    ADD(words, "--tls-cert=%s",
        renewable_grant(plan, spec, value_member(tls, "certificate"), false));
    ADD(words, "--tls-key=%s", renewable_grant(plan, spec, value_member(tls, "key"), true));
}

static void node_add(struct plan *plan)
{
    struct spec *spec = spec_add(plan, ROLE_NODE, NULL, SETTING("node"));
    ADD(words, "--data=%s", plan->data);
    ADD(words, "--name=%s", plan->self->name);
    ADD(words, "--peer=%s", config_address(&plan->config, plan->self->host, PORT_PEER));
    ADD(words, "--client=%s", config_address(&plan->config, plan->self->host, PORT_CLIENT));
    ADD(words, "--listen-peer=%s", listen_address(plan, PORT_PEER));
    ADD(words, "--listen-client=%s", listen_address(plan, PORT_CLIENT));
    ADD(words, "--formation=%s",
        attach(plan, spec, secret_formation(&plan->secret, &plan->config)));
    options_pass(plan, spec, SETTING("node"));
    variables_pass(plan, spec,
                   NAMES("PAWLD_MAX_CLUSTER_VERSION=*", "PAWLD_ELECTION_TIMEOUT=*",
                         "PAWLD_HEARTBEAT_INTERVAL=*", "PAWLD_WORKER_LEASE=*",
                         "PAWLD_FLUSH_INTERVAL=*", "PAWLD_DEBUG=*"));
    ADD(environment, PARTS_VARIABLE "=%d", STDIN_FILENO);
    ADD(environment, MAINTENANCE_VARIABLE "=%s", plan->data);
    ADD(sandbox.writable, "%s", plan->data);
    spec->sandbox.is_trusted = true;
}

static void stats_peers_add(struct plan *plan, struct spec *spec)
{
    struct config *config = &plan->config;
    const char *peers = NULL;
    for (const struct config_node *at = config->nodes; at < config->nodes + config->node_count;
         at++) {
        const char *address = config_address(config, at->host, PORT_STATS);
        if (at != plan->self)
            peers = peers == NULL ? address : FORMAT("%s,%s", peers, address);
    }
    if (peers == NULL || config->ports[PORT_STATS] == 0)
        return;
    ADD(words, "--peers=%s", peers);
    ADD(words, "--listen-peer=%s", listen_address(plan, PORT_STATS));
}

static void stats_add(struct plan *plan, struct spec *gateway)
{
    struct spec *spec = spec_add(plan, ROLE_STATS, NULL, SETTING("stats"));
    ADD(words, "--data=%s", state_grant(plan, spec, "stats"));
    options_pass(plan, spec, SETTING("stats"));
    stats_peers_add(plan, spec);
    permit(plan, spec, "*", "read");
    key_attach(plan, spec, "key", STATS_KEY_LABEL);
    key_attach(plan, gateway, "stats-key", STATS_KEY_LABEL);
    TEXTS_ADD(&plan->config.arena, &gateway->words, "--stats=%s", plan->stats_address);
}

static void sso_add(struct plan *plan, struct spec *gateway)
{
    struct spec *spec = spec_add(plan, ROLE_SSO, NULL, SETTING("sso"));
    struct bytes issuer, rule, permission;
    lists_select(plan, spec, SETTING("sso"), NAMES("issuers"));
    section_attach(plan, spec, "", SETTING("sso"));
    EACH_ELEMENT (issuer, value_member(SETTING("sso"), "issuers")) {
        const char *name = TEXT(value_member(issuer, "name"));
        const int size = (int)strcspn(name, ":$,*/ ");
        if (name[0] != '\0' && (size == 0 || name[size] != ':'))
            REJECT(&plan->config, value_member(issuer, "name"),
                   "'name' must start with a fixed prefix, as in 'sso:${ .sub }'");
        permit(plan, spec, NULL, FORMAT("issue:%.*s:*", size, name));
        EACH_ELEMENT (rule, value_member(issuer, "rules"))
            EACH_ELEMENT (permission, value_member(rule, "can"))
                permit(plan, spec, NULL, TEXT(permission));
    }
    key_attach(plan, spec, "identity-key", "identity key");
    key_attach(plan, spec, "key", "sign-on key");
    key_attach(plan, gateway, "sso-key", "sign-on key");
    TEXTS_ADD(&plan->config.arena, &gateway->words, "--sso=%s", plan->sso_address);
}

static void gateway_add(struct plan *plan)
{
    struct spec *spec = spec_add(plan, ROLE_GATEWAY, NULL, SETTING("http"));
    char connection[CONNECTION_LINE_BYTES];
    connection_line_show(&plan->line, connection);
    ADD(environment, "PAWL_CONNECTION=%s", connection);
    public_port_add(plan, spec, PORT_HTTP);
    options_pass(plan, spec, SETTING("http"));
    key_attach(plan, spec, "cookie-key", "cookie key");
    if (!is_off(SETTING("stats")))
        stats_add(plan, spec);
    if (SETTING("sso").size > 0)
        sso_add(plan, spec);
}

static void traces_add(struct plan *plan)
{
    struct spec *spec = spec_add(plan, ROLE_TRACES, NULL, SETTING("traces"));
    ADD(words, "--data=%s", state_grant(plan, spec, "traces"));
    ADD(environment, "OTEL_EXPORTER_OTLP_ENDPOINT=%s",
        TEXT(value_member(SETTING("traces"), "endpoint")));
    variables_pass(plan, spec, NAMES("OTEL_*"));
    for (char **pair = environ; *pair != NULL; pair++) {
        const bool is_key = matches(*pair, NAMES("OTEL_*_CLIENT_KEY=/*"));
        if (is_key || matches(*pair, NAMES("OTEL_*_CERTIFICATE=/*")))
            ADD(sandbox.readable, "%s", strchr(*pair, '=') + 1);
        if (is_key)
            texts_append(&plan->config.arena, &plan->hidden, strchr(*pair, '=') + 1);
    }
    options_pass(plan, spec, SETTING("traces"));
    permit(plan, spec, "*", "read");
}

static struct spec *job_add(struct plan *plan, enum role role, const char *space, struct bytes to)
{
    struct spec *spec = spec_add(plan, role, space, to);
    ADD(words, "--connection=%s/pawl.sock", plan->data);
    spec->sandbox.is_trusted = true;
    return spec;
}

/* A missing directory fails only the job: a mount that is down must not stop the node. */
static const char *destination_grant(struct plan *plan, struct spec *spec, struct bytes to)
{
    char *path = config_path(&plan->config, to);
    if (path_is_known_within(plan->data, path) || path_is_known_within(plan->secret.path, path) ||
        path_is_known_within(plan->config.directory, path))
        REJECT(&plan->config, to,
               "'to' must not contain this file, the secret or the data directory");
    ADD(sandbox.writable, "%s", path);
    texts_append(&plan->config.arena, &plan->hidden, path);
    return path;
}

/* No other part gets these variables or their files, unless its settings name one. */
static void cloud_grant(struct plan *plan, struct spec *spec)
{
    const size_t first = spec->environment.count;
    variables_pass(plan, spec,
                   NAMES("AWS_*", "GOOGLE_*", "GCE_METADATA_*", "AZURE_*", "IDENTITY_*", "MSI_*",
                         "IMDS_ENDPOINT=*", "RCLONE_*"));

    for (size_t i = first; i < spec->environment.count; i++) {
        const char *pair = spec->environment.at[i];
        char *path = strchr(pair, '=') != NULL ? strchr(pair, '=') + 1 : NULL;
        const bool is_private = matches(pair, NAMES("*_FILE=/*", "*_CREDENTIALS=/*", "*_PATH=/*"));
        if (!is_private && !matches(pair, NAMES("AWS_CA_BUNDLE=/*", "RCLONE_CA_CERT=/*")))
            continue;

        ADD(sandbox.readable, "%s", path);
        ADD(sandbox.renewable, "%s", path); /* a token is replaced during a long upload */
        if (is_private)
            texts_append(&plan->config.arena, &plan->hidden, path);
    }
}

static void bucket_grant(struct plan *plan, struct spec *spec, struct bytes to)
{
    struct pawl_diag diag = {0};
    if (bucket_url_check(TEXT(to), &diag) != PAWL_OK)
        REJECT(&plan->config, to, "'to': %s", diag.text);
    if (value_member(SETTING("backup"), "recipients").size == 0)
        REJECT(&plan->config, to,
               "a backup holds the cluster's private key; add 'recipients' with a public key from "
               "age-keygen, or 'recipients: none'");

    /* The notes about one bucket say nothing about the next. */
    plan->backup.to = TEXT(to);
    plan->backup.scanned = FORMAT("%s/%016" PRIx64, spec->state, record_digest(to));
    ADD(environment, NOTES_VARIABLE "=%s", plan->backup.scanned);
    ADD(environment, "HOME=%s", spec->state);
    ADD(sandbox.tools, "rclone");
    proxies_pass(plan, spec);
    cloud_grant(plan, spec);
}

static void backup_add(struct plan *plan)
{
    const struct bytes to = value_member(SETTING("backup"), "to");
    const struct bytes recipients = value_member(SETTING("backup"), "recipients");
    const bool is_encrypted = value_kind_of(recipients) == VALUE_ARRAY;
    struct spec *spec = job_add(plan, ROLE_BACKUP, NULL, to);
    plan->backup.is_bucket = bucket_is_url(TEXT(to));
    if (is_encrypted && node_elements_of(recipients).left == 0)
        REJECT(&plan->config, recipients, "'recipients' has no key; add one, or write 'none'");

    struct bytes key;
    EACH_ELEMENT (key, recipients)
        if (target_key_is_mistyped(TEXT(key)))
            REJECT(&plan->config, key,
                   "this public key has a wrong checksum, so no backup could be encrypted; copy "
                   "the output of age-keygen -y");

    /* Nothing reaches `to` before it is encrypted. */
    if (plan->backup.is_bucket || is_encrypted) {
        ADD(words, "--recipients=%s", TEXT(recipients));
        ADD(environment, "TMPDIR=%s", state_grant(plan, spec, "backup"));
        ADD(sandbox.tools, "age");
    }
    if (plan->backup.is_bucket)
        bucket_grant(plan, spec, to);
    else
        plan->backup.to = plan->backup.scanned = destination_grant(plan, spec, to);
}

/* Archives the runs of a namespace, or the audit log if `space` is NULL. */
static void archive_add(struct plan *plan, const char *space, struct bytes age)
{
    const struct bytes to = value_member(SETTING("archive"), "to");
    struct spec *spec = job_add(plan, ROLE_ARCHIVE, space, to);
    const char *path = destination_grant(plan, spec, to);
    ADD(environment, ARCHIVE_NOTE_VARIABLE "=%s/mount", state_grant(plan, spec, "archive"));
    if (space == NULL) {
        ADD(words, "audit");
        ADD(words, "--archive=%s/_audit", path); /* no namespace has an underscore */
        return;
    }

    ADD(words, "archive");
    ADD(words, "%s/%s", path, space);
    ADD(words, "--older-than=%s", TEXT(age));
    ADD(words, "--with-files");
    ADD(words, "--names=standard");
}

/* Both would be relative paths that do not exist, and fail only at the first pass. */
static void archive_place_check(struct plan *plan)
{
    const struct bytes to = value_member(SETTING("archive"), "to");
    if (strstr(TEXT(to), "://") != NULL)
        REJECT(&plan->config, to, "'to' must be a directory, not a URL; mount the storage");
    else if (strncmp(TEXT(to), "~/", 2) == 0)
        REJECT(&plan->config, to, "'to' does not expand '~'; write the full path");
}

static void archives_add(struct plan *plan)
{
    struct node_pair pair;
    archive_place_check(plan);
    archive_add(plan, NULL, bytes_of(NULL, 0));
    EACH_PAIR (pair, SETTING("namespaces"))
        if (value_member(pair.value, "archiveAfter").size > 0)
            archive_add(plan, TEXT(pair.key_node), value_member(pair.value, "archiveAfter"));
}

/* One process serves all namespaces, because they share a port. */
static void hooks_add(struct plan *plan)
{
    struct spec *spec = NULL;
    struct node_pair pair;
    EACH_PAIR (pair, SETTING("namespaces"))
        if (spec == NULL && value_member(pair.value, "webhooks").size > 0)
            spec = spec_add(plan, ROLE_HOOKS, NULL, value_member(pair.value, "webhooks"));
    if (spec == NULL)
        return;
    members_select(plan, spec, plan->config.document.root, NAMES("namespaces"));
    EACH_PAIR (pair, SETTING("namespaces")) {
        const struct bytes webhooks = value_member(pair.value, "webhooks");
        if (webhooks.size == 0)
            node_append(&spec->omitted, pair.value);
        members_select(plan, spec, pair.value, NAMES("webhooks"));
        lists_select(plan, spec, webhooks, NAMES("in", "callbacks"));
        rules_permit(plan, spec, TEXT(pair.key_node), value_member(webhooks, "in"));
        if (value_map_is_true(webhooks, BYTES_LITERAL("callbacks")))
            permit(plan, spec, TEXT(pair.key_node), "callback");
    }
    section_attach(plan, spec, "", plan->config.document.root);
    public_port_add(plan, spec, PORT_WEBHOOKS);
    options_pass(plan, spec, SETTING("webhooks"));
    if (plan->config.is_dev && value_member(SETTING("webhooks"), "payloads").size == 0)
        ADD(words, "--payloads");
}

/* ---- the parts of a namespace ---- */

static void type_serve(struct plan *plan, struct spec *spec, const char *space, const char *type)
{
    ADD(words, "%s", type);
    permit(plan, spec, space, FORMAT("serve:%s", type));
}

static bool has_resources(struct bytes settings, const char *kind)
{
    return node_pairs_of(value_member(value_member(settings, "resources"), kind)).left > 0;
}

static void callback_url_pass(struct plan *plan, struct spec *spec, struct bytes settings)
{
    const struct bytes callbacks = value_member(value_member(settings, "webhooks"), "callbacks");
    const struct bytes url = value_member(SETTING("webhooks"), "url");
    if (callbacks.size == 0 || is_off(callbacks))
        return;
    if (plan->config.is_dev)
        ADD(words, "--callback-url=http://%s", listen_address(plan, PORT_WEBHOOKS));
    else if (url.size > 0)
        ADD(words, "--callback-url=%s", TEXT(url));
    else
        REJECT(
            &plan->config, callbacks,
            "callbacks need their public address; add 'webhooks: { url: URL }' at the top level");
}

static void connect_add(struct plan *plan, const char *space, struct bytes settings)
{
    const struct bytes connect = value_member(settings, "connect"),
                       types = value_member(connect, "types");
    const struct bytes resources = value_member(settings, "resources");
    const bool has_defaults = types.size == 0 && !is_off(connect);
    struct bytes type;
    const bool has_named = has_resources(settings, "api") || has_resources(settings, "mail") ||
                           has_resources(settings, "model");
    if (!has_defaults && node_elements_of(types).left == 0 && !has_named)
        return;
    struct spec *spec = spec_add(plan, ROLE_CONNECT, space, connect.size > 0 ? connect : settings);
    if (has_defaults) {
        type_serve(plan, spec, space, "http");
        type_serve(plan, spec, space, "openapi");
    }
    EACH_ELEMENT (type, types)
        type_serve(plan, spec, space, TEXT(type));
    if (!is_off(connect)) {
        for (const char *const *verb = NAMES("rows", "read", "write"); *verb != NULL; verb++)
            ADD(words, "pawl.file.%s", *verb);
        permit(plan, spec, space, "serve:pawl.file.*");
    }
    if (has_resources(settings, "api"))
        permit(plan, spec, space, "serve:api.*");
    if (has_resources(settings, "mail"))
        permit(plan, spec, space, "serve:mail.*");
    if (has_resources(settings, "model"))
        permit(plan, spec, space, "serve:model.*");
    lists_select(plan, spec, resources, NAMES("api", "http", "mail", "model"));
    if (has_resources(settings, "http") || has_named)
        section_attach(plan, spec, "--resources=", resources);
    options_pass(plan, spec, connect);
    paths_grant(plan, spec, settings);
    callback_url_pass(plan, spec, settings);
    if (plan->config.is_dev) {
        ADD(words, "--allow=private");
        variables_pass(plan, spec, NAMES("PAWL_SECRET_*"));
    }
}

static void sql_add(struct plan *plan, const char *space, struct bytes settings)
{
    const struct bytes resources = value_member(settings, "resources");
    struct spec *spec = spec_add(plan, ROLE_SQL, space, node_key(resources, "sql"));
    struct node_pair database;
    lists_select(plan, spec, resources, NAMES("sql"));
    section_attach(plan, spec, "--resources=", resources);
    paths_grant(plan, spec, settings);
    permit(plan, spec, space, "serve:sql.*");
    EACH_PAIR (database, value_member(resources, "sql"))
        rules_permit(plan, spec, space, value_member(database.value, "outbox"));
}

static void kafka_add(struct plan *plan, const char *space, struct bytes settings)
{
    const struct bytes mapping = value_member(settings, "kafka"),
                       named = value_member(mapping, "namespace");
    struct spec *spec = spec_add(plan, ROLE_KAFKA, space, node_key(settings, "kafka"));
    struct node_pair pair;
    if (named.size > 0 && strcmp(TEXT(named), space) != 0)
        REJECT(&plan->config, named, "this mapping belongs to the namespace %s; remove 'namespace'",
               space);
    node_append(&spec->lists, value_member(mapping, "in"));
    node_append(&spec->lists, value_member(mapping, "out"));
    node_append(&spec->omitted, value_member(mapping, "names"));
    references_grant(plan, spec, mapping, false, false);
    section_attach(plan, spec, "", mapping);
    if (value_member(mapping, "names").size == 0)
        ADD(words, "--names=standard");
    option_pass(plan, spec, mapping, "names");
    paths_grant(plan, spec, settings);
    permit(plan, spec, space, "read");
    rules_permit(plan, spec, space, value_member(mapping, "in"));
    EACH_PAIR (pair, value_member(mapping, "asyncapi")) {
        (void)path_grant(plan, spec, pair.value, false);
        permit(plan, spec, space, "serve:asyncapi");
    }
}

static void scripts_add(struct plan *plan, const char *space, struct bytes settings)
{
    const struct bytes scripts = value_member(settings, "scripts");
    struct spec *spec = spec_add(plan, ROLE_SCRIPTS, space, scripts);
    ADD(environment, "HOME=%s", state_grant(plan, spec, FORMAT("scripts-%s", space)));
    ADD(environment, "TMPDIR=%s", spec->state);
    ADD(environment, SCRIPT_DIRECTORY_VARIABLE "=%s",
        strcmp(TEXT(value_member(scripts, "directory")), "shared") == 0 ? "shared" : "attempt");
    spec->sandbox.runs_scripts = true;
    type_serve(plan, spec, space, "shell");
    type_serve(plan, spec, space, "script");
    options_pass(plan, spec, scripts);
    paths_grant(plan, spec, scripts);
    callback_url_pass(plan, spec, settings);
}

/* ---- files ---- */

/* Only the names can be compared while a mount is missing. */
static bool is_within(const char *inner, const char *outer)
{
    return path_is_known_within(inner, outer) || path_is_below(inner, outer) ||
           strcmp(inner, outer) == 0;
}

static void shared_directory_check(struct plan *plan, struct bytes node)
{
    const char *path = plan->files.directory;
    const struct bytes to = value_member(SETTING("backup"), "to");
    const char *backups = to.size > 0 && !plan->backup.is_bucket ? plan->backup.to : plan->data;

    bool is_exposed = false;
    for (const char *const *inner =
             NAMES(plan->data, plan->secret.path, plan->config.directory, backups);
         *inner != NULL; inner++)
        is_exposed |= is_within(*inner, path);
    if (is_exposed)
        REJECT(&plan->config, node,
               "'directory' must not contain this file, the secret, the data directory or the "
               "backups");

    const struct bytes archive = value_member(SETTING("archive"), "to");
    if (archive.size > 0 && is_within(config_path(&plan->config, archive), path))
        REJECT(&plan->config, archive, "'to' must not be inside 'files.directory'");
    TEXTS_ADD(&plan->config.arena, &plan->hidden, "%s", path);
}

static void files_grant(struct plan *plan, struct spec *spec)
{
    struct arena *arena = &plan->config.arena;
    const struct bytes s3 = value_member(SETTING("files"), "s3");
    /* An archived run may refer to the file of a child in another namespace. */
    const char *slash = spec->role != ROLE_ARCHIVE ? strchr(spec->name, '/') : NULL;

    /* A script can read whatever its part can, and the bucket's keys reach every namespace. */
    if (s3.size > 0 && spec->role == ROLE_SCRIPTS &&
        !value_map_is_true(s3, BYTES_LITERAL("shareWithScripts"))) {
        spec->files = file_grant_none(arena, "scripts could read the keys of the bucket, so they "
                                             "get no files unless 'files.s3.shareWithScripts' is "
                                             "true in pawl.yaml");
        return;
    }

    spec->files = file_setup_grant(&plan->files, arena, slash != NULL ? slash + 1 : NULL);
    const size_t first_key = spec->sandbox.readable.count;
    if (spec->role != ROLE_BACKUP)
        references_grant(plan, spec, s3, false, false);
    for (size_t i = first_key; i < spec->sandbox.readable.count; i++)
        texts_append(arena, &spec->optional, spec->sandbox.readable.at[i]);
}

/* Call this when all other parts are planned. */
static void files_add(struct plan *plan)
{
    struct config *config = &plan->config;
    const struct bytes section = value_member(config->document.root, "files");
    const struct bytes directory = value_member(section, "directory");
    plan->files.data = plan->data;
    file_setup_make(&plan->files, &config->arena, section, config->directory, config->is_dev,
                    config->node_count);
    if (directory.size > 0 && value_member(section, "s3").size > 0)
        REJECT(config, directory, "'files' takes either 'directory' or 's3'");
    if (plan->files.place == FILES_SHARED)
        shared_directory_check(plan, directory);

    /* A file of an earlier release may use all slots. Its local store is then not swept. */
    const bool has_room = plan->spec_count < PARTS_MAX;
    if (file_setup_has_identity(&plan->files) || (plan->files.place == FILES_LOCAL && has_room)) {
        struct spec *spec = spec_add(plan, ROLE_FILES, NULL, section);
        (void)state_grant(plan, spec, "files");
        permit(plan, spec, "*", "read");
    }
    for (struct spec *spec = plan->specs; spec < plan->specs + plan->spec_count; spec++)
        if (spec->role == ROLE_GATEWAY || spec->role == ROLE_HOOKS || spec->role == ROLE_BACKUP ||
            spec->role == ROLE_CONNECT || spec->role == ROLE_SQL || spec->role == ROLE_SCRIPTS ||
            spec->role == ROLE_FILES || spec->role == ROLE_ARCHIVE)
            files_grant(plan, spec);
}

void plan_make(struct plan *plan)
{
    const struct config *config = &plan->config;
    struct node_pair pair;
    const struct path_facts etc = path_inspect("/etc/pawl");
    plan->spec_count = 0;
    plan->hidden = (struct texts){0};
    for (const char *const *path =
             NAMES(plan->data, plan->secret.path, config->document.path,
                   FORMAT("%s/pawl.secret", config->directory), config->directory,
                   etc.inode != 0 || etc.state == PATH_HUNG ? "/etc/pawl" : NULL);
         *path != NULL; path++)
        TEXTS_ADD(&plan->config.arena, &plan->hidden, "%s", *path);
    node_add(plan);
    gateway_add(plan);
    if (SETTING("traces").size > 0)
        traces_add(plan);
    if (value_member(SETTING("backup"), "to").size > 0)
        backup_add(plan);
    if (value_member(SETTING("archive"), "to").size > 0)
        archives_add(plan);
    if (config->is_dev && value_member(SETTING("namespaces"), "default").size == 0)
        connect_add(plan, "default", bytes_of(NULL, 0));
    hooks_add(plan);
    EACH_PAIR (pair, SETTING("namespaces")) {
        const char *space = TEXT(pair.key_node);
        const struct bytes scripts = value_member(pair.value, "scripts");
        connect_add(plan, space, pair.value);
        if (has_resources(pair.value, "sql"))
            sql_add(plan, space, pair.value);
        if (value_member(pair.value, "kafka").size > 0)
            kafka_add(plan, space, pair.value);
        if (scripts.size > 0 && !is_off(scripts))
            scripts_add(plan, space, pair.value);
    }
    files_add(plan);
}
