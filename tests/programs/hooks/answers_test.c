/* What pawl hooks asks of the cluster for a request, and what it answers to the sender. */
#include <sodium.h>

#include "programs/common/files/store.h"
#include "programs/common/rules/request.h"
#include "programs/hooks/callback.h"
#include "programs/hooks/webhook.h"
#include "proto/messages/client_messages.h"
#include "runtime/clock.h"
#include "tests/programs/texts.h"

#define VERIFY "verify: { scheme: token, header: X-Gitlab-Token, secret: { env: SECRET } }"

#define FORM "Content-Type", "application/x-www-form-urlencoded; charset=utf-8"

#define RULE(path, action) "in: [ { path: " path ", " VERIFY ", " action " } ]"
#define START(more)        RULE("/a", "start: { definition: d, " more " }")
#define BY_BODY            "requestId: '${ $delivery.id }'"

static const char *namespace_name = "shop";
static enum pawl_error cluster_error;
/* The last call that has reached the cluster. */
static struct call {
    const char *id, *request_id, *json;
    enum pawl_on_reuse on_reuse;
    const char *outcome; /* of a failure */
} sent;
/* The inputs of all calls for the last request, and the errors of single inputs. */
static const char *sent_inputs, *log_text;
static enum pawl_error (*error_of_input)(const char *json);

/* The linker puts these in place of the functions that need a cluster. */
__typeof__(pawl_namespace) fake_namespace __asm__("__wrap_pawl_namespace");
__typeof__(request_call) fake_call __asm__("__wrap_request_call");
__typeof__(pawl_step_finish) fake_finish __asm__("__wrap_pawl_step_finish");
__typeof__(file_store_put) fake_put __asm__("__wrap_file_store_put");

static enum pawl_error store_error;

enum pawl_error fake_put(struct file_store *store, const char *space, struct bytes data,
                         struct bytes name, struct bytes type, struct file_reference *out,
                         struct pawl_diag *diag)
{
    (void)store, (void)space, (void)diag;
    *out = (struct file_reference){.space = "a", .id = "0", .size = data.size, .sha256 = "0"};
    file_reference_label(out, name, type);
    return store_error;
}

const char *fake_namespace(const struct pawl *pawl)
{
    (void)pawl;
    return namespace_name;
}

static const char *shown(const char *text)
{
    return formatted("%s", text != NULL ? text : "-");
}

enum pawl_error fake_call(struct pawl *pawl, const struct request *request,
                          struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    const struct bytes input =
        bytes_of(request->start.input_msgpack, request->start.input_msgpack_bytes);
    (void)pawl, (void)answer_out, (void)diag;
    sent = (struct call){shown(request->id), shown(request->request_id),
                         shown(input.size > 0 ? json_of(input) : request->publish.event_json),
                         request->start.on_reuse, NULL};
    if (strlen(sent_inputs) < 100)
        sent_inputs = formatted("%s%s;", sent_inputs, sent.json);
    return error_of_input != NULL ? error_of_input(sent.json) : cluster_error;
}

enum pawl_error fake_finish(struct pawl *pawl, const struct pawl_step_finish *finish,
                            struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    const struct pawl_problem *problem = finish->problem;
    (void)pawl, (void)answer_out;
    sent.id = shown(finish->callback_token);
    sent.json = problem == NULL ? shown(finish->output_json)
                                : formatted("%s %u %s %s", shown(problem->type), problem->status,
                                            shown(problem->title), problem->detail);
    if (problem != NULL)
        sent.outcome =
            formatted("%s%s%s", step_effect_name((enum step_effect)problem->effect),
                      problem->is_retryable ? " retryable" : "", problem->is_final ? " final" : "");
    return cluster_error == PAWL_OK ? PAWL_OK : diag_fail(diag, cluster_error, "%s", sent.json);
}

static struct reply post_to(const char *file, struct post *post, enum pawl_error error)
{
    struct config config;
    struct pawl_diag diag = {0};
    setenv("SECRET", "hunter2", 1);
    if (config_read(file_of(file), &config, &diag) != PAWL_OK)
        fail_msg("%s", diag.text);
    while (post->headers[post->header_count].name != NULL)
        post->header_count++;
    sent = (struct call){0};
    sent_inputs = "";
    cluster_error = error;
    struct buffer content = {0};
    const struct reply reply = webhook_answer(NULL, config.endpoints, post, &content, &diag);
    log_text = shown(diag.text);
    buffer_done(&content);
    arena_done(&config.arena);
    return reply;
}

static struct reply deliver(const char *file, const char *body, enum pawl_error error)
{
    struct post post = {
        .body = bytes_string(body),
        .headers = {{"X-Gitlab-Token", "hunter2"}, {"webhook-id", "unsigned"}, {FORM}}};
    return post_to(file, &post, error);
}

static struct call call_of(const char *file, const char *body)
{
    assert_int_equal(deliver(file, body, PAWL_OK).verdict, VERDICT_ACCEPTED);
    return sent;
}

static void test_a_rejection_names_the_token(void **state)
{
    (void)state;
    struct post wrong = {.headers = {{"X-Gitlab-Token", "hunter3"}}}, missing = {0};

    assert_string_equal(post_to(START("input: 1"), &wrong, PAWL_OK).text, "the token is wrong");
    assert_string_equal(post_to(START("input: 1"), &missing, PAWL_OK).text, "the token is missing");
}

