#include "programs/hooks/config.h"

#include <stdlib.h>

#include "proto/base/array.h"
#include "proto/base/limits.h"

enum { PATH_BYTES_MAX = 200, BODY_BYTES_DEFAULT = 1 << 20, BODY_BYTES_MAX = 32 << 20 };

static const struct rule_source deliveries = {
    .noun = "delivery",
    .can_reply = true,
    .can_split = true,
    .event_defaults = "{source: (\"/hooks\" + $delivery.path), type: $delivery.path[1:]}"};

static bool is_callback(const char *path)
{
    return bytes_have_prefix(bytes_string(path), BYTES_LITERAL(CALLBACKS_PATH "/"));
}

struct endpoint *config_endpoint(const struct config *config, const char *path)
{
    if (is_callback(path))
        return config->callbacks;
    for (size_t i = 0; i < config->endpoint_count; i++)
        if (config->endpoints[i].rule_count > 0 && strcmp(config->endpoints[i].path, path) == 0)
            return &config->endpoints[i];
    return NULL;
}

static const char *secret_problem(const struct endpoint *endpoint)
{
    return endpoint->scheme.secret_encoding == ENCODING_HEX
               ? "a secret of this scheme must be hexadecimal"
               : "a secret of this scheme must be base64, after an optional whsec_";
}

size_t endpoint_secrets(const struct endpoint *endpoint, struct arena *arena,
                        const char *values_out[SECRETS_MAX], struct pawl_diag *diag)
{
    size_t count = 0;
    for (size_t i = 0; i < endpoint->secret_count; i++) {
        if (secret_source_read(&endpoint->secrets[i], arena, &values_out[count], diag) != PAWL_OK)
            continue;
        if (signature_accepts_secret(&endpoint->scheme, values_out[count]))
            count++;
        else
            (void)diag_fail(diag, PAWL_E_INVALID, "%s", secret_problem(endpoint));
    }
    return count;
}

static enum pawl_error secret_add(const struct document *document, struct bytes node,
                                  struct endpoint *endpoint)
{
    const char *value;
    if (value_kind_of(node) != VALUE_MAP)
        return document_fail(document, node,
                             "write a secret as { file: PATH } or { env: NAME }, so that its value "
                             "stays out of this file");
    TRY(secret_source_parse(document, node, "a secret",
                            &endpoint->secrets[endpoint->secret_count++], &value));
    return signature_accepts_secret(&endpoint->scheme, value)
               ? PAWL_OK
               : document_fail(document, node, "%s", secret_problem(endpoint));
}

static enum pawl_error verify_read(const struct document *document, struct bytes node,
                                   struct endpoint *endpoint)
{
    TRY(scheme_read(document, node, &endpoint->scheme));
    TRY(document_require(document, node, "'verify'", "secret"));
    struct bytes secret = value_member(node, "secret");
    struct node_elements secrets = node_elements_of(secret);
    if (value_kind_of(secret) != VALUE_ARRAY)
        return secret_add(document, secret, endpoint);
    if (secrets.left == 0 || secrets.left > SECRETS_MAX)
        return document_fail(document, secret, "list one or two secrets");
    while (node_element_next(&secrets, &secret))
        TRY(secret_add(document, secret, endpoint));
    return PAWL_OK;
}

static enum pawl_error path_read(const struct document *document, struct bytes node,
                                 const char **path_out)
{
    TRY(document_text(document, node, "path", path_out));
    const char *path = *path_out;
    const size_t size = strspn(path, NAME_CHARACTERS "./");
    if (path[0] != '/' || path[size] != '\0' || size < 2 || size > PATH_BYTES_MAX)
        return document_fail(document, node,
                             "invalid path; write '/' and then up to %d letters, digits, '/', '.', "
                             "'_' and '-', as in /payments",
                             PATH_BYTES_MAX - 1);
    if (is_callback(path) || strcmp(path, CALLBACKS_PATH) == 0)
        return document_fail(document, node, CALLBACKS_PATH " is reserved for callback URLs");
    return PAWL_OK;
}

static enum pawl_error size_read(const struct document *document, struct bytes entry,
                                 size_t *bytes_out)
{
    const char *text = NULL;
    char *unit;
    *bytes_out = BODY_BYTES_DEFAULT;
    TRY(document_member(document, entry, "maxBodySize", &text));
    if (text == NULL)
        return PAWL_OK;
    const unsigned long count = strtoul(text, &unit, 10);
    unit += *unit == ' ';
    const size_t factor = strcmp(unit, "MiB") == 0   ? 1 << 20
                          : strcmp(unit, "KiB") == 0 ? 1 << 10
                                                     : *unit == '\0';
    *bytes_out = count * factor;
    if (count > BODY_BYTES_MAX || *bytes_out < 1 << 10 || *bytes_out > BODY_BYTES_MAX)
        return document_fail(document, value_member(entry, "maxBodySize"),
                             "'maxBodySize' must be from 1KiB to %dMiB, such as 25MiB",
                             BODY_BYTES_MAX >> 20);
    return PAWL_OK;
}

