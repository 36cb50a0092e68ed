#include "programs/cli/serve/config.h"

#include <errno.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "proto/text/json.h"
#include "runtime/log.h"
#include "workflow/definition/clauses/limit.h"
#include "workflow/schema/schema.h"
#include "workflow/time/duration.h"

enum { RETENTION_MS_MIN = 10000, STATS_RETENTION_MS_MIN = 86400000, SCHEMA_FUEL = 10000000 };

extern const char *const serve_schema;

/* ---- values ---- */

struct bytes config_get(const struct config *config, const char *key)
{
    const bool is_of_project = strcmp(key, "namespaces") == 0 || strcmp(key, "webhooks") == 0 ||
                               strcmp(key, "ports") == 0 || strcmp(key, "dev") == 0;
    return is_of_project || !config->is_dev ? value_member(config->document.root, key)
                                            : bytes_of(NULL, 0);
}

char *config_text(struct config *config, struct bytes node)
{
    struct texts list = {0};
    struct bytes text, element;
    int64_t number;
    if (value_string(node, &text))
        return texts_format(&config->arena, "%.*s", (int)text.size, (const char *)text.data);
    if (value_integer(node, &number))
        return texts_format(&config->arena, "%lld", (long long)number);
    EACH_ELEMENT (element, node)
        texts_append(&config->arena, &list, config_text(config, element));
    return texts_join(&config->arena, &list);
}

char *config_path(struct config *config, struct bytes node)
{
    char *path = config_text(config, node);
    return path[0] == '/' ? path : texts_format(&config->arena, "%s/%s", config->directory, path);
}

uint64_t config_duration_ms(struct bytes node)
{
    struct bytes text;
    int64_t us = 0;
    const bool is_valid = value_string(node, &text) && duration_parse(text, &us) == NULL;
    return is_valid && (uint64_t)us <= DURATION_US_MAX ? (uint64_t)us / 1000 : 0;
}

static char *address_format(struct config *config, const char *host, unsigned port)
{
    return texts_format(&config->arena, strchr(host, ':') != NULL ? "[%s]:%u" : "%s:%u", host,
                        port);
}

char *config_address(struct config *config, const char *host, enum port port)
{
    return address_format(config, host, config->ports[port]);
}

static bool is_loopback(const char *host)
{
    return strncmp(host, "127.", 4) == 0 || strcmp(host, "::1") == 0;
}

const char *config_listen_host(struct config *config, const struct config_node *node)
{
    const char *given = config_text(config, config_get(config, "listen"));
    if (strcmp(given, "host") == 0)
        return config->own_address != NULL ? config->own_address : node->host;
    if (given[0] != '\0')
        return given;
    if (is_loopback(node->host))
        return node->host;
    return strchr(node->host, ':') != NULL ? "::" : "0.0.0.0";
}

/* ---- mistakes ---- */

static void mistake_add(struct config *config, struct bytes node, const char *text, bool is_of_part)
{
    const struct document *document = &config->document;
    const struct yaml_place *place = yaml_place_at(
        &document->places, node.size > 0 ? (size_t)(node.data - document->root.data) : 0);
    struct mistake *at = config->mistakes, *end = at + config->mistake_count;
    for (; at < end && at->line <= place->line; at++)
        if (at->line == place->line && at->column == place->column) {
            at->is_of_part &= is_of_part;
            return;
        }
    if (config->mistake_count == MISTAKES_MAX)
        return;
    memmove(at + 1, at, (size_t)(end - at) * sizeof *at);
    *at = (struct mistake){place->line, place->column, text, is_of_part};
    config->mistake_count++;
}

void config_reject(struct config *config, struct bytes node, const char *text)
{
    mistake_add(config, node, text, false);
}

void config_reject_part(struct config *config, struct bytes node, const char *text)
{
    mistake_add(config, node, text, true);
}

bool config_has_only_part_mistakes(const struct config *config)
{
    for (size_t i = 0; i < config->mistake_count; i++)
        if (!config->mistakes[i].is_of_part)
            return false;
    return config->mistake_count < MISTAKES_MAX; /* further ones are unknown */
}