static void test_rules_see_no_secret_header_in_any_letter_case(void **state)
{
    (void)state;
    static const char *const spellings[][6] = {
        {"X-Gitlab-Token", "Authorization", "Proxy-Authorization", "Cookie", "Set-Cookie",
         "X-Hub-Signature-256"},
        {"x-gitlab-token", "authorization", "proxy-authorization", "cookie", "cookie2",
         "signature"},
        {"X-GITLAB-TOKEN", "AUTHORIZATION", "X-AUTHORIZATION-2", "COOKIE", "SET-COOKIE",
         "SVIX-SIGNATURE"}};
    FOR_EACH (names, spellings) {
        struct post post = {.headers = {{"X-Kind", "First"},
                                        {"x-KIND", "second"},
                                        {"X-Latin", "\xe9"},
                                        {"X-\xe9", "x"},
                                        {"X-Gitlab", "x"}}};
        for (size_t i = 0; i < 12; i++)
            post.headers[5 + i] = (struct post_header){(*names)[i % 6], shown("hunter2")};
        assert_int_equal(post_to(START("input: '${ $delivery.headers }'"), &post, PAWL_OK).status,
                         200);
        assert_string_equal(sent.json, "{\"x-kind\":\"First\",\"x-gitlab\":\"x\"}");
    }
}

static void test_the_id_depends_on_the_namespace_the_path_and_the_body(void **state)
{
    (void)state;
    const struct bytes parts[] = {BYTES_LITERAL("shop"), BYTES_LITERAL("/a"),
                                  BYTES_LITERAL("{\"id\": \"x\"}")};
    char expected[REQUEST_UUID_BYTES];
    uuid_derive(parts, 3, expected);
    assert_string_equal(call_of(START(""), "{\"id\": \"x\"}").request_id, expected);
    assert_string_equal(call_of(START(BY_BODY), "{\"id\": \"x\"}").request_id, expected);

    const char *own = call_of(START("requestId: '${ 1 }'"), "1").request_id;
    assert_string_equal(call_of(START("requestId: '${ 1 }'"), "2").request_id, own);
    assert_string_not_equal(
        call_of(RULE("/b", "start: { definition: d, requestId: '${ 1 }' }"), "1").request_id, own);
    namespace_name = "other";
    assert_string_not_equal(call_of(START("requestId: '${ 1 }'"), "1").request_id, own);
    namespace_name = "shop";
}

static const char *stripe_id(const char *body)
{
    static const uint8_t key[crypto_auth_hmacsha256_KEYBYTES] = "hunter2";
    const long long now_s = (long long)(clock_wall_ms() / 1000);
    const struct bytes text = bytes_string(formatted("%lld.%s", now_s, body));
    uint8_t digest[crypto_auth_hmacsha256_BYTES];
    char hex[2 * sizeof digest + 1];
    crypto_auth_hmacsha256(digest, text.data, text.size, key);
    sodium_bin2hex(hex, sizeof hex, digest, sizeof digest);
    struct post post = {.body = bytes_string(body),
                        .headers = {{"Stripe-Signature", formatted("t=%lld,v1=%s", now_s, hex)}}};
    static const char file[] =
        "in: [ { path: /a, verify: { scheme: stripe, secret: { env: SECRET } }, event: {} } ]";
    assert_int_equal(post_to(file, &post, PAWL_OK).status, 200);
    return sent.id;
}

static void test_the_body_identifies_a_delivery_from_stripe_without_an_id(void **state)
{
    (void)state;
    assert_string_equal(stripe_id("{\"n\": 1}"), stripe_id("{\"n\": 1}"));
    assert_string_not_equal(stripe_id("{\"n\": 1}"), stripe_id("{\"n\": 2}"));
}

static void test_the_defaults_of_a_rule(void **state)
{
    (void)state;
    const struct call event = call_of(RULE("/a/b", "event: {}"), "7");
    const char *const members[][2] = {
        {"type", "\"a/b\""}, {"source", "\"/hooks/a/b\""}, {"data", "7"}};
    FOR_EACH (at, members)
        assert_string_equal(json_of(value_member(document_of(event.json)->root, (*at)[0])),
                            (*at)[1]);
    assert_string_equal(call_of(START("input: [ '${ . }' ]"), "").json, "[null]");
    const uint64_t before_s = clock_wall_ms() / 1000;
    const uint64_t now_s = strtoull(call_of(START("input: '${ now | floor }'"), "").json, NULL, 10);
    assert_in_range(now_s, before_s, clock_wall_ms() / 1000);

    assert_int_equal(call_of(START(""), "").on_reuse, PAWL_REUSE_REJECT);
    assert_int_not_equal(call_of(START("workflowId: w"), "").on_reuse, PAWL_REUSE_REJECT);
    assert_int_not_equal(call_of(START("onReuse: allow"), "").on_reuse, PAWL_REUSE_REJECT);
    assert_int_not_equal(call_of(START("onConflict: use-existing"), "").on_reuse,
                         PAWL_REUSE_REJECT);
}

