#include "workflow/definition/calls/connector.h"

#include "proto/files/files_guard.h"
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/calls/argument_map.h"
#include "workflow/definition/calls/shape.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/secret.h"

/* What the schema says in other ways. */

static enum pawl_error parameters_check(const struct compile *compile, struct bytes node)
{
    if (node_pairs_of(node).left > 0)
        return PAWL_OK;
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, EMPTY_VALUE, named_string("key", "parameters")),
                        "'parameters' is empty; omit it");
}

static enum pawl_error lifetime_check(const struct compile *compile, struct bytes node)
{
    struct bytes after;
    const struct bytes cleanup = value_map_string(node, BYTES_LITERAL("cleanup"));
    const bool is_later = bytes_equal(cleanup, BYTES_LITERAL("eventually"));
    if (is_later == node_get(node, "after", &after))
        return PAWL_OK;
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, CONFLICTING_KEYS, named_string("key", "after"),
                                named_string("otherKey", "cleanup")),
                        "'lifetime' must have 'after' if and only if 'cleanup' is eventually");
}

static enum pawl_error program_check(const struct compile *compile, struct bytes node)
{
    struct bytes part;
    bool is_awaited = true;
    if (node_get(node, "await", &part))
        (void)value_boolean(part, &is_awaited);

    if (!is_awaited && value_map_is_true(node, BYTES_LITERAL("sensitive")))
        return compile_fail(compile, node_key(node, "sensitive"), PAWL_E_INVALID,
                            FINDING(compile, CONFLICTING_KEYS, named_string("key", "sensitive"),
                                    named_string("otherKey", "await")),
                            "a program that is not awaited has no result; remove 'sensitive'");

    const char *key = node_get(node, "inputs", &part) ? "inputs" : "outputs";
    if (is_awaited || !node_get(node, key, &part))
        return PAWL_OK;
    return compile_fail(
        compile, node_key(node, key), PAWL_E_INVALID,
        FINDING(compile, CONFLICTING_KEYS, named_string("key", key),
                named_string("otherKey", "await")),
        "a program with '%s' must be awaited, because its folder ends with its step", key);
}

/* clang-format off */
#define SHAPE(NAME, ...)  static const struct shape NAME = {__VA_ARGS__}
#define END               {NULL, NULL, false}
#define FIELDS(...)       .fields = (const struct shape_field[]){__VA_ARGS__, END}
#define WORDS(...)        .words = (const char *const[]){__VA_ARGS__, NULL}
#define APART(...)        (const char *const[]){__VA_ARGS__, NULL}
#define NEEDED(KEY, WHAT) {KEY, &WHAT, true}
#define MAYBE(KEY, WHAT)  {KEY, &WHAT, false}

SHAPE(anything, .takes = SHAPE_ANYTHING);
SHAPE(unread, .takes = SHAPE_UNREAD);
SHAPE(text, .takes = SHAPE_TEXT);
SHAPE(truth, .takes = SHAPE_BOOL);
SHAPE(uri, .takes = SHAPE_URI);
SHAPE(duration, .takes = SHAPE_DURATION);
SHAPE(members, .takes = SHAPE_MAP);
SHAPE(texts, .takes = SHAPE_LIST, .inner = &text);
SHAPE(named_texts, .takes = SHAPE_MAP, .inner = &text);
SHAPE(computed_texts, .takes = SHAPE_MAP | SHAPE_EXPRESSION, .inner = &text);
SHAPE(parameters, .takes = SHAPE_MAP | SHAPE_TEXT);
SHAPE(some_parameters, .takes = SHAPE_MAP | SHAPE_TEXT, .check = parameters_check);
SHAPE(output, .takes = SHAPE_WORD, WORDS("raw", "content", "response", "file", "xml"));
SHAPE(computed_map, .takes = SHAPE_MAP | SHAPE_EXPRESSION);

/* ---- authentication ---- */

SHAPE(password, .takes = SHAPE_MAP | SHAPE_SECRET,
      FIELDS(NEEDED("username", text), NEEDED("password", text)));
SHAPE(bearer, .takes = SHAPE_MAP | SHAPE_SECRET, FIELDS(NEEDED("token", text)));
SHAPE(grant, .takes = SHAPE_WORD,
      WORDS("authorization_code", "client_credentials", "password", "refresh_token",
            "urn:ietf:params:oauth:grant-type:token-exchange"));