enum pawl_error config_period_check(struct bytes text, struct pawl_diag *diag)
{
    size_t digits = 0;
    while (digits < text.size && text.data[digits] >= '0' && text.data[digits] <= '9')
        digits++;
    if (digits == 0 || digits + 1 != text.size || text.data[digits] != 'm')
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "%.*s could be minutes or months; write months as days, such as 180d, or "
                     "minutes as PT%.*sM",
                     TEXT_OF(text), (int)digits, (const char *)text.data);
}

enum pawl_error config_report(const struct config *config, bool is_log, struct pawl_diag *diag)
{
    const size_t count = config->mistake_count;
    for (const struct mistake *at = config->mistakes; at < config->mistakes + count; at++)
        (is_log ? log_print : log_plain)("error", "%s:%u:%u: %s", config->document.path, at->line,
                                         at->column, at->text);
    return count == 0 ? PAWL_OK
                      : diag_fail(diag, PAWL_E_INVALID, "%s has %zu mistake%s",
                                  config->document.path, count, count > 1 ? "s" : "");
}

/* ---- the schema ---- */

static bool is_word(struct bytes node, const char *word)
{
    struct bytes text;
    return value_string(node, &text) && bytes_equal(text, bytes_string(word));
}

/* Applies only the keywords that concern the node itself, so that each mistake has its own line. */
static bool node_fits(struct bytes schema, struct bytes node)
{
    struct arena arena = {0};
    uint64_t fuel = SCHEMA_FUEL;
    struct bytes text = {0};
    bool fits = !value_string(node, &text) || memchr(text.data, 0, text.size) == NULL;
    for (const char *const *key =
             NAMES("type", "enum", "pattern", "minimum", "maximum", "minLength", "maxLength",
                   "minProperties", "maxProperties", "uniqueItems");
         fits && *key != NULL; key++) {
        struct buffer one = {0};
        if (value_member(schema, *key).size == 0)
            continue;
        pack_map(&one, 1);
        pack_text(&one, *key);
        pack_value(&one, value_member(schema, *key));
        memory_require(!one.is_failed);
        fits = schema_hold(buffer_bytes(&one), node,
                           &(struct schema_means){.arena = &arena, .fuel = &fuel},
                           &(struct pawl_diag){0}) == PAWL_OK;
        buffer_done(&one);
    }
    arena_done(&arena);
    const struct bytes format = value_member(schema, "format");
    if (is_word(format, "pawl-duration") ||
        (is_word(format, "pawl-period") && text.data != NULL && !is_word(node, "forever")))
        return fits && config_duration_ms(node) > 0;
    return fits;
}

static void key_reject(struct config *config, struct bytes properties, const struct node_pair *pair,
                       const char *what)
{
    struct suggestion suggestion;
    struct node_pair known;
    const char *list = "; expected one of:", *separator = "";
    suggestion_begin(&suggestion);
    EACH_PAIR (known, properties) {
        suggestion_offer(&suggestion, pair->key, known.key);
        list = texts_format(&config->arena, "%s%s %.*s", list, separator, TEXT_OF(known.key));
        separator = ",";
    }
    REJECT(config, pair->key_node, "unknown key '%.*s' in %s%s", TEXT_OF(pair->key), what,
           suggestion.text[0] != '\0' ? suggestion.text : list);
}