/* Reads the settings for the body and the query. */
static enum pawl_error reading_read(const struct document *document, struct bytes entry,
                                    struct endpoint *endpoint)
{
    const struct bytes names = value_member(entry, "query");
    struct bytes name;
    unsigned body;
    TRY(document_choice(document, entry, "body", NAMES("json", "xml", "multipart", "file"), &body));
    endpoint->body = (enum body_format)body;

    const struct bytes local = value_member(entry, "localNames");
    if (local.size > 0 && (!value_boolean(local, &endpoint->has_local_names) || body != BODY_XML))
        return document_fail(document, local,
                             "'localNames' must be true or false, and needs 'body: xml'");

    bool is_valid = names.size == 0 || value_kind_of(names) == VALUE_ARRAY;
    EACH_ELEMENT (name, names)
        is_valid &= value_kind_of(name) == VALUE_STRING;
    endpoint->query_names = names;
    return is_valid ? PAWL_OK
                    : document_fail(document, names,
                                    "'query' must list the names of parameters, such as [ order ]");
}

/* Rules can pass a listed parameter on, and a challenge is answered without a delivery. */
static enum pawl_error token_parameter_check(const struct document *document, struct bytes entry,
                                             const struct endpoint *endpoint)
{
    const struct bytes parameter = bytes_string(endpoint->scheme.token_parameter);
    struct bytes listed, name;
    if (parameter.size == 0)
        return PAWL_OK;

    bool is_used = bytes_equal(parameter, bytes_string(endpoint->challenge));
    EACH_ELEMENT (listed, endpoint->query_names)
        is_used |= value_string(listed, &name) && bytes_equal(name, parameter);
    if (!is_used)
        return PAWL_OK;
    return document_fail(document, value_member(value_member(entry, "verify"), "query"),
                         "the parameter '%.*s' has the secret, so the path's 'query' and "
                         "'challenge' cannot name it",
                         TEXT_OF(parameter));
}

/* Anyone who has recorded a signed request can send it again with another query. */
static enum pawl_error query_use_check(const struct document *document, struct bytes entry,
                                       const struct endpoint *endpoint, const struct in_rule *rule)
{
    const bool has_query = endpoint->query_names.size > 0;
    if (!has_query || endpoint->scheme.kind == SCHEME_TOKEN || !rule->is_identified_by_query)
        return PAWL_OK;
    return document_fail(document, entry,
                         "no signature covers the query, so 'requestId' and 'split' cannot use it; "
                         "a replay with another query would take effect again");
}

/* The presets know their senders. Any other sender can post equal bodies for different events, and
 * any sender can put an event into another batch. */
static enum pawl_error identity_check(const struct document *document, struct bytes entry,
                                      const struct endpoint *endpoint, struct in_rule *rule)
{
    const enum scheme_kind kind = endpoint->scheme.kind;
    if (rule->has_request_id || rule->is_reply)
        return PAWL_OK;

    rule->is_identity_guessed = kind == SCHEME_TOKEN || kind == SCHEME_HMAC;
    if (rule->items != NULL)
        return document_fail_check(document, entry,
                                   "with 'split', the action needs a 'requestId'; write the ID of "
                                   "an item, such as '${ .id }', or '${ $delivery.id }' if an item "
                                   "is repeated only at its position in an equal delivery");
    if (!rule->is_identity_guessed)
        return PAWL_OK;
    return document_fail_check(document, entry,
                               "with the scheme 'token' or 'hmac', the action needs a 'requestId'; "
                               "write the sender's ID, such as '${ .id }' or "
                               "'${ $delivery.headers[\"idempotency-key\"] }', or "
                               "'${ $delivery.id }' if equal bodies are always redeliveries");
}

static enum pawl_error later_rule_check(const struct document *document, struct bytes entry,
                                        const struct endpoint *endpoint)
{
    if (endpoint->rules[endpoint->rule_count - 1].condition == NULL)
        return document_fail(document, entry,
                             "this rule never applies: an earlier rule for %s has no 'if'",
                             endpoint->path);
    for (const char *const *key =
             NAMES("verify", "maxBodySize", "challenge", "body", "localNames", "query");
         *key != NULL; key++)
        if (value_member(entry, *key).size > 0)
            return document_fail(document, node_key(entry, *key),
                                 "'%s' applies to all of %s; keep it only in the path's first rule",
                                 *key, endpoint->path);
    return PAWL_OK;
}

