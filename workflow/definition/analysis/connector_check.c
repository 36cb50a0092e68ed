#include "workflow/definition/analysis/connector_check.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/calls/connector.h"
#include "workflow/definition/clauses/uri.h"

#define WORDS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Returns the string of a node, or an empty one if the node has an expression or is no string. */
static struct bytes literal_of(struct bytes node)
{
    struct bytes text;
    size_t begin, end;
    return node.size > 0 && value_string(node, &text) &&
                   !text_expression_find(text, 0, &begin, &end)
               ? text
               : BYTES_LITERAL("");
}

/* The words are in lower case, and the case of `text` is ignored. */
static bool is_one_of(struct bytes text, const char *const *words)
{
    for (; *words != NULL; words++) {
        size_t at = 0;
        while (at < text.size && (*words)[at] != '\0' && (text.data[at] | 0x20) == (*words)[at])
            at++;
        if (at == text.size && (*words)[at] == '\0')
            return true;
    }
    return false;
}

static enum pawl_error reject(struct compile *compile, struct bytes node, const char *cause)
{
    TRY(compile_warn(compile, node, FINDING(compile, UNUSABLE_CALL, named_string("cause", cause)),
                     "the connector can never run this: %s", cause));
    return PAWL_OK;
}

static enum pawl_error policy_check(struct compile *compile, struct bytes policy)
{
    for (const char *const *scheme = WORDS("oauth2", "oidc"); *scheme != NULL; scheme++) {
        const struct bytes grant = value_member(value_member(policy, *scheme), "grant");
        if (bytes_equal(literal_of(grant), BYTES_LITERAL("authorization_code")))
            return reject(compile, grant, "this grant needs a user who signs in");
    }
    return PAWL_OK;
}

static enum pawl_error authentication_check(struct compile *compile, struct bytes owner)
{
    const struct bytes policy = value_member(owner, "authentication");
    const struct bytes name = value_map_string(policy, BYTES_LITERAL("use"));
    return policy_check(compile,
                        name.size > 0 ? value_map_part(compile->authentications, name) : policy);
}

static enum pawl_error endpoint_check(struct compile *compile, struct bytes endpoint)
{
    const struct bytes node =
        value_member(endpoint, "uri").size > 0 ? value_member(endpoint, "uri") : endpoint;
    struct bytes uri;
    TRY(authentication_check(compile, endpoint));
    if (node.size == 0 || !value_string(node, &uri) || !uri_has_scheme(uri))
        return PAWL_OK;
    size_t at = (size_t)((const uint8_t *)memchr(uri.data, ':', uri.size) - uri.data);
    if (!is_one_of(bytes_of(uri.data, at), WORDS("http", "https")))
        return reject(compile, node, "an endpoint must begin with https:// or http://");
    for (at += strlen("://"); at < uri.size && strchr("/?#{", uri.data[at]) == NULL; at++)
        if (uri.data[at] == '@')
            return reject(compile, node, "a user and a password belong under 'authentication'");
    return PAWL_OK;
}

/* Returns true if a literal string has a character that no method or header name can have. */
static bool has_separator(struct bytes text)
{
    size_t begin, end;
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] <= ' ' || text.data[i] > '~' ||
            strchr("\"(),/:;<=>?@[\\]{}", text.data[i]))
            return !text_expression_find(text, 0, &begin, &end);
    return false;
}

static enum pawl_error http_check(struct compile *compile, struct bytes with)
{
    const struct bytes body = value_member(with, "body");
    struct node_pairs headers = node_pairs_of(value_member(with, "headers"));
    struct node_pair header;
    if (is_one_of(literal_of(value_member(with, "method")), WORDS("head")) && body.size > 0 &&
        value_kind_of(body) != VALUE_NULL)
        TRY(reject(compile, node_key(with, "body"), "a HEAD request cannot have a body"));
    if (has_separator(literal_of(value_member(with, "method"))))
        TRY(reject(compile, value_member(with, "method"), "a method is one word, such as 'get'"));
    while (node_pair_next(&headers, &header))
        if (has_separator(header.key))
            TRY(reject(compile, header.key, "this is not a valid header name"));
        else if (is_one_of(header.key, WORDS("connection", "content-length", "transfer-encoding",
                                             "te", "upgrade")))
            TRY(reject(compile, header.key, "it sets this header itself"));
    return endpoint_check(compile, value_member(with, "endpoint"));
}

