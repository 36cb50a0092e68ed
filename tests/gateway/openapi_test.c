/* Merging fragments, routing and validation, against a small document and the real one. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/bindings.h"
#include "programs/gateway/openapi/document.h"
#include "programs/gateway/openapi/input.h"

static const char paths[] =
    "paths:\n"
    "  /pets/{id}:\n"
    "    parameters: [{name: id, in: path, schema: {type: string, maxLength: 3}}]\n"
    "    get:\n"
    "      operationId: getPet\n"
    "      x-private: 1\n"
    "      parameters:\n"
    "        - {name: limit, in: query, schema: {type: integer, minimum: 1, default: 50}}\n"
    "        - {name: dry, in: query, schema: {type: boolean}}\n"
    "        - {name: kinds, in: query, schema: {type: array, items: {enum: [cat, dog]}}}\n"
    "      responses: {'200': {content: {application/json: {}}}}\n"
    "  /pets/all: {get: {operationId: listPets}}\n";
static const char more[] =
    "paths:\n"
    "  /pets/{id}:\n"
    "    put:\n"
    "      operationId: putPet\n"
    "      requestBody:\n"
    "        required: true\n"
    "        content: {application/json: {schema: {$ref: '#/components/schemas/Pet'}}}\n"
    "components:\n"
    "  schemas:\n"
    "    Named: {required: [name], properties: {name: {type: string, pattern: '^[a-z]+$'}}}\n"
    "    Pet:\n"
    "      allOf: [{$ref: '#/components/schemas/Named'}]\n"
    "      type: object\n"
    "      additionalProperties: false\n"
    "      properties:\n"
    "        age: {type: integer, format: int32, nullable: true}\n"
    "        data: {}\n"
    "        size: {oneOf: [{type: number, maximum: 9}, {type: string, minLength: 1}]}\n"
    "        young: {type: array, maxItems: 2, uniqueItems: true,\n"
    "                items: {$ref: '#/components/schemas/Pet'}}\n";

static enum pawl_error api_of(struct api *api, const char *first, const char *second,
                              struct pawl_diag *diag)
{
    const struct fragment fragments[] = {
        {"first", bytes_string(first)}, {"second", bytes_string(second)}, {0}};
    return api_init(api, fragments, diag);
}

static const char *header_find(void *user, const char *name)
{
    const char *const *header = user;
    if (header[0] != NULL && strcmp(header[0], name) == 0)
        return header[1];
    return strcmp(name, "Content-Type") == 0 ? "Application/JSON; charset=utf-8" : NULL;
}

struct example {
    const char *method, *target, *body;
    const char *outcome; /* a part of: the operation and its parameters, or the status and error */
    const char *header[2];
};

static void outcome_write(const struct api *api, struct example example, struct arena *arena,
                          char text[600])
{
    struct bytes query = bytes_string(example.target);
    const struct bytes path = text_split(&query, '?');
    const struct message message = {query, header_find, example.header, bytes_string(example.body)};
    struct pawl_diag diag = {0};
    struct input input = {0};
    struct route route;
    enum pawl_error error = route_find(api, example.method, path, arena, &route, &diag);
    if (error == PAWL_OK && route.operation != NULL)
        error = input_read(&route, &message, arena, &input, &diag);
    if (error != PAWL_OK) {
        snprintf(text, 600, "%d %s", input.status != 0 ? (int)input.status : pawl_error_http(error),
                 diag.text);
    } else if (route.operation == NULL) {
        snprintf(text, 600, "allowed: [%s]", route.allowed);
    } else {
        snprintf(text, 600, "%s", route.operation->id);
        for (uint32_t i = 0; i < route.operation->parameter_count; i++)
            snprintf(text + strlen(text), 600 - strlen(text), " %s",
                     input.parameters[i] != NULL ? input.parameters[i] : "-");
    }
    input_done(&input);
}

static void examples_check(const struct example *examples, size_t count)
{
    struct api api;
    struct arena arena = {0};
    char text[600];
    assert_int_equal(api_of(&api, paths, more, NULL), PAWL_OK);
    for (size_t i = 0; i < count; i++) {
        outcome_write(&api, examples[i], &arena, text);
        if (strstr(text, examples[i].outcome) == NULL)
            fail_msg("%s: \"%s\", not \"%s\"", examples[i].target, text, examples[i].outcome);
    }
    arena_done(&arena);
    api_done(&api);
}

#define GET(path, expected) {.method = "GET", .target = (path), .outcome = (expected)}
#define PUT(json, expected)                                                                        \
    {.method = "PUT", .target = "/pets/a", .body = (json), .outcome = (expected)}