struct answer {
    enum pawl_error error;
    unsigned status;
    enum verdict verdict;
};

static void test_each_answer_to_a_delivery_has_its_status(void **state)
{
    (void)state;
    static const struct answer answers[] = {{PAWL_OK, 200, VERDICT_ACCEPTED},
                                            {PAWL_E_EXISTS, 409, VERDICT_REJECTED},
                                            {PAWL_E_CONFLICT, 409, VERDICT_REJECTED},
                                            {PAWL_E_LIMIT, 413, VERDICT_REJECTED},
                                            {PAWL_E_QUOTA_PAYLOAD, 413, VERDICT_REJECTED},
                                            {PAWL_E_INVALID, 422, VERDICT_REJECTED},
                                            {PAWL_E_QUOTA, 429, VERDICT_DEFERRED},
                                            {PAWL_E_INTERNAL, 503, VERDICT_DEFERRED},
                                            {PAWL_E_TIMEOUT, 503, VERDICT_DEFERRED},
                                            {PAWL_E_FORBIDDEN, 503, VERDICT_DEFERRED}};
    FOR_EACH (at, answers) {
        const struct reply reply = deliver(START("workflowId: w"), "1", at->error);
        assert_int_equal(reply.status, at->status);
        assert_int_equal(reply.verdict, at->verdict);
        assert_int_equal(deliver(RULE("/a", "event: {}"), "1", at->error).status, at->status);
        assert_int_equal(deliver(START(BY_BODY), "1", at->error).status,
                         at->status == 409 ? 200 : at->status);
        assert_int_equal(deliver(START(""), "1", at->error).status,
                         at->status == 409 ? 503 : at->status);
    }
    assert_int_equal(deliver(START("workflowId: '${ . }'"), "[]", PAWL_OK).status, 422);
    assert_int_equal(deliver(START(""), repeated("[", 100), PAWL_OK).status, 413);
    assert_null(sent.id);
}

static struct reply call_back(const char *suffix, struct bytes body, enum pawl_error error)
{
    struct pawl_diag diag = {0};
    sent = (struct call){0};
    cluster_error = error;
    const struct reply reply = callback_answer(
        NULL, formatted("pcb_%095d%s", 0, suffix),
        &(struct post){.body = body, .headers = {{FORM}}, .header_count = 1}, &diag);
    if (error == PAWL_E_INVALID || error == PAWL_E_LIMIT) /* the log must not quote the body */
        assert_string_equal(diag.text, "");
    return reply;
}

static void test_each_answer_to_a_callback_has_its_status(void **state)
{
    (void)state;
    static const struct answer answers[] = {{PAWL_OK, 200, VERDICT_ACCEPTED},
                                            {PAWL_E_NOT_FOUND, 404, VERDICT_UNVERIFIED},
                                            {PAWL_E_STALE, 410, VERDICT_SKIPPED},
                                            {PAWL_E_INVALID, 400, VERDICT_UNVERIFIED},
                                            {PAWL_E_LIMIT, 413, VERDICT_OVERSIZED},
                                            {PAWL_E_QUOTA_PAYLOAD, 413, VERDICT_REJECTED},
                                            {PAWL_E_BETWEEN_ATTEMPTS, 503, VERDICT_DEFERRED},
                                            {PAWL_E_TIMEOUT, 503, VERDICT_DEFERRED},
                                            {PAWL_E_FORBIDDEN, 503, VERDICT_DEFERRED}};
    static const char *const malformed[] = {"", "00", "g", "0/", "0/failed", "0/fail/", "0/FAIL"};
    FOR_EACH (at, answers) {
        const struct reply reply = call_back("0", BYTES_LITERAL("1"), at->error);
        assert_int_equal(reply.status, at->status);
        assert_int_equal(reply.verdict, at->verdict);
    }
    FOR_EACH (suffix, malformed)
        assert_int_equal(call_back(*suffix, BYTES_LITERAL("1"), PAWL_OK).status, 404);
    assert_int_equal(call_back("0", BYTES_LITERAL("1\0x"), PAWL_OK).status, 400);
    assert_null(sent.id);
}

static void test_a_failure_is_read_from_any_body(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"", "- 0 - the service reported a failure"},
        {"status=502&detail=no+luck", "- 502 - no luck"},
        {"no JSON", "- 0 - no JSON"},
        {"{\"type\":\"t\",\"title\":\"T\",\"status\":599,\"detail\":\"d\"}", "t 599 T d"},
        {"{\"status\":100}", "- 100 - {\"status\":100}"},
        {"{\"status\":99,\"detail\":\"d\"}", "- 0 - d"},
        {"{\"status\":600,\"detail\":\"d\"}", "- 0 - d"}};
    FOR_EACH (at, cases) {
        assert_int_equal(call_back("0/fail", bytes_string((*at)[0]), PAWL_OK).status, 200);
        assert_string_equal(sent.json, (*at)[1]);
    }
}