SHAPE(client_authentication, .takes = SHAPE_WORD,
      WORDS("client_secret_basic", "client_secret_post", "client_secret_jwt", "private_key_jwt",
            "none"));
SHAPE(oauth2_client, .takes = SHAPE_MAP,
      FIELDS(MAYBE("id", text), MAYBE("secret", text), MAYBE("assertion", text),
             MAYBE("authentication", client_authentication)));
SHAPE(encoding, .takes = SHAPE_WORD,
      WORDS("application/x-www-form-urlencoded", "application/json"));
SHAPE(token_request, .takes = SHAPE_MAP, FIELDS(MAYBE("encoding", encoding)));
SHAPE(token, .takes = SHAPE_MAP, FIELDS(NEEDED("token", text), NEEDED("type", text)));
SHAPE(token_endpoints, .takes = SHAPE_MAP,
      FIELDS(MAYBE("token", text), MAYBE("revocation", text), MAYBE("introspection", text)));

#define OPEN_ID_FIELDS                                                                             \
    MAYBE("authority", uri), MAYBE("grant", grant), MAYBE("client", oauth2_client),                \
    MAYBE("request", token_request), MAYBE("issuers", texts), MAYBE("scopes", texts),              \
    MAYBE("audiences", texts), MAYBE("username", text), MAYBE("password", text),                   \
    MAYBE("subject", token), MAYBE("actor", token)

SHAPE(oauth2, .takes = SHAPE_MAP | SHAPE_SECRET,
      FIELDS(OPEN_ID_FIELDS, MAYBE("endpoints", token_endpoints)));
SHAPE(oidc, .takes = SHAPE_MAP | SHAPE_SECRET, FIELDS(OPEN_ID_FIELDS));
SHAPE(policy, .takes = SHAPE_MAP,
      FIELDS(MAYBE("basic", password), MAYBE("bearer", bearer), MAYBE("digest", password),
             MAYBE("oauth2", oauth2), MAYBE("oidc", oidc)),
      .apart = {APART("basic", "bearer", "digest", "oauth2", "oidc")});
/* The same, or the name of one. */
SHAPE(authentication, .takes = SHAPE_MAP | SHAPE_POLICY, .inner = &policy,
      FIELDS(MAYBE("basic", password), MAYBE("bearer", bearer), MAYBE("digest", password),
             MAYBE("oauth2", oauth2), MAYBE("oidc", oidc)),
      .apart = {APART("basic", "bearer", "digest", "oauth2", "oidc")});

SHAPE(address, .takes = SHAPE_URI | SHAPE_EXPRESSION);
SHAPE(endpoint, .takes = SHAPE_URI | SHAPE_EXPRESSION | SHAPE_MAP,
      FIELDS(NEEDED("uri", address), MAYBE("authentication", authentication)));
SHAPE(catalog, .takes = SHAPE_MAP, FIELDS(NEEDED("endpoint", endpoint)));
SHAPE(resource, .takes = SHAPE_MAP, FIELDS(MAYBE("name", text), NEEDED("endpoint", endpoint)));

/* ---- calls ---- */

SHAPE(http, .takes = SHAPE_MAP,
      FIELDS(NEEDED("method", text), NEEDED("endpoint", endpoint), MAYBE("headers", computed_texts),
             MAYBE("body", anything), MAYBE("query", computed_texts), MAYBE("output", output),
             MAYBE("redirect", truth), MAYBE("exact", truth), MAYBE("file", computed_map),
             MAYBE("files", computed_map), MAYBE("embedFiles", truth), MAYBE("store", text),
             MAYBE("localNames", truth), MAYBE("sensitive", truth)));

SHAPE(openapi, .takes = SHAPE_MAP,
      FIELDS(NEEDED("document", resource), NEEDED("operationId", text),
             MAYBE("parameters", members), MAYBE("authentication", authentication),
             MAYBE("output", output), MAYBE("redirect", truth), MAYBE("file", computed_map),
             MAYBE("files", computed_map), MAYBE("embedFiles", truth), MAYBE("store", text),
             MAYBE("localNames", truth), MAYBE("sensitive", truth), MAYBE("exact", truth)));