static enum pawl_error in_read(const struct document *document, struct bytes entry,
                               struct config *config)
{
    const char *path;
    struct in_rule rule;
    TRY(document_keys(document, entry, "a rule of 'in'",
                      NAMES("path", "verify", "maxBodySize", "challenge", "body", "localNames",
                            "query", "if", "split", "start", "signal", "event", "reply",
                            "acknowledge", "await")));
    TRY(document_require(document, entry, "a rule", "path"));
    TRY(path_read(document, value_member(entry, "path"), &path));
    struct endpoint *endpoint = config_endpoint(config, path);
    if (endpoint != NULL && endpoint->namespace_name != config->namespace_name)
        return document_fail(document, value_member(entry, "path"),
                             "the namespace %s already has the path %s", endpoint->namespace_name,
                             path);
    if (endpoint != NULL) {
        TRY(later_rule_check(document, entry, endpoint));
    } else {
        endpoint = &config->endpoints[config->endpoint_count++];
        endpoint->path = path;
        endpoint->namespace_name = config->namespace_name;
        TRY(document_require(document, entry, "the first rule of a path", "verify"));
        TRY(verify_read(document, value_member(entry, "verify"), endpoint));
        TRY(size_read(document, entry, &endpoint->body_bytes_max));
        TRY(document_member(document, entry, "challenge", &endpoint->challenge));
        TRY(reading_read(document, entry, endpoint));
        TRY(token_parameter_check(document, entry, endpoint));
    }
    TRY(rule_read(&deliveries, document, entry, &rule));
    TRY(query_use_check(document, entry, endpoint, &rule));
    TRY(identity_check(document, entry, endpoint, &rule));
    /* Senders retry for longer than a request ID lasts. The default workflow ID identifies the
     * delivery, so rejecting its reuse extends that time to the workflow's retention. */
    const struct bytes start = value_member(entry, "start");
    if (start.size > 0 && value_member(start, "workflowId").size == 0 &&
        value_member(start, "onReuse").size == 0 && value_member(start, "onConflict").size == 0)
        rule.on_reuse = PAWL_REUSE_REJECT;
    if (!ARENA_RESERVE(document->arena, &endpoint->rules, &endpoint->rule_capacity,
                       endpoint->rule_count + 1))
        return PAWL_E_NO_MEMORY;
    endpoint->rules[endpoint->rule_count++] = rule;
    return PAWL_OK;
}

static enum pawl_error section_read(const struct document *document, struct bytes section,
                                    struct config *config)
{
    const struct bytes callbacks = value_member(section, "callbacks"),
                       rules = value_member(section, "in");
    bool has_callbacks = false;
    struct bytes rule;
    TRY(document_keys(document, section, "the file", NAMES("in", "callbacks", "namespace")));
    TRY(document_member(document, section, "namespace", &config->namespace_name));
    if (callbacks.size > 0 && !value_boolean(callbacks, &has_callbacks))
        return document_fail(document, callbacks, "'callbacks' must be true or false");
    if (rules.size > 0 && value_kind_of(rules) != VALUE_ARRAY)
        return document_fail(document, rules, "'in' must be a list of rules: - path: ...");
    EACH_ELEMENT (rule, rules)
        TRY(in_read(document, rule, config));
    if (has_callbacks && config->callbacks == NULL) { /* a token identifies its namespace */
        config->callbacks = &config->endpoints[config->endpoint_count++];
        config->callbacks->path = CALLBACKS_PATH;
        config->callbacks->namespace_name = config->namespace_name;
        config->callbacks->body_bytes_max = BODY_BYTES_DEFAULT;
    }
    return PAWL_OK;
}

enum pawl_error config_read(const char *path, struct config *config_out, struct pawl_diag *diag)
{
    struct config *config = config_out;
    struct document document;
    struct node_pair pair;
    *config = (struct config){.arena = {.limit = HEAVY_ARENA_MAX}};
    TRY(document_read(path, &config->arena, &document, diag));
    /* pawl serve passes the webhooks of all namespaces, as pawl.yaml has them. */
    const bool is_excerpt = bytes_have_prefix(bytes_string(path), BYTES_LITERAL(EXCERPT_PREFIX));
    const struct bytes namespaces = value_member(document.root, "namespaces");
    struct bytes section = document.root;
    size_t count = node_elements_of(value_member(section, "in")).left + 1;
    EACH_PAIR (pair, namespaces)
        count += node_elements_of(value_member(value_member(pair.value, "webhooks"), "in")).left;
    config->endpoints = arena_array(&config->arena, count, sizeof *config->endpoints);
    if (config->endpoints == NULL)
        return PAWL_E_NO_MEMORY;
    if (!is_excerpt)
        TRY(section_read(&document, section, config));
    EACH_PAIR (pair, namespaces) {
        section = value_member(pair.value, "webhooks");
        TRY(document_text(&document, pair.key_node, "namespace", &config->namespace_name));
        TRY(section_read(&document, section, config));
    }
    return config->endpoint_count > 0
               ? PAWL_OK
               : document_fail(&document, section, "%s needs 'in' or 'callbacks: true'",
                               is_excerpt ? "'webhooks'" : "the file");
}