static void test_a_failure_states_its_effect(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"", "unknown"},
        {"no JSON", "unknown"},
        {"{\"title\":\"Out of memory\",\"status\":500}", "unknown"},
        {"{\"status\":408}", "unknown"},
        {"{\"status\":422}", "none"},
        {"{\"status\":422,\"effect\":\"partial\"}", "unknown"},
        {"{\"status\":422,\"effect\":\"unknown\",\"retryable\":true}", "unknown retryable"},
        {"{\"effect\":\"none\",\"retryable\":false}", "none final"},
        {"{\"effect\":\"done\",\"retryable\":true}", "done final"},
        {"{\"retryable\":\"perhaps\"}", "unknown"},
        {"effect=none&retryable=true", "none retryable"},
        {"retryable=false", "unknown final"}};
    FOR_EACH (at, cases) {
        assert_int_equal(call_back("0/fail", bytes_string((*at)[0]), PAWL_OK).status, 200);
        assert_string_equal(sent.outcome, (*at)[1]);
    }
}

static void test_webhooks_and_callbacks_read_forms_and_long_numbers(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"a=007&b=x+%2B%26%c3%ab=&&c&d=5%",
         "{\"a\":\"007\",\"b\":\"x +&ë=\",\"c\":\"\",\"d\":\"5%\"}"},
        {"t[]=2&payload=1&t%5B%5D=1", "{\"payload\":\"1\",\"t[]\":[\"2\",\"1\"]}"},
        {"[\"a=b\"]", "[\"a=b\"]"},
        {"[\"a\\ud83d\",\"\\uDE00\\ud83d\\ud83d\\ude00\\ud83d\\n\"]", "[\"a�\",\"��😀�\\n\"]"},
        {"[19.99,12345678901234567.89]", "[19.99,\"12345678901234567.89\"]"}};
    static const char *const invalid[] = {"a=%e9", "<a b=\"c\"/>", "{a=b}", "text", "=1"};
    FOR_EACH (at, cases) {
        assert_string_equal(call_of(START(""), (*at)[0]).json, (*at)[1]);
        assert_int_equal(call_back("0", bytes_string((*at)[0]), PAWL_OK).status, 200);
        assert_string_equal(sent.json, (*at)[1]);
    }
    FOR_EACH (at, invalid) {
        assert_int_equal(deliver(START(""), *at, PAWL_OK).status, 400);
        assert_int_equal(call_back("0", bytes_string(*at), PAWL_OK).status, 400);
    }
    assert_int_equal(deliver(START(""), repeated("a=1&", 1000), PAWL_OK).status, 200);
    assert_int_equal(deliver(START(""), repeated("a=1&", 1001), PAWL_OK).status, 413);
    assert_int_equal(
        deliver(START("input: '${ . * 2 }'"), "0.12345678901234567891", PAWL_OK).status, 422);
}

static void test_several_outputs_are_an_error(void **state)
{
    (void)state;
    static const char *const rules[] = {
        START("input: '${ .[] }'"), START("workflowId: 'w-${ .[] }'"),
        START("input: { a: [ '${ .[] }' ] }"), RULE("/a", "event: { data: '${ .[] }' }"),
        RULE("/a", "if: '.[] == 1', event: {}")};
    FOR_EACH (at, rules) {
        assert_int_equal(deliver(*at, "[1]", PAWL_OK).verdict, VERDICT_ACCEPTED);
        assert_int_equal(deliver(*at, "[1, 1, 1]", PAWL_OK).verdict, VERDICT_ACCEPTED);
        assert_int_equal(deliver(*at, "[1, 1, 2]", PAWL_OK).status, 503);
        assert_int_equal(deliver(*at, "[2, 1]", PAWL_OK).status, 503);
        assert_null(sent.id);
        assert_non_null(strstr(log_text, "outputs"));
    }
    assert_string_equal(call_of(START("input: '${ .[] }'"), "[]").json, "null");
    assert_string_equal(call_of(START("input: '${ range(10000) | 7 }'"), "1").json, "7");
    assert_int_equal(deliver(START("input: '${ .[] }'"), "[{}, {}]", PAWL_OK).status, 503);
    assert_int_equal(deliver(START("input: '${ .[] }'"), "[[1], [1]]", PAWL_OK).status, 503);

    static const char filter[] = RULE("/a", "if: '.[] # any', event: {}");
    assert_int_equal(deliver(filter, "[1, true]", PAWL_OK).verdict, VERDICT_ACCEPTED);
    assert_int_equal(deliver(filter, "[null, false]", PAWL_OK).verdict, VERDICT_SKIPPED);
    assert_int_equal(deliver(filter, "[]", PAWL_OK).verdict, VERDICT_SKIPPED);
}

#define SPLIT(list, action) RULE("/a", "split: '${ " list " }', " action)
#define SPLIT_START(more)   SPLIT(".", "start: { definition: d, " more " }")

