/* From an OpenAPI document and a task's parameters to the request. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdio.h>

#include <cmocka.h>

#include "programs/connect/openapi/binding.h"
#include "programs/connect/openapi/operation.h"
#include "proto/text/yaml.h"

#define COUNT(array) (sizeof(array) / sizeof(array)[0])
#define V3           "openapi: 3.0.3"
#define V2           "swagger: '2.0'"

struct row {
    const char *document; /* or the part of it that the test varies */
    const char *parameters;
    const char *expected; /* the end of the rendered request; "!" and a part of an error */
};

static struct bytes parse(struct arena *arena, const char *text)
{
    struct buffer value = {0};
    struct pawl_diag diag;
    if (yaml_read(bytes_string(text), NULL, arena, &value, NULL, &diag) != PAWL_OK)
        fail_msg("%s: %s", text, diag.text);
    const struct bytes copy = arena_copy(arena, buffer_bytes(&value));
    buffer_done(&value);
    return copy;
}

static enum pawl_error load(void *user, const char *uri, struct api_document *document_out)
{
    assert_string_equal(uri, "https://a.example/common/common.yaml");
    document_out->uri = uri;
    document_out->root =
        parse(user, "{ alias: { $ref: '#/limit' }, limit: { name: n, in: query },"
                    "  item: { servers: [ { url: v2 } ], get: { operationId: o } } }");
    return PAWL_OK;
}

/* Writes "METHOD URL | Header: value | body | part name type content", or "!" and the error. */
static void render(const char *document, const char *parameters, FILE *out)
{
    struct call call = {.connector = NULL};
    struct pawl_diag diag = {0};
    struct buffer operation = {0};
    struct request request;
    const struct resolver resolver = {&call.arena, load, &call.arena, &diag, NULL};
    const struct api_document root = {"https://a.example/docs/api.json?x=/y",
                                      parse(&call.arena, document)};
    if (operation_find(&resolver, root, BYTES_LITERAL("o"), &operation) != PAWL_OK) {
        fprintf(out, "!%s", diag.text);
    } else if (binding_request(&call, buffer_bytes(&operation), parse(&call.arena, parameters),
                               &request) != PAWL_OK ||
               request_path_check(&call, &request) != PAWL_OK) {
        fprintf(out, "!%s", call.detail);
    } else {
        fprintf(out, "%s %s", request.method, request.uri);
        for (size_t i = 0; i < request.header_count; i++)
            fprintf(out, " | %s: %s", request.headers[i].name, request.headers[i].value);
        if (request.body.size > 0)
            fprintf(out, " | %s", (const char *)request.body.data);
        for (const struct part *part = request.parts; request.part_count-- > 0; part++)
            fprintf(out, " | %s %s [%s] %s", part->is_file ? "file" : "part", part->name,
                    part->type, (const char *)part->data.data);
    }
    buffer_done(&operation);
    arena_done(&call.arena);
}

/* The document of a row stands between `before` and `after`. */
static void rows_check(const char *before, const char *after, const struct row *rows, size_t count)
{
    int wrong = 0;
    for (const struct row *row = rows; row < rows + count; row++) {
        char document[1000], text[1000] = "";
        snprintf(document, sizeof document, "{ %s%s%s }", before, row->document, after);
        FILE *out = fmemopen(text, sizeof text, "w");
        render(document, row->parameters, out);
        fclose(out);
        const size_t size = strlen(text), expected_size = strlen(row->expected);
        if (row->expected[0] == '!'
                ? text[0] == '!' && strstr(text, row->expected + 1) != NULL
                : size >= expected_size && strcmp(text + size - expected_size, row->expected) == 0)
            continue;
        print_error("%s with %s gives %s\n", row->document, row->parameters, text);
        wrong++;
    }
    assert_int_equal(wrong, 0);
}