static void test_routing(void **state)
{
    static const struct example examples[] = {
        GET("/pets/a%2Fb", "getPet a/b 50 - -"),
        GET("/pets/%C3%A4%C3%B6%C3%BC", "getPet äöü"),
        GET("/pets/..", "getPet .. "),
        GET("/pets/;..", "getPet .. "),
        GET("/pets/%3B.", "getPet ;. "),
        GET("/pets/all", "listPets"),
        GET("/pets/al", "getPet al"),
        GET("/pet/a", "allowed: []"),
        GET("/petsx/a", "allowed: []"),
        GET("/Pets/a", "allowed: []"),
        GET("/pets/;.", "getPet . "),
        GET("/pets/;a", "getPet ;a "),
        GET("/pets/a+b", "getPet a+b "),
        GET("/pets/", "allowed: []"),
        GET("/pets/a/", "allowed: []"),
        GET("/a/a/a/a/a/a/a/a/a/a/a/a/a/a", "allowed: []"),
        GET("/pets/a%00", "400 segment 2"),
        GET("pets", "400 the path must start"),
        {.method = "HEAD", .target = "/pets/a", .outcome = "getPet"},
        {.method = "POST", .target = "/pets/a", .outcome = "allowed: [GET, HEAD, PUT]"},
        {.method = "PUT", .target = "/pets/all", .outcome = "400 the request needs a body"},
    };
    (void)state;
    examples_check(examples, sizeof examples / sizeof examples[0]);
}

static void test_parameters(void **state)
{
    static const struct example examples[] = {
        GET("/pets/a?limit=7&&dry&kinds=cat%2Cdog", "getPet a 7 true cat,dog"),
        GET("/pets/abcd", "400 the path parameter 'id' must have at most 3 characters"),
        GET("/pets/a?limt=7", "400 unknown query parameter 'limt'; did you mean 'limit'?"),
        GET("/pets/a?id=b", "400 unknown query parameter 'id'"),
        GET("/pets/a?limit=1&limit=2", "400 the query parameter 'limit' is repeated"),
        GET("/pets/a?lim=7", "400 unknown query parameter 'lim'"),
        GET("/pets/a?limits=7", "400 unknown query parameter 'limits'"),
        GET("/pets/a?Limit=7", "400 unknown query parameter 'Limit'"),
        GET("/pets/abc?limit=1&dry=false", "getPet abc 1 false -"),
        GET("/pets/a?limit", "must be an integer"),
        GET("/pets/a?kinds=ca", "must be one of"),
        GET("/pets/a?kinds=cats", "must be one of"),
        {"GET", "/pets/a", NULL, "406 ", {"Accept", "application/json;q=0, */*"}},
        {"GET", "/pets/a", NULL, "getPet", {"Accept", "text/xml, application/*;q=0.1"}},
        GET("/pets/a?limit=0", "must be at least 1"),
        GET("/pets/a?limit=1e3", "must be an integer, not a string"),
        GET("/pets/a?limit=", "must be an integer"),
        GET("/pets/a?limit=99999999999999999999", "must fit into 64 bits"),
        GET("/pets/a?dry=yes", "must be a boolean"),
        GET("/pets/a?kinds=cat,cow", "'[1]' in the query parameter 'kinds' must be one of \"cat\""),
        GET("/pets/a?limit=%", "400 the query is not percent-encoded"),
        {"GET", "/pets/a", NULL, "406 the response is application/json", {"Accept", "text/xml"}},
        {.method = "GET", .target = "/pets/a", .body = "{\"a\":1}", .outcome = "takes no body"},
        {.method = "GET", .target = "/pets/a", .body = "{}\n", .outcome = "getPet"},
    };
    (void)state;
    examples_check(examples, sizeof examples / sizeof examples[0]);
}