static void test_a_batch_is_checked_before_any_item_is_sent(void **state)
{
    (void)state;
    static const char *const unusable[] = {"[[], 1, 2]", "[1, [], 2]", "[1, 2, []]", "{}", "null"};
    FOR_EACH (at, unusable) {
        assert_int_equal(deliver(SPLIT_START("workflowId: '${ . }'"), *at, PAWL_OK).status, 422);
        assert_null(sent.id);
    }
    assert_int_equal(deliver(SPLIT_START(""), "[]", PAWL_OK).verdict, VERDICT_SKIPPED);
    assert_int_equal(deliver(SPLIT(".[]", "event: {}"), "[[1], [2]]", PAWL_OK).status, 503);

    const char *most = formatted("[%s1]", repeated("1,", 9999));
    assert_int_equal(deliver(SPLIT(".", "event: {}"), most, PAWL_OK).status, 200);
    assert_int_equal(deliver(SPLIT(". + [1]", "event: {}"), most, PAWL_OK).status, 413);
    assert_int_equal(deliver(SPLIT_START("input: '${ \"x\" * 500 }'"), most, PAWL_OK).status, 413);
    assert_null(sent.id);

    static const char exact[] = "[1, 12345678901234567.89]";
    (void)call_of(SPLIT_START(""), exact);
    assert_string_equal(sent_inputs, "1;\"12345678901234567.89\";");
    assert_int_equal(deliver(SPLIT_START("input: '${ . * 2 }'"), exact, PAWL_OK).status, 422);
    assert_int_equal(deliver(SPLIT("map(select(. < 1e20))", "event: {}"), exact, PAWL_OK).status,
                     422);
}

#define IF(condition) RULE("/a", "if: '${ " condition " }', event: {}")

static const char order[] = "{\"id\": 7, \"total\": \"5.00\", \"none\": null, \"empty\": \"\", "
                            "\"ann@example.com\": 1, \"lines\": [{\"n\": 1}, {\"n\": \"2\"}]}";

static void test_a_doubtful_value_gets_503_and_is_explained_in_the_log(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {IF(".total > 1000"), "as in '(.total | tonumber) > 1000'"},
        {IF(".missing > 1 or .total > \"10.00\""), "compared as text"},
        {IF(".total > \"\" | not | tostring"), "is the string 'false'"},
        {IF(".lines[].n == 1"), "use any or all"},
        {START("input: '${ .total + .total }'"), "joins their text"},
        {START("input: '${ .missing < 1 }'"), "as in '.missing? < 1'"},
        {START("input: { a: '${ .totl }' }"),
         "'.totl', for 'input'; correct the name, as in '.total', or the data, or mark an optional "
         "value with ?; the members that exist are 'id', 'total', 'none', 'empty', 'lines', '...'"},
        {START("input: '${ .lines | map({sku}) }'"), "sku: .sku?"},
        {START("input: 'Dear ${ .missing }'"), "as in '.missing? // \"\"'"},
        {START("input: 'Dear ${ .none }'"), "'.none', for 'input'"},
        {START("input: '${ \"a-\\(.missing)\" }'"), "'.missing' in"},
        {START("attributes: { a: '${ .missing }' }"), "for 'attributes'"},
        {START("workflowId: 'order-${ .empty }'"), "with ?; the whole value cannot be optional"},
        {START("workflowId: '${ \"order-\" + .missing }'"), "for 'workflowId'"},
        {START("requestId: '${ .id }-${ .empty }'"), "as in '.empty?"},
        {START("requestId: '${ .id }-${ .missing // \"\" }'"), "for 'requestId'"},
        {RULE("/a", "event: { id: '${ .none }' }"), "for 'id'"},
        {RULE("/a", "event: { data: '${ .missing }' }"), "for 'data'"},
        {RULE("/a", "reply: '${ .missing }'"), "cannot be optional"},
        {SPLIT(".line", "event: {}"), "as in '.lines'"},
        {SPLIT(".lines | map(select(.n > 1))", "event: {}"), "select((.n | tonumber) > 1))'"},
        {SPLIT(".lines", "event: { data: '${ .n * 2 }' }"), "item 2 of 2: a product"}};

    FOR_EACH (at, cases) {
        const struct reply reply = deliver((*at)[0], order, PAWL_OK);
        assert_verdict((*at)[0], reply.status == 200, log_text, (*at)[1]);
        assert_int_equal(reply.verdict, VERDICT_DOUBTFUL);
        assert_int_equal(reply.status, 503);
        assert_string_equal(reply.text, "retry later");
        assert_null(sent.id);
        assert_null(strstr(log_text, "5.00"));
        assert_null(strstr(log_text, "ann@"));
    }
}

static void test_an_expected_value_is_not_doubtful(void **state)
{
    (void)state;
    static const char *const rules[] = {
        IF(".missing < 1"),
        IF("(.total | tonumber) < 1000"),
        START("input: [ '${ .missing? }', '${ .none }', '${ .missing // 0 }', 'a${ .empty }' ]"),
        START("requestId: '${ .id }-${ .missing? // \"\" }-${ .empty? }-${ .none // 0 }'"),
        RULE("/a", "event: { subject: '${ .missing? }' }"),
        SPLIT(".lines | map({n, sku})", "event: {}")};
    FOR_EACH (at, rules)
        assert_verdict(*at, deliver(*at, order, PAWL_OK).verdict == VERDICT_ACCEPTED, log_text,
                       NULL);
}

static void test_no_mark_makes_an_id_of_missing_values(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {START("workflowId: '${ .missing? }'"), "all parts of 'workflowId'"},
        {START("requestId: 'a-${ .empty? }-${ .none? // \"\" }'"), "all parts of 'requestId'"},
        {START("workflowId: '${ .id }-${ .missing? }'"), "${ .missing? } is null"}};
    FOR_EACH (at, cases) {
        assert_int_equal(deliver((*at)[0], order, PAWL_OK).status, 422);
        assert_verdict((*at)[0], false, log_text, (*at)[1]);
    }
}