SHAPE(host, .takes = SHAPE_HOST);
SHAPE(port, .takes = SHAPE_PORT);
SHAPE(grpc_service, .takes = SHAPE_MAP,
      FIELDS(NEEDED("name", text), NEEDED("host", host), MAYBE("port", port),
             MAYBE("authentication", authentication)));
SHAPE(grpc, .takes = SHAPE_MAP,
      FIELDS(NEEDED("proto", resource), NEEDED("service", grpc_service), NEEDED("method", text),
             MAYBE("arguments", members)));

SHAPE(protocol, .takes = SHAPE_WORD,
      WORDS("amqp", "amqp1", "anypointmq", "googlepubsub", "http", "ibmmq", "jms", "kafka",
            "mercure", "mqtt", "mqtt5", "nats", "pulsar", "redis", "sns", "solace", "sqs", "stomp",
            "ws"));
SHAPE(asyncapi_server, .takes = SHAPE_MAP,
      FIELDS(NEEDED("name", text), MAYBE("variables", members)));
SHAPE(asyncapi_message, .takes = SHAPE_MAP,
      FIELDS(MAYBE("payload", members), MAYBE("headers", members)));
SHAPE(asyncapi, .takes = SHAPE_MAP,
      FIELDS(NEEDED("document", resource), MAYBE("channel", text), MAYBE("operation", text),
             MAYBE("server", asyncapi_server), MAYBE("protocol", protocol),
             MAYBE("message", asyncapi_message), MAYBE("subscription", unread),
             MAYBE("authentication", authentication)),
      .apart = {APART("channel", "operation"), APART("message", "subscription")});

SHAPE(a2a_method, .takes = SHAPE_WORD,
      WORDS("message/send", "message/stream", "tasks/get", "tasks/list", "tasks/cancel",
            "tasks/resubscribe", "tasks/pushNotificationConfig/set",
            "tasks/pushNotificationConfig/get", "tasks/pushNotificationConfig/list",
            "tasks/pushNotificationConfig/delete", "agent/getAuthenticatedExtendedCard"));
SHAPE(a2a, .takes = SHAPE_MAP,
      FIELDS(MAYBE("agentCard", resource), MAYBE("server", endpoint), NEEDED("method", a2a_method),
             MAYBE("parameters", some_parameters)));

SHAPE(mcp_method, .takes = SHAPE_WORD,
      WORDS("tools/list", "tools/call", "prompts/list", "prompts/get", "resources/list",
            "resources/read", "resources/templates/list"));
SHAPE(mcp_http, .takes = SHAPE_MAP,
      FIELDS(NEEDED("endpoint", endpoint), MAYBE("headers", named_texts)));
SHAPE(mcp_stdio, .takes = SHAPE_MAP,
      FIELDS(NEEDED("command", text), MAYBE("arguments", texts),
             MAYBE("environment", named_texts)));
SHAPE(mcp_transport, .takes = SHAPE_MAP,
      FIELDS(MAYBE("http", mcp_http), MAYBE("stdio", mcp_stdio), MAYBE("options", named_texts)),
      .apart = {APART("http", "stdio")});
SHAPE(mcp_client, .takes = SHAPE_MAP,
      FIELDS(NEEDED("name", text), NEEDED("version", text), MAYBE("description", text)));
SHAPE(mcp, .takes = SHAPE_MAP,
      FIELDS(MAYBE("protocolVersion", text), NEEDED("method", mcp_method),
             MAYBE("parameters", parameters), MAYBE("timeout", duration),
             NEEDED("transport", mcp_transport), MAYBE("client", mcp_client),
             MAYBE("sensitive", truth)));

/* ---- files ---- */

SHAPE(row_format, .takes = SHAPE_WORD, WORDS("csv", "jsonl"));
SHAPE(file_rows, .takes = SHAPE_MAP,
      FIELDS(NEEDED("file", computed_map), MAYBE("after", anything), MAYBE("limit", anything),
             MAYBE("format", row_format), MAYBE("header", anything), MAYBE("delimiter", text),
             MAYBE("encoding", text), MAYBE("shortRows", truth)));
SHAPE(value_format, .takes = SHAPE_WORD, WORDS("text", "json", "xml", "base64"));
SHAPE(file_read, .takes = SHAPE_MAP,
      FIELDS(NEEDED("file", computed_map), MAYBE("format", value_format), MAYBE("store", text),
             MAYBE("localNames", truth), MAYBE("sensitive", truth)));