/* Takes a map that describes a file of rows. JSON Lines are never changed. */
static enum pawl_error exact_check(struct compile *compile, struct bytes file, struct bytes node,
                                   const char *key)
{
    const struct bytes name = value_map_string(file, BYTES_LITERAL("name"));
    const uint8_t *dot = name.size > 0 ? memrchr(name.data, '.', name.size) : NULL;
    if (value_member(file, "exact").size > 0 ||
        (dot != NULL && is_one_of(bytes_of(dot + 1, (size_t)(name.data + name.size - dot - 1)),
                                  WORDS("jsonl", "ndjson"))))
        return PAWL_OK;

    TRY(compile_warn(compile, node, FINDING(compile, SPREADSHEET_UPLOAD, named_string("key", key)),
                     "the service would get these rows with a byte order mark, and with an "
                     "apostrophe before +49; set 'exact' to true for a program, or to false for a "
                     "spreadsheet"));
    compile_mark_blocking(compile, true);
    return PAWL_OK;
}

/* Takes a file or a list of them. */
static enum pawl_error rows_check(struct compile *compile, struct bytes file, const char *key)
{
    struct node_elements items = node_elements_of(file);
    for (struct bytes item; node_element_next(&items, &item);)
        if (value_kind_of(item) == VALUE_MAP)
            TRY(rows_check(compile, item, key));

    return value_member(file, "rows").size > 0
               ? exact_check(compile, file, node_key(file, "rows"), key)
               : PAWL_OK;
}

static bool is_request(struct bytes call)
{
    return bytes_equal(call, BYTES_LITERAL("http")) ||
           bytes_equal(call, BYTES_LITERAL("openapi")) ||
           bytes_have_prefix(call, BYTES_LITERAL("api."));
}

/* Returns whether an expression, such as `.results[0].file`, reads its input and no variable. */
static bool reads_only_input(struct bytes expression)
{
    return expression.size > 0 && memchr(expression.data, '.', expression.size) != NULL &&
           memchr(expression.data, '$', expression.size) == NULL;
}

static bool is_input_path(struct bytes node)
{
    struct bytes text;
    size_t begin, end;
    return node.size > 0 && value_string(node, &text) &&
           text_expression_find(text, 0, &begin, &end) && end - begin == text.size &&
           reads_only_input(text_expression(text));
}

static bool passes_result_on(const struct task *task)
{
    const struct bytes filter = value_member(value_member(task->source, "output"), "as");
    return task->output_as == NULL || is_input_path(filter) || reads_only_input(literal_of(filter));
}

/* Returns the argument in which a task sends its input to a service as a file, or NULL. */
static const char *input_upload_of(const struct task *task)
{
    const struct bytes with = value_member(task->source, "with");
    if (!is_request(literal_of(value_member(task->source, "call"))) || task->input_from != NULL)
        return NULL;

    struct node_pairs fields = node_pairs_of(value_member(with, "files"));
    for (struct node_pair field; node_pair_next(&fields, &field);)
        if (is_input_path(field.value))
            return "files";
    return is_input_path(value_member(with, "file")) ? "file" : NULL;
}

/* A reference does not show how its rows were written, so only the writer's successor is known. */
static enum pawl_error stored_rows_check(struct compile *compile, const struct task *task)
{
    const struct bytes call = literal_of(value_member(task->source, "call"));
    const struct bytes with = value_member(task->source, "with");
    if (task->next == 0 || !passes_result_on(task) || value_member(task->source, "then").size > 0 ||
        value_member(compile->tasks[task->owner]->source, "fork").size > 0)
        return PAWL_OK;

    const char *key = input_upload_of(compile->tasks[task->next]);
    if (key == NULL)
        return PAWL_OK;
    if (bytes_equal(call, BYTES_LITERAL("pawl.file.write")))
        return value_member(with, "from").size > 0
                   ? exact_check(compile, with, node_key(with, "from"), key)
                   : rows_check(compile, with, key);