static void test_a_large_message_is_checked_and_keeps_the_fix(void **state)
{
    (void)state;
    const char *wide = "\"total\": 1";
    for (int i = 0; i < 20; i++)
        wide = formatted("%s, \"%s%d\": 1", wide, repeated("m", 35), i);
    (void)deliver(START("input: '${ .totl }'"), formatted("{%s}", wide), PAWL_OK);
    assert_non_null(strstr(log_text, ", '...'"));
    assert_non_null(strstr(log_text, "as in '.total'"));

    /* The list exceeds the limit of one output. */
    static const char split[] =
        SPLIT("map(select(.n > 0))", "event: { data: 1 }, maxBodySize: 8MiB");
    const char *items = repeated(formatted("{\"n\": 1, \"s\": \"%s\"},", repeated("x", 9000)), 500);
    assert_int_equal(deliver(split, formatted("[%s{\"n\": 2}]", items), PAWL_OK).status, 200);
    assert_int_equal(deliver(split, formatted("[%s{\"n\": \"2\"}]", items), PAWL_OK).status, 503);
    assert_non_null(strstr(log_text, "'.n > 0' in 'map(select(.n > 0))'"));
}

static enum pawl_error error_named(const char *json)
{
    return strstr(json, "exists") != NULL    ? PAWL_E_EXISTS
           : strstr(json, "missing") != NULL ? PAWL_E_NOT_FOUND
           : strstr(json, "timeout") != NULL ? PAWL_E_TIMEOUT
                                             : PAWL_OK;
}

static void test_a_batch_gets_200_only_if_every_item_is_acknowledged(void **state)
{
    (void)state;
    static const struct {
        const char *body;
        unsigned status;
        const char *inputs;
    } cases[] = {{"[1, 1, 2]", 200, "1;1;2;"},
                 {"[\"exists\", 1, 2]", 409, "\"exists\";1;2;"},
                 {"[1, \"exists\", 2]", 409, "1;\"exists\";2;"},
                 {"[1, 2, \"exists\"]", 409, "1;2;\"exists\";"},
                 {"[\"exists\", \"timeout\", 2]", 503, "\"exists\";\"timeout\";"}};
    error_of_input = error_named;
    FOR_EACH (at, cases) {
        assert_int_equal(deliver(SPLIT_START("workflowId: w"), at->body, PAWL_OK).status,
                         at->status);
        assert_string_equal(sent_inputs, at->inputs);
    }
    assert_non_null(strstr(log_text, "0 of 3 items are acknowledged; item 2: "));

    static const char late[] = "[\"missing\", 7]";
    assert_int_equal(deliver(SPLIT(".", "signal: { workflowId: w }"), late, PAWL_OK).status, 503);
    assert_non_null(strstr(sent.json, "\"data\":7"));
    assert_string_equal(sent.request_id, sent.id); /* which is also the event's ID */
    (void)call_of(SPLIT(".", "signal: { workflowId: w }, acknowledge: missing"), late);
    error_of_input = NULL;

    const char *second = call_of(SPLIT_START(""), "[1, 1]").request_id;
    assert_string_equal(call_of(SPLIT_START(""), "[1, 1]").request_id, second);
    assert_string_not_equal(call_of(SPLIT(".[:1]", "event: {}"), "[1, 1]").request_id, second);
    assert_string_not_equal(call_of(SPLIT_START(""), "[2, 1]").request_id, second);
}

static struct call queried(const char *file, const char *query)
{
    struct post post = {.body = BYTES_LITERAL("{}"),
                        .query = bytes_string(query),
                        .headers = {{"X-Gitlab-Token", "hunter2"}}};
    (void)post_to(file, &post, PAWL_OK);
    return sent;
}

static void test_rules_see_the_listed_parameters_of_the_query(void **state)
{
    (void)state;
    static const char file[] =
        RULE("/a", "query: [ a, b ], start: { definition: d, input: '${ $delivery.query }' }");
    const char *released = queried(START(""), "a=1").id;
    const struct call call = queried(file, "b=x+%C3%AB&key=secret&a=2&a=1");
    assert_string_equal(call.json, "{\"a\":[\"2\",\"1\"],\"b\":\"x ë\"}");
    assert_string_equal(queried(file, "a=2&a=1&b=x%20%c3%ab&attempt=2").id, call.id);
    assert_string_not_equal(queried(file, "a=2&a=1&b=y").id, call.id);
    assert_string_equal(queried(file, "attempt=2").id, released);
    assert_string_equal(queried(file, "").json, "{}");
    assert_null(queried(file, "a=%e9").id);
    assert_non_null(queried(START(""), "a=%e9").id);
}

#define BODY(format) RULE("/a", "body: " format ", start: { definition: d }")

static const char *multipart(const char *boundary, const char *more)
{
    return formatted("--%s\r\nContent-Disposition: form-data; name=a%s\r\n\r\n1\r\n--%s--",
                     boundary, more, boundary);
}