static void node_check(struct config *config, struct bytes definitions, struct bytes schema,
                       struct bytes node, const char *what)
{
    const char *reference = strrchr(config_text(config, value_member(schema, "$ref")), '/');
    struct node_pair pair;
    struct bytes element;
    if (reference != NULL)
        schema = value_member(definitions, reference + 1);
    if (schema.size == 0 || config->mistake_count == MISTAKES_MAX)
        return;
    if (!node_fits(schema, node)) {
        const char *title = config_text(config, value_member(schema, "title"));
        const char *type =
            is_word(value_member(schema, "type"), "array") ? "a list" : "a map, or {}";
        REJECT(config, node, "%s must be %s", what, title[0] != '\0' ? title : type);
        return;
    }
    const struct bytes properties = value_member(schema, "properties");
    EACH_ELEMENT (element, node)
        node_check(config, definitions, value_member(schema, "items"), element,
                   texts_format(&config->arena, "each entry of %s", what));
    EACH_PAIR (pair, node) {
        const char *name = texts_format(&config->arena, "'%.*s'", TEXT_OF(pair.key));
        struct bytes inner = value_member(schema, "additionalProperties");
        node_check(config, definitions, value_member(schema, "propertyNames"), pair.key_node, name);
        if (properties.size > 0 && !value_map_get(properties, pair.key, &inner))
            key_reject(config, properties, &pair, what);
        else
            node_check(config, definitions, inner, pair.value, name);
    }
    const char *missing = "";
    EACH_ELEMENT (element, value_member(schema, "required"))
        if (value_member(node, config_text(config, element)).size == 0)
            missing =
                texts_format(&config->arena, "%s and '%s'", missing, config_text(config, element));
    if (value_kind_of(node) == VALUE_MAP && missing[0] != '\0')
        REJECT(config, node, "%s needs%s", what, missing + strlen(" and"));
}

/* ---- rules that a schema cannot express ---- */

static void ports_read(struct config *config, struct bytes schema)
{
    const char *const *names = NAMES("client", "peer", "monitor", "http", "webhooks", "stats");
    const struct bytes ports = config_get(config, "ports");
    for (size_t i = 0; i < PORT_COUNT; i++) {
        int64_t port = 0;
        if (!value_integer(value_member(ports, names[i]), &port))
            (void)value_integer(
                value_member(value_member(value_member(schema, "properties"), names[i]), "default"),
                &port);
        config->ports[i] = (unsigned)port;
        for (size_t k = 0; k < i; k++)
            if (config->ports[k] == port && port != 0) /* 0: it has no default, and stays closed */
                REJECT(config, node_key(ports, names[i]), "'%s' and '%s' have the same port",
                       names[k], names[i]);
    }
}

static bool is_standby(struct bytes entry)
{
    return value_map_is_true(entry, BYTES_LITERAL("standby"));
}

static void nodes_count(struct config *config, struct bytes nodes)
{
    const size_t count = node_elements_of(nodes).left;
    struct bytes entry;
    EACH_ELEMENT (entry, nodes)
        config->voter_count += !is_standby(entry);

    if (nodes.size > 0 && (config->voter_count % 2 == 0 || config->voter_count > MEMBERS_MAX))
        REJECT(config, nodes, "'nodes' must list 1, 3, 5, 7 or 9 machines%s, not %zu",
               count > config->voter_count ? " that are no standby" : "", config->voter_count);
    else if (count > MEMBERS_MAX)
        REJECT(config, nodes, "'nodes' can list at most %d machines, including standbys",
               MEMBERS_MAX);
}

static void nodes_read(struct config *config)
{
    const struct bytes nodes = config_get(config, "nodes");
    struct bytes entry;
    nodes_count(config, nodes);
    EACH_ELEMENT (entry, nodes) {
        const bool is_map = value_kind_of(entry) == VALUE_MAP;
        const char *host = config_text(config, is_map ? value_member(entry, "host") : entry);
        const struct config_node node = {
            config_text(config, is_map ? value_member(entry, "name") : entry), host,
            config_address(config, host, PORT_CLIENT), is_standby(entry)};
        if (node.is_standby && config->node_count == 0)
            REJECT(config, entry, "the first node cannot be a standby; list it last");
        for (size_t i = 0; i < config->node_count; i++)
            if (strcmp(config->nodes[i].name, node.name) == 0 ||
                strcasecmp(config->nodes[i].host, node.host) == 0)
                REJECT(config, entry, "an earlier node has the same name or host");
        if (config->node_count < MEMBERS_MAX)
            config->nodes[config->node_count++] = node;
    }
    if (config->node_count == 0) {
        config->nodes[0] = (struct config_node){
            "n1", "127.0.0.1", config_address(config, "127.0.0.1", PORT_CLIENT), false};
        config->node_count = config->voter_count = 1;
    }
    if (!is_loopback(config_listen_host(config, config->nodes)) &&
        config_get(config, "tls").size == 0)
        REJECT(config, node_key(config->document.root, nodes.size > 0 ? "nodes" : "listen"),
               "HTTP beyond loopback needs 'tls: { certificate: FILE, key: FILE }', or 'tls: none' "
               "behind a proxy that terminates TLS");
}