static void test_server_urls(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {V2, "{}", "GET https://a.example/p"},
        {"swagger: 2.0, host: 'b:8', basePath: /v1/", "{}", "https://b:8/v1/p"},
        {V2 ", host: b, schemes: [http]", "{}", "http://b/p"},
        {V2 ", host: b, schemes: [wss]", "{}", "!neither https nor http"},
        {"openapi: 3.1.0", "{}", "https://a.example/p"},
        {V3 ", servers: []", "{}", "https://a.example/p"},
        {V3 ", servers: [{url: 'https://b/v1'}]", "{}", "https://b/v1/p"},
        {V3 ", servers: [{url: /v1/}]", "{}", "https://a.example/v1/p"},
        {V3 ", servers: [{url: v1}]", "{}", "https://a.example/docs/v1/p"},
        {V3 ", servers: [{url: .}]", "{}", "https://a.example/docs/p"},
        {V3 ", servers: [{url: ..}]", "{}", "https://a.example/p"},
        {V3 ", servers: [{url: ../v2}]", "{}", "https://a.example/v2/p"},
        {V3 ", servers: [{url: //b/v1}]", "{}", "https://b/v1/p"},
        {V3 ", servers: [{url: '{r}:{p}', variables: {r: {default: 'http://b'}, p: {default: 8}}}]",
         "{}", "http://b:8/p"},
        {V3 ", servers: [{url: 'https://{r}.b'}]", "{}", "!variable 'r' has no default"},
        {V3 ", servers: [{url: 'https://b?c'}]", "{}", "!without a query"},
        {"openapi: 4.0.0", "{}", "!no OpenAPI document"},
    };
    rows_check("", ", paths: {/p: {get: {operationId: o, servers: []}}}", rows, COUNT(rows));
}

#define ARRAY  "{c: [a, 'b,']}"
#define OBJECT "{c: {R: 1, G: 2}}"

static void test_path_styles(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"style: simple", "{c: 'a/b'}", "/p/a%2Fb"},
        {"style: simple", ARRAY, "/p/a,b%2C"},
        {"style: simple", OBJECT, "/p/R,1,G,2"},
        {"explode: true", OBJECT, "/p/R=1,G=2"},
        {"style: label", ARRAY, "/p/.a,b%2C"},
        {"style: label, explode: true", ARRAY, "/p/.a.b%2C"},
        {"style: label, explode: true", OBJECT, "/p/.R=1.G=2"},
        {"style: matrix", "{c: ''}", "/p/;c"},
        {"style: matrix", OBJECT, "/p/;c=R,1,G,2"},
        {"style: matrix, explode: true", ARRAY, "/p/;c=a;c=b%2C"},
        {"style: matrix, explode: true", OBJECT, "/p/;R=1;G=2"},
        {"style: form", ARRAY, "!style of the parameter 'c'"},
        {"style: simple", "{c: ..}", "!'..' segment"},
        {"style: label", "{c: .}", "!'..' segment"},
        {"style: simple", "{c: ''}", "!'c' is empty"},
        {"style: simple", "{}", "!needs the parameter 'c'"},
    };
    rows_check(V3 ", paths: {'/p/{c}': {get: {operationId: o, parameters: [{name: c, in: path, ",
               "}]}}}", rows, COUNT(rows));
}