static void test_xml_and_multipart_are_read_on_request(void **state)
{
    (void)state;
    assert_string_equal(call_of(BODY("xml"), "<a>1</a>").json, "{\"a\":\"1\"}");
    assert_string_equal(call_of(BODY("xml, localNames: true"), "<p:a/>").json, "{\"a\":\"\"}");
    assert_int_equal(deliver(BODY("xml"), "{}", PAWL_OK).status, 400);
    assert_int_equal(deliver(START(""), "<a/>", PAWL_OK).status, 400);
    assert_non_null(strstr(log_text, "set 'body: xml'"));
    assert_int_equal(deliver(START(""), multipart("b", ""), PAWL_OK).status, 400);
    assert_non_null(strstr(log_text, "set 'body: multipart'"));

    const struct call call = call_of(BODY("multipart"), multipart("b", ""));
    assert_string_equal(call.json, "{\"a\":\"1\"}");
    assert_string_equal(call_of(BODY("multipart"), multipart("other", "")).id, call.id);
    assert_string_not_equal(call_of(BODY("multipart"), multipart("b", "2")).id, call.id);
    assert_string_equal(call_of(BODY("multipart"), "a=1").json, call.json);
}

static void test_a_delivery_has_no_effect_unless_its_files_are_stored(void **state)
{
    (void)state;
    static const struct {
        enum pawl_error error;
        unsigned status;
    } cases[] = {{PAWL_E_UNSUPPORTED, 503}, {PAWL_E_NOT_READY, 503}, {PAWL_E_QUOTA, 507},
                 {PAWL_E_DISK_FULL, 507},   {PAWL_E_LIMIT, 413},     {PAWL_OK, 200}};

    FOR_EACH (at, cases) {
        store_error = at->error;
        assert_int_equal(deliver(BODY("multipart"), multipart("b", "; filename=f"), PAWL_OK).status,
                         at->status);
        assert_int_equal(sent.id != NULL, at->error == PAWL_OK);
        assert_int_equal(deliver(BODY("file"), "\xff", PAWL_OK).status, at->status);
        assert_int_equal(sent.id != NULL, at->error == PAWL_OK);
    }
    assert_non_null(strstr(sent.json, "\"size\":1"));
}

#define SIGNED(rest)                                                                               \
    "in: [ { path: /a, query: [ a ], verify: { scheme: github, secret: { env: SECRET } }, " rest   \
    " } ]"

static void test_a_file_rejects_settings_that_cannot_work(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {SIGNED("event: { subject: '${ $delivery.query.a }', requestId: '${ .query }' }"), NULL},
        {SIGNED("event: { requestId: 'a-${ $delivery.query.a }' }"), "no signature covers"},
        {SIGNED("event: {}, split: '${ $delivery | .query.a }'"), "no signature covers"},
        {RULE("/a", "query: [ a ], event: { requestId: '${ $delivery.query.a }' }"), NULL},
        {RULE("/a", "query: true, event: {}"), "must list the names"},
        {RULE("/a", "body: csv, event: {}"), "multipart"},
        {RULE("/a", "split: .events, event: {}"), "such as ${ .events }"},
        {SPLIT(".", "reply: x"), "has no 'split'"},
        {SPLIT(".", "start: { definition: d }, await: 1s"), "without 'split'"},
        {RULE("/a", "event: {}, await: 1s"), "needs a 'start'"},
        {RULE("/a", "start: { definition: d }, await: 1m"), NULL},
        {RULE("/a", "start: { definition: d }, await: 61s"), "up to 1m"},
        {RULE("/a", "start: { definition: d }, await: true"), "up to 1m"},
        {RULE("/a", "start: { definition: d }, await: 1s, acknowledge: existing"), "use-existing"}};
    setenv("SECRET", "hunter2", 1);
    FOR_EACH (at, cases) {
        struct config config;
        struct pawl_diag diag = {0};
        assert_verdict((*at)[0], config_read(file_of((*at)[0]), &config, &diag) == PAWL_OK,
                       diag.text, (*at)[1]);
        arena_done(&config.arena);
    }
}

#define HMAC(settings)                                                                             \
    "in: [ { path: /a, event: {}, verify: { scheme: hmac, secret: { env: SECRET }, " settings      \
    " } } ]"

/* The signature is from the Python package twilio 9.14. */
static const char *twilio_id(const char *body)
{
    struct post post = {
        .body = bytes_string(body),
        .headers = {{"X-Twilio-Signature", "NsLCyBuQUEqYQO8F/PmfSKIwTk0="}, {FORM}}};
    (void)post_to(HMAC("header: X-Twilio-Signature, algorithm: sha1, encoding: base64, content: "
                       "'https://hooks.example.com/a{form}'"),
                  &post, PAWL_OK);
    return sent.id;
}

static void test_a_signed_form_is_the_same_delivery_in_any_order(void **state)
{
    (void)state;
    const char *id = twilio_id("To=%2B1555&M=2&M=1&M=2&Body=Zo%C3%AB+%26+co");
    assert_non_null(id);
    assert_string_equal(twilio_id("Body=Zo%C3%AB%20%26+co&M=1&M=2&To=%2B1555"), id);
    assert_null(twilio_id("Body=Zo%C3%AB%20%26+co&M=1&M=2&To=%2B1556"));
}