static void period_check(struct config *config, struct bytes node)
{
    struct pawl_diag diag = {0};
    struct bytes text;
    if (value_string(node, &text) && config_period_check(text, &diag) != PAWL_OK)
        REJECT(config, node, "%s", diag.text);
}

static void rules_check(struct config *config, struct bytes settings)
{
    const struct bytes retention = value_member(settings, "retention");
    const struct bytes keep =
        value_kind_of(retention) == VALUE_MAP ? value_member(retention, "keep") : retention;
    const struct bytes failed = value_member(retention, "failed"),
                       quota = value_member(settings, "quota");
    const uint64_t keep_ms = config_duration_ms(keep), failed_ms = config_duration_ms(failed);
    const struct bytes age = value_member(settings, "archiveAfter");
    struct node_pair pair;
    period_check(config, keep);
    period_check(config, failed);
    period_check(config, age);

    /* A node still starts with this conflict, because suspended rules lose nothing. */
    if (keep_ms > 0 && keep_ms < config_duration_ms(age))
        config_reject_part(config, keep,
                           "this retention would delete nothing, because 'archiveAfter' keeps the "
                           "workflows and then archives them; remove one of the two");
    if (keep_ms > 0 && keep_ms < RETENTION_MS_MIN)
        REJECT(config, keep, "the retention must be at least 10s");
    if (failed_ms > 0 && (failed_ms < keep_ms || is_word(keep, "forever")))
        REJECT(config, failed, "'failed' cannot be shorter than 'keep'");
    if (age.size > 0 && value_member(config->document.root, "archive").size == 0)
        REJECT(config, node_key(settings, "archiveAfter"),
               "'archiveAfter' needs a directory; add 'archive: { to: DIR }' at the top level");
    if (value_member(quota, "burst").size > 0 && value_member(quota, "starts").size == 0)
        REJECT(config, value_member(quota, "burst"), "'burst' requires 'starts'");
    EACH_PAIR (pair, value_member(settings, "limits")) {
        struct pawl_diag diag = {0};
        struct limit limit;
        const enum pawl_error error =
            limit_counts_runs(pair.key) ? run_limit_read(pair.value, &config->arena, &limit, &diag)
                                        : limit_read(pair.value, &config->arena, &limit, &diag);
        if (error != PAWL_OK)
            REJECT(config, pair.value, "%s", diag.text);
    }
}

enum pawl_error config_load(struct config *config, const char *path, bool is_dev,
                            struct pawl_diag *diag)
{
    struct arena *arena = &config->arena;
    struct buffer value = {0};
    struct node_pair pair;
    char directory[PATH_MAX];
    *config = (struct config){.arena = {.limit = HEAVY_ARENA_MAX}, .is_dev = is_dev};
    if (realpath(dirname(texts_format(arena, "%s", path)), directory) == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "cannot read %s: %s", path, strerror(errno));
    config->directory = texts_format(arena, "%s", directory);
    path = texts_format(arena, "%s/%s", directory, basename(texts_format(arena, "%s", path)));
    TRY(document_read(path, arena, &config->document, diag));
    if (value_kind_of(config->document.root) != VALUE_MAP)
        return diag_fail(diag, PAWL_E_INVALID,
                         "%s:1:1: the file is empty or not a map; for one local node, write {}",
                         path);
    TRY(json_read(bytes_string(serve_schema), NULL, &value, diag));
    const struct bytes schema = buffer_bytes(&value);
    node_check(config, value_member(schema, "$defs"), schema, config->document.root, "the file");
    ports_read(config, value_member(value_member(schema, "properties"), "ports"));
    buffer_done(&value);
    nodes_read(config);
    const struct bytes retention = value_member(config_get(config, "stats"), "retention");
    if (retention.size > 0 && config_duration_ms(retention) < STATS_RETENTION_MS_MIN)
        REJECT(config, retention, "the retention of statistics must be at least 1d");
    EACH_PAIR (pair, config_get(config, "namespaces"))
        rules_check(config, pair.value);
    return PAWL_OK;
}