static void test_bodies(void **state)
{
    static const struct example examples[] = {
        PUT("{\"name\":\"rex\",\"age\":3.0,\"size\":1.5,\"data\":[null,\"\\u0000\"]}", "putPet"),
        PUT("\xef\xbb\xbf{\"name\":\"rex\",\"age\":null,\"size\":\"S\"}\r\n", "putPet"),
        PUT("{\"name\":\"a\",\"age\":2147483647,\"size\":9}", "putPet"),
        PUT("{\"name\":\"a\",\"young\":[{\"name\":\"b\"},{\"name\":\"c\"}]}", "putPet"),
        PUT("{\"name\":\"a\",\"size\":9.5}", "must be at most 9"),
        PUT("{\"name\":\"a\",\"ag\":1}", "has the unknown member 'ag'"),
        PUT("{\"name\":\"a\",\"ages\":1}", "has the unknown member 'ages'"),
        {"PUT", "/pets/a", "{}", "415 Content-Type", {"Content-Type", "application/json-seq"}},
        {"PUT", "/pets/a", "{\"name\":\"a\"}", "putPet", {"Content-Encoding", "identity"}},
        PUT("{}", "400 the body is missing the member 'name'"),
        PUT("[]", "400 the body must be an object, not an array"),
        PUT("{\"nme\":\"rex\"}", "has the unknown member 'nme'; did you mean 'name'?"),
        PUT("{\"name\":null}", "'name' in the body must be a string, not null"),
        PUT("{\"name\":\"rex\\n\"}", "must match ^[a-z]+$"),
        PUT("{\"name\":\"a\\u0000\"}", "must not contain a NUL"),
        PUT("{\"name\":\"a\",\"age\":2147483648}", "must be at most 2147483647"),
        PUT("{\"name\":\"a\",\"age\":1.5}", "must be an integer, not a number"),
        PUT("{\"name\":\"a\",\"size\":\"\"}", "'size' in the body must not be empty"),
        PUT("{\"name\":\"a\",\"young\":[{\"name\":\"b\"},{\"name\":1}]}", "'young[1].name' in"),
        PUT("{\"name\":\"a\",\"young\":[{\"name\":\"b\"},{\"name\":\"b\"}]}", "an item twice"),
        PUT("{\"name\":\"a\",\"young\":[1,2,3]}", "at most 2 items, but has 3"),
        PUT("{\"name\":\"a\",\n\"name\":\"b\"}", "400 cannot read the JSON body at line 2"),
        {"PUT",
         "/pets/a",
         "a=b",
         "415 Content-Type must be application/json, but is text/plain",
         {"Content-Type", "text/plain"}},
        {"PUT", "/pets/a", "{}", "415 send the body without", {"Content-Encoding", "gzip"}},
    };
    (void)state;
    examples_check(examples, sizeof examples / sizeof examples[0]);
}

static void test_a_faulty_document_is_rejected(void **state)
{
    static const char *const cases[][2] = {
        {"paths: {/pets/all: {get: {operationId: other}}}", "second: another fragment already"},
        {"paths: {/x: {get: {operationId: listPets}}}", "has the same operationId"},
        {"paths: {'/x/{y}': {get: {operationId: x}}}", "a path parameter is not declared"},
        {"paths: {/x: {get: {operationId: x, parameters: [$ref: '#/none']}}}", "resolve #/none"},
        {"paths: {/x: {get: {operationId: x, parameters: [{name: y, in: query, schema: {not: "
         "{}}}]}}}",
         "the keyword not is not supported"},
        {"paths: [", "second:"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct api api;
        struct pawl_diag diag = {0};
        assert_int_equal(api_of(&api, paths, cases[i][0], &diag), PAWL_E_INVALID);
        if (strstr(diag.text, cases[i][1]) == NULL)
            fail_msg("%s", diag.text);
        api_done(&api);
    }
}

static void test_extensions_are_not_published(void **state)
{
    struct api api;
    struct buffer json = {0};
    (void)state;
    assert_int_equal(api_of(&api, paths, more, NULL), PAWL_OK);
    document_published(api.document, JSON_COMPACT, &json);
    buffer_append(&json, "", 1);
    assert_non_null(strstr((const char *)json.data, "\"operationId\":\"getPet\",\"parameters\""));
    assert_null(strstr((const char *)json.data, "x-private"));
    buffer_done(&json);
    api_done(&api);
}

static void test_operations_and_handlers_correspond(void **state)
{
    struct api api;
    struct pawl_diag diag = {0};
    uint32_t binding_count = 0;
    (void)state;
    if (api_init(&api, api_fragments, &diag) != PAWL_OK)
        fail_msg("%s", diag.text);
    for (uint32_t i = 0; i < api.operation_count; i++)
        if (binding_find(api.operations[i].id) == NULL)
            fail_msg("%s has no handler", api.operations[i].id);
    while (bindings[binding_count].operation_id != NULL)
        binding_count++;
    assert_int_equal(binding_count, api.operation_count);
    api_done(&api);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_routing),
        cmocka_unit_test(test_parameters),
        cmocka_unit_test(test_bodies),
        cmocka_unit_test(test_a_faulty_document_is_rejected),
        cmocka_unit_test(test_extensions_are_not_published),
        cmocka_unit_test(test_operations_and_handlers_correspond),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