SHAPE(file_write, .takes = SHAPE_MAP,
      FIELDS(NEEDED("name", text), MAYBE("type", text), MAYBE("text", text), MAYBE("$base64", text),
             MAYBE("rows", anything), MAYBE("columns", anything), MAYBE("delimiter", text),
             MAYBE("from", anything), MAYBE("exact", truth)),
      .apart = {APART("rows", "text", "$base64", "from")});

/* ---- programs ---- */

SHAPE(returned, .takes = SHAPE_WORD, WORDS("stdout", "stderr", "code", "all", "none"));
#define PROGRAM(KEY, WHAT)                                                                         \
    FIELDS(NEEDED(KEY, WHAT), MAYBE("await", truth), MAYBE("return", returned),                    \
           MAYBE("sensitive", truth)),                                                             \
    .check = program_check
#define PROGRAM_WITH_FILES(KEY, WHAT)                                                              \
    FIELDS(NEEDED(KEY, WHAT), MAYBE("await", truth), MAYBE("return", returned),                    \
           MAYBE("inputs", computed_map), MAYBE("outputs", texts), MAYBE("sensitive", truth)),     \
    .check = program_check

SHAPE(program_arguments, .takes = SHAPE_LIST | SHAPE_MAP | SHAPE_FREE_MAP, .inner = &text);
SHAPE(shell_program, .takes = SHAPE_MAP,
      FIELDS(NEEDED("command", text), MAYBE("stdin", text), MAYBE("arguments", program_arguments),
             MAYBE("environment", members)));
SHAPE(shell, .takes = SHAPE_MAP, PROGRAM_WITH_FILES("shell", shell_program));

SHAPE(script_program, .takes = SHAPE_MAP,
      FIELDS(NEEDED("language", text), MAYBE("code", text), MAYBE("source", resource),
             MAYBE("stdin", text), MAYBE("arguments", program_arguments),
             MAYBE("environment", members)),
      .apart = {APART("code", "source")});
SHAPE(script, .takes = SHAPE_MAP, PROGRAM_WITH_FILES("script", script_program));

SHAPE(cleanup, .takes = SHAPE_WORD, WORDS("always", "never", "eventually"));
SHAPE(lifetime, .takes = SHAPE_MAP, FIELDS(NEEDED("cleanup", cleanup), MAYBE("after", duration)),
      .check = lifetime_check);
SHAPE(pull_policy, .takes = SHAPE_WORD, WORDS("ifNotPresent", "always", "never"));
SHAPE(container_program, .takes = SHAPE_MAP,
      FIELDS(NEEDED("image", text), MAYBE("name", text), MAYBE("command", text),
             MAYBE("ports", members), MAYBE("volumes", members), MAYBE("environment", members),
             MAYBE("stdin", text), MAYBE("arguments", texts), MAYBE("lifetime", lifetime),
             MAYBE("pullPolicy", pull_policy)));
SHAPE(container, .takes = SHAPE_MAP, PROGRAM("container", container_program));
/* clang-format on */

struct connector {
    const char *type;
    const struct shape *arguments;
    bool is_called; /* by `call`; else it stands under `run` */
    bool is_served; /* by pawl connect */
};
static const struct connector connectors[] = {
    {"http", &http, true, true},
    {"openapi", &openapi, true, true},
    {"grpc", &grpc, true, false},
    {"asyncapi", &asyncapi, true, false},
    {"a2a", &a2a, true, false},
    {"mcp", &mcp, true, true},
    {"pawl.file.rows", &file_rows, true, true},
    {"pawl.file.read", &file_read, true, true},
    {"pawl.file.write", &file_write, true, true},
    {"shell", &shell, false, true},
    {"script", &script, false, true},
    {"container", &container, false, true},
};
enum { CONNECTORS = sizeof connectors / sizeof connectors[0] };

static const struct connector *connector_find(struct bytes type)
{
    for (size_t i = 0; i < CONNECTORS; i++)
        if (bytes_equal(type, bytes_string(connectors[i].type)))
            return &connectors[i];
    return NULL;
}

bool connector_is_named(struct bytes type)
{
    return connector_find(type) != NULL;
}

bool connector_is_called(struct bytes type)
{
    const struct connector *found = connector_find(type);
    return found != NULL && found->is_called;
}

bool connector_is_served(struct bytes type)
{
    const struct connector *found = connector_find(type);
    return found != NULL && found->is_served;
}