static void test_query_header_and_cookie_styles(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"in: query", ARRAY, "/p?c=a&c=b%2C"},
        {"in: query", OBJECT, "/p?R=1&G=2"},
        {"in: query, explode: false", ARRAY, "/p?c=a,b%2C"},
        {"in: query, explode: false", OBJECT, "/p?c=R,1,G,2"},
        {"in: query, style: spaceDelimited", ARRAY, "/p?c=a%20b%2C"},
        {"in: query, style: pipeDelimited", ARRAY, "/p?c=a%7Cb%2C"},
        {"in: query, style: pipeDelimited, explode: true", ARRAY, "/p?c=a&c=b%2C"},
        {"in: query, style: deepObject", OBJECT, "/p?c%5BR%5D=1&c%5BG%5D=2"},
        {"in: query, style: deepObject", "{c: {a: [{b: 1}]}}", "/p?c%5Ba%5D%5B0%5D%5Bb%5D=1"},
        {"in: query, style: deepObject", ARRAY, "/p?c%5B0%5D=a&c%5B1%5D=b%2C"},
        {"in: query, allowReserved: true", "{c: 'a/b:%2F %#'}", "/p?c=a/b:%2F%20%25%23"},
        {"in: query, content: {application/json: {}}", "{c: [a]}", "/p?c=%5B%22a%22%5D"},
        {"in: query, content: {application/xml: {}}", OBJECT, "!cannot represent"},
        {"in: query, schema: {type: string}", "{c: {a: 1}}", "/p?c=%7B%22a%22%3A1%7D"},
        {"in: header", "{c: [a b, 1]}", "/p | c: a b,1"},
        {"in: header, explode: true", OBJECT, "/p | c: R=1,G=2"},
        {"in: cookie, explode: false", ARRAY, "/p | Cookie: c=a,b%2C"},
        {"in: cookie}, {name: d, in: cookie", "{c: 'a;', d: 1}", "/p | Cookie: c=a%3B; d=1"},
        {"in: querystring", "{}", "!unsupported location"},
        {"in: query", "{d: 1}", "!no parameter 'd'"},
    };
    rows_check(V3 ", paths: {/p: {get: {operationId: o, parameters: [{name: c, ", "}]}}}", rows,
               COUNT(rows));
}

#define FORM    "application/x-www-form-urlencoded"
#define COMMENT "content: {application/json: {schema: {type: object, properties: {body: {}}}}}"

static void test_bodies(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"content: {text/xml: {}, application/json: {}}", "{a: 1}", "application/json | {\"a\":1}"},
        {"content: {application/json: {}}", "{body: [1]}", "application/json | [1]"},
        {"content: {application/json: {}}", "{body: hi}", "application/json | \"hi\""},
        {"content: {application/json: {}}", "{body: [1], a: 1}", "!no parameter 'a'"},
        {"content: {application/json: {}}", "{}", "POST https://a.example/p"},
        {"required: true, content: {application/json: {}}", "{}", "!needs the parameter 'body'"},
        {"required: true, content: {'*/*': {}}", "{a: 1}", "application/json | {\"a\":1}"},
        {"required: true, " COMMENT, "{body: hi}", "| {\"body\":\"hi\"}"},
        {COMMENT, "{body: '7', a: 1}", "| {\"body\":\"7\",\"a\":1}"},
        {COMMENT, "{body: {body: hi}}", "| {\"body\":\"hi\"}"},
        {COMMENT, "{body: '{\"body\":1}'}", "| {\"body\":1}"},
        {"content: {application/json: {schema: {$ref: other.json}}}", "{body: hi}", "| \"hi\""},
        {"content: {'image/*': {}}", "{body: a}", "!from the range image/*"},
        {"content: {text/xml: {}}", "{a: 1}", "!as text/xml"},
        {"content: {" FORM ": {}}", "{a: [1, 2], b: {c: 1}}",
         FORM " | a=1&a=2&b=%7B%22c%22%3A1%7D"},
        {"content: {" FORM ": {encoding: {a: {explode: false}, b: {style: deepObject}}}}",
         "{a: [1, 2], b: {c: 1}}", FORM " | a=1,2&b%5Bc%5D=1"},
        {"content: {multipart/form-data: {}}", "{a: [1, x], b: {c: 1}}",
         "| part a [] 1 | part a [] x | part b [application/json] {\"c\":1}"},
        {"content: {multipart/form-data: {encoding: {g: {contentType: text/csv}}, schema: {allOf: "
         "[{properties: {f: {format: binary}, g: {type: array, items: {format: binary}}}}]}}}",
         "{f: x, g: [y]}", "| file f [application/octet-stream] x | file g [text/csv] y"},
        {"content: {multipart/form-data: {encoding: {f: {contentType: image/png}}}}", "{f: YWJj}",
         "| part f [image/png] YWJj"},
        {"content: {image/png: {schema: {format: byte}}}", "{body: YWJj}", "image/png | YWJj"},
        {"content: {image/png: {}}", "{body: {$base64: YWJj}}", "image/png | abc"},
        {"content: {multipart/form-data: {schema: {$ref: '#/s'}}}", "{a: 1}", "!$ref '#/s'"},
        {"$ref: '#/b'", "{}", "!$ref '#/b'"},
    };
    rows_check(V3 ", paths: {/p: {post: {operationId: o, requestBody: {", "}}}}", rows,
               COUNT(rows));
}