    struct node_elements statements = node_elements_of(value_member(with, "statements"));
    for (struct bytes statement; bytes_have_prefix(call, BYTES_LITERAL("sql.")) &&
                                 node_element_next(&statements, &statement);) {
        const struct bytes file = value_member(statement, "file");
        if (value_member(file, "name").size > 0)
            TRY(exact_check(compile, file, node_key(statement, "file"), key));
    }
    return PAWL_OK;
}

static enum pawl_error uploads_check(struct compile *compile, struct bytes with)
{
    struct node_pairs fields = node_pairs_of(value_member(with, "files"));
    for (struct node_pair field; node_pair_next(&fields, &field);)
        TRY(rows_check(compile, field.value, "files"));
    return rows_check(compile, value_member(with, "file"), "file");
}

static enum pawl_error run_check(struct compile *compile, struct bytes run)
{
    const struct bytes language = value_member(value_member(run, "script"), "language");
    const struct bytes cleanup =
        value_member(value_member(value_member(run, "container"), "lifetime"), "cleanup");
    const struct bytes name = literal_of(language);
    if (name.size > 0 && !bytes_equal(name, BYTES_LITERAL("js")) &&
        !bytes_equal(name, BYTES_LITERAL("javascript")) &&
        !bytes_equal(name, BYTES_LITERAL("python")))
        return reject(compile, language, "a script must be in 'js' or 'python'");
    if (bytes_equal(literal_of(cleanup), BYTES_LITERAL("eventually")))
        return reject(compile, cleanup, "'cleanup' must be 'always' or 'never'");
    return endpoint_check(
        compile, value_member(value_member(value_member(run, "script"), "source"), "endpoint"));
}

/* `pawl kafka` publishes for asyncapi, and the engine itself serves a subscription. */
static enum pawl_error unserved_check(struct compile *compile, struct bytes source)
{
    const struct bytes protocol = value_member(value_member(source, "with"), "protocol");
    struct bytes node = value_member(source, "call");
    if (bytes_equal(literal_of(node), BYTES_LITERAL("asyncapi"))) {
        if (connector_subscription(source).size > 0 || literal_of(protocol).size == 0 ||
            bytes_equal(literal_of(protocol), BYTES_LITERAL("kafka")))
            return PAWL_OK;
        node = protocol;
    }
    const struct bytes name = literal_of(node);
    TRY(compile_warn(compile, node, FINDING(compile, UNSERVED_CALL, named_text("call", name)),
                     "no connector of pawl serves '%.*s'; run a worker of your own for this call, "
                     "or use 'call: http'",
                     TEXT_OF(name)));
    return PAWL_OK;
}

static enum pawl_error task_check(struct compile *compile, struct bytes source)
{
    const struct bytes call = literal_of(value_member(source, "call")),
                       with = value_member(source, "with");
    if (is_request(call))
        TRY(uploads_check(compile, with));
    if (bytes_equal(call, BYTES_LITERAL("http")))
        return http_check(compile, with);
    if (bytes_equal(call, BYTES_LITERAL("mcp")))
        return endpoint_check(
            compile,
            value_member(value_member(value_member(with, "transport"), "http"), "endpoint"));
    if (connector_is_called(call) && !connector_is_served(call))
        return unserved_check(compile, source);
    if (!bytes_equal(call, BYTES_LITERAL("openapi")))
        return run_check(compile, value_member(source, "run"));
    TRY(authentication_check(compile, with));
    return endpoint_check(compile, value_member(value_member(with, "document"), "endpoint"));
}

enum pawl_error connector_arguments_check(struct compile *compile)
{
    struct node_pairs functions = node_pairs_of(compile->functions);
    struct node_pair function;
    while (node_pair_next(&functions, &function))
        TRY(task_check(compile, function.value));
    for (uint32_t i = 1; i < compile->task_count; i++) {
        const struct bytes source = compile->tasks[i]->source;
        TRY(task_check(compile, source));
        TRY(stored_rows_check(compile, compile->tasks[i]));
        TRY(task_check(compile, value_member(value_member(value_member(source, "metadata"), "pawl"),
                                             "compensate")));
    }
    return PAWL_OK;
}