bool connector_ignores(struct bytes type, struct bytes argument)
{
    const struct connector *found = connector_find(type);
    if (found == NULL)
        return false;

    const struct shape_field *field = found->arguments->fields;
    while (field->name != NULL && !bytes_equal(argument, bytes_string(field->name)))
        field++;
    return field->name == NULL;
}

struct bytes connector_subscription(struct bytes task)
{
    if (!bytes_equal(value_map_string(task, BYTES_LITERAL("call")), BYTES_LITERAL("asyncapi")))
        return bytes_of(NULL, 0);
    return value_map_part(value_map_part(task, BYTES_LITERAL("with")),
                          BYTES_LITERAL("subscription"));
}

/* Returns true for arguments that a connector before 0.5.0 would ignore. */
static bool has_file_arguments(struct bytes node)
{
    static const char *const keys[] = {"file", "files", "inputs", "outputs"};
    const struct bytes form = value_map_string(node, BYTES_LITERAL("output"));
    struct bytes part;

    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
        if (node_get(node, keys[i], &part))
            return true;
    return bytes_equal(form, BYTES_LITERAL("file")) || bytes_equal(form, BYTES_LITERAL("xml"));
}

/* Returns true for arguments that a connector before 0.6.0 would ignore. */
static bool has_large_result_arguments(const struct connector *connector, struct bytes node)
{
    static const char *const keys[] = {"store", "from", "embedFiles", "localNames", "shortRows"};
    struct bytes part;

    for (size_t i = 0; i < sizeof keys / sizeof keys[0]; i++)
        if (node_get(node, keys[i], &part))
            return true;
    if (connector->arguments == &openapi)
        return node_get(node, "file", &part) || node_get(node, "files", &part);
    return (connector->arguments == &file_write && node_get(node, "exact", &part)) ||
           bytes_equal(value_map_string(node, BYTES_LITERAL("format")), BYTES_LITERAL("base64"));
}

enum pawl_error compile_connector(struct compile *compile, struct bytes type, struct bytes node,
                                  enum expression_place place, const struct template **template_out)
{
    const struct connector *connector = connector_find(type);
    struct template *arguments = ARENA_NEW(compile->arena, struct template);
    const bool is_file_step = bytes_have_prefix(type, BYTES_LITERAL("pawl.file."));
    (void)node_get(node, "store", &compile->result_path);
    compile->takes_secrets = !is_file_step; /* whoever can read the run can read its files */
    const enum pawl_error error =
        compile_shape(compile, node, connector->arguments, connector->is_called ? "with" : "run",
                      place, arguments);
    compile->takes_secrets = false;
    TRY(error);
    if (connector->arguments == &openapi && node_get(node, "exact", &(struct bytes){}) &&
        compile->definition->level < LEVEL_DOUBTS)
        compile->definition->level = LEVEL_DOUBTS;
    if (connector->arguments == &shell || connector->arguments == &script)
        TRY(argument_map_translate(compile, type, node, arguments));
    if (value_map_is_true(node, BYTES_LITERAL("sensitive")))
        TRY(compile_files_guard(compile, BYTES_LITERAL(SENSITIVE_GUARD), arguments));
    /* Every release of pawl.file.write rejects an argument that it does not know. */
    else if (connector->arguments != &file_write && has_large_result_arguments(connector, node))
        TRY(compile_files_guard(compile, BYTES_LITERAL(RESULTS_GUARD), arguments));
    else if (!is_file_step && has_file_arguments(node))
        TRY(compile_files_guard(compile, BYTES_LITERAL(FILES_GUARD), arguments));
    *template_out = arguments;
    return compile_secret_places(compile, arguments);
}

static enum pawl_error shape_check(struct compile *compile, struct bytes node,
                                   const struct shape *shape, const char *what)
{
    struct template unused;
    compile->takes_secrets = true;
    const enum pawl_error error = compile_shape(compile, node, shape, what, PLACE_TASK, &unused);
    compile->takes_secrets = false;
    return error;
}

enum pawl_error compile_catalog(struct compile *compile, struct bytes node)
{
    return shape_check(compile, node, &catalog, "a catalog");
}

enum pawl_error compile_authentication(struct compile *compile, struct bytes node)
{
    return shape_check(compile, node, &policy, "an authentication");
}