static void test_version_2_parameters(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {"in: query", ARRAY, "/p?c=a,b%2C"},
        {"in: query, collectionFormat: tsv", ARRAY, "/p?c=a%09b%2C"},
        {"in: query, collectionFormat: multi", ARRAY, "/p?c=a&c=b%2C"},
        {"in: query, collectionFormat: other", ARRAY, "!unsupported"},
        {"in: header, collectionFormat: pipes", "{c: [a, b]}", "/p | c: a|b"},
        {"in: formData, type: array", "{c: [1, 2]}", FORM " | c=1,2"},
        {"in: formData, type: array, collectionFormat: multi", "{c: [1, 2]}", FORM " | c=1&c=2"},
        {"in: formData, type: file}, {name: d, in: formData, type: array", "{c: x, d: [1, 2]}",
         "multipart/form-data | file c [application/octet-stream] x | part d [] 1,2"},
        {"in: body", OBJECT, "application/json | {\"R\":1,\"G\":2}"},
    };
    rows_check(V2 ", consumes: [application/json], paths: {/p: {post: {operationId: o, "
                  "parameters: [{name: c, ",
               "}]}}}", rows, COUNT(rows));
}

#define USING(reference) "/p: {get: {operationId: o, parameters: [{$ref: '" reference "'}]}}"

static void test_references_and_paths(void **state)
{
    (void)state;
    static const struct row rows[] = {
        {USING("#/paths/~1q~1%7Ba%7D/parameters/1") ", '/q/{a}': {parameters: [{}, {name: n, in: "
                                                    "query}]}",
         "{n: 1}", "/p?n=1"},
        {USING("../common/common.yaml#/alias"), "{n: 1}", "/p?n=1"},
        {USING("#/nothing"), "{}", "!'#/nothing': its target does not exist"},
        {USING("#/paths/~1p/get/parameters/0"), "{}", "!cycle"},
        {"/p: {$ref: '../common/common.yaml#/item'}", "{}", "https://a.example/common/v2/p"},
        {"/q: {$ref: other.yaml}, /r: {$ref: '#/nothing'}, /p: {get: {operationId: o}}", "{}",
         "/p"},
        {"/p: {$ref: '#/nothing'}", "{}", "!no operation 'o'; cannot resolve"},
        {"/p: {x-note: {operationId: o}}", "{}", "!no operation 'o'"},
        {"'/p/{a}': {get: {operationId: o}}", "{}", "!has {a}"},
        {"/p: {parameters: [{name: n, in: query}, {name: m, in: query}], get: {operationId: o, "
         "parameters: [{name: n, in: query, explode: false}]}}",
         "{n: [1, 2], m: 3}", "/p?n=1,2&m=3"},
        {"'/p#a': {get: {operationId: o, parameters: [{name: n, in: query}]}}", "{n: 1}", "/p?n=1"},
    };
    rows_check(V3 ", paths: {", "}", rows, COUNT(rows));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_server_urls),
        cmocka_unit_test(test_path_styles),
        cmocka_unit_test(test_query_header_and_cookie_styles),
        cmocka_unit_test(test_bodies),
        cmocka_unit_test(test_version_2_parameters),
        cmocka_unit_test(test_references_and_paths),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