#define VERIFYING(settings)                                                                        \
    "in: [ { path: /a, event: {}, verify: { scheme: token, " settings " } } ]"

static void test_a_file_has_limits_and_serves_only_its_exact_paths(void **state)
{
    (void)state;
    const char *const cases[][2] = {
        {RULE("/a", "event: {}"), NULL},
        {"callbacks: false\n" RULE("/v1/callbacks2", "event: {}"), NULL},
        {formatted(RULE("/%0199d", "event: {}"), 0), NULL},
        {formatted(RULE("/%0200d", "event: {}"), 0), "invalid path"},
        {RULE("/", "event: {}"), "invalid path"},
        {RULE("ab", "event: {}"), "invalid path"},
        {RULE("'/a?b'", "event: {}"), "invalid path"},
        {RULE("/v1/callbacks", "event: {}"), "reserved"},
        {RULE("/a", "event: {}, when: .a"), "unknown key"},
        {"callbacks: false", "the file needs"},
        {"callbacks: true\nnamespaces: a", "unknown key"},
        {RULE("/a", "event: {}, maxBodySize: 32MiB"), NULL},
        {RULE("/a", "event: {}, maxBodySize: 33MiB"), "such as 25MiB"},
        {RULE("/a", "event: {}, maxBodySize: 25"), "such as 25MiB"},
        {RULE("/a", "event: {}, maxBodySize: 2.5MiB"), "such as 25MiB"},
        {RULE("/a", "event: {}, reply: x"), "exactly one"},
        {RULE("/a", "reply: .challenge"), "${ .challenge }"},
        {RULE("/a", "start: { definition: d }, acknowledge: missing"), "can list"},
        {RULE("/a", "signal: { workflowId: w }, acknowledge: [ missing, true ]"), "can list"},
        {HMAC(""), "needs 'header'"},
        {HMAC("header: S, content: body"), "either {body}"},
        {HMAC("header: S, content: '{body}{url}'"), "unknown placeholder"},
        {HMAC("header: S, content: '{body}{header:a'"), "unknown placeholder"},
        {HMAC("header: S, content: '{body}{timestamp}'"), "or neither"},
        {HMAC("header: S, timestamp: { header: T }"), "or neither"},
        {HMAC("header: S, secretEncoding: hex"), "must be hexadecimal"},
        {VERIFYING("secret: { env: SECRET }, prefix: x"), "only the scheme 'hmac'"},
        {VERIFYING(""), "needs 'secret'"},
        {VERIFYING("secret: { env: SECRET }, headers: X"), "unknown key"},
        {VERIFYING("secret: { env: SECRET }, header: 'X: y'"), "name of a header"},
        {VERIFYING("secret: [ { env: SECRET }, { env: UNSET } ]"), "not set"},
        {VERIFYING("secret: [ { env: SECRET }, { env: SECRET }, { env: SECRET } ]"), "one or two"},
        {VERIFYING("secret: { env: BLANK }"), "is empty"},
        {formatted(VERIFYING("secret: { file: %s }"), file_of("\r\n")), "is empty"}};
    static const char *const unserved[] = {"/A", "/ab", "/a/", "/", "/v1/callbacks/a"};
    setenv("SECRET", "hunter2", 1);
    setenv("BLANK", " ", 1);
    FOR_EACH (at, cases) {
        struct config config;
        struct pawl_diag diag = {0};
        assert_verdict((*at)[0], config_read(file_of((*at)[0]), &config, &diag) == PAWL_OK,
                       diag.text, (*at)[1]);
        FOR_EACH (path, unserved)
            assert_null(config_endpoint(&config, *path));
        arena_done(&config.arena);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_rejection_names_the_token),
        TEST(test_rules_see_no_secret_header_in_any_letter_case),
        TEST(test_the_id_depends_on_the_namespace_the_path_and_the_body),
        TEST(test_the_body_identifies_a_delivery_from_stripe_without_an_id),
        TEST(test_the_defaults_of_a_rule),
        TEST(test_each_answer_to_a_delivery_has_its_status),
        TEST(test_each_answer_to_a_callback_has_its_status),
        TEST(test_a_failure_is_read_from_any_body),
        TEST(test_a_failure_states_its_effect),
        TEST(test_webhooks_and_callbacks_read_forms_and_long_numbers),
        TEST(test_several_outputs_are_an_error),
        TEST(test_a_batch_is_checked_before_any_item_is_sent),
        TEST(test_a_doubtful_value_gets_503_and_is_explained_in_the_log),
        TEST(test_an_expected_value_is_not_doubtful),
        TEST(test_no_mark_makes_an_id_of_missing_values),
        TEST(test_a_large_message_is_checked_and_keeps_the_fix),
        TEST(test_a_batch_gets_200_only_if_every_item_is_acknowledged),
        TEST(test_rules_see_the_listed_parameters_of_the_query),
        TEST(test_xml_and_multipart_are_read_on_request),
        TEST(test_a_delivery_has_no_effect_unless_its_files_are_stored),
        TEST(test_a_file_rejects_settings_that_cannot_work),
        TEST(test_a_signed_form_is_the_same_delivery_in_any_order),
        TEST(test_a_file_has_limits_and_serves_only_its_exact_paths),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
