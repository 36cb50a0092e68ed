/* The pure parts of pawl sso: the rules file, grants, and the checks of claims. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "programs/sso/claims.h"
#include "programs/sso/grant.h"
#include "programs/sso/jwt.h"
#include "programs/sso/url.h"
#include "proto/text/json.h"

#define HEAD   "issuers:\n- url: https://a.example\n  audience: pawl\n"
#define NAMED  HEAD "  name: 'sso:${ .sub }'\n"
#define OPEN   "  rules: [ { can: [ shop/work ] } ]\n"
#define LOGIN  NAMED OPEN "  login:\n    redirectUrl: https://b.example/v1/sso/callback\n"
#define CLAIMS "{'iss': 'https://a.example', 'sub': 'ann', "

static struct rules rules;
static struct arena arena;
static struct pawl_diag diag;
static struct grant grant;

static int clean_up(void **state)
{
    (void)state;
    arena_done(&rules.arena);
    arena_done(&arena);
    return 0;
}

static enum pawl_error load(const char *text)
{
    char path[] = "/tmp/pawl-rules.XXXXXX";
    const int fd = mkstemp(path);
    dprintf(fd, "%s", text);
    close(fd);
    arena_done(&rules.arena);
    const enum pawl_error error = rules_read(path, &rules, &diag);
    unlink(path);
    return error;
}

/* The JSON has single quotes. */
static struct bytes value_of(const char *text)
{
    char *json = arena_string(&arena, bytes_string(text));
    struct buffer value = {0};
    for (char *at = json; (at = strchr(at, '\'')) != NULL;)
        *at = '"';
    assert_int_equal(json_read(bytes_string(json), NULL, &value, NULL), PAWL_OK);
    const struct bytes copy = arena_copy(&arena, buffer_bytes(&value));
    buffer_done(&value);
    return copy;
}

static enum pawl_error decide(const char *claims)
{
    const struct grant_input input = {.claims = value_of(claims),
                                      .allowed_groups = value_of("['finance', 'team-*']")};
    return grant_decide(&rules.issuers[0], &input, &arena, &grant, &diag);
}

static void assert_contains(const char *text, const char *part)
{
    if (strstr(text, part) == NULL)
        fail_msg("'%s' is not in: %s", part, text);
}

static void test_mistakes_in_the_rules_are_located(void **state)
{
    static const char *const mistakes[][2] = {
        {"", "the rules file must be a map"},
        {"issuers: []", ":1:10: 'issuers' must be a list"},
        {"issuers: [ { url: 'https://a.example' } ]", "needs 'audience'"},
        {"issuers: [ { url: 'http://a.example', audience: a } ]", "must be an https:// URL"},
        {NAMED OPEN "  keysUrl: file:///keys\n", ":6:12: 'keysUrl' must be"},
        {NAMED OPEN "  caFile: /missing/ca.crt\n", "cannot read /missing/ca.crt"},
        {NAMED OPEN "  token: plain\n", "token must be a map"},
        {NAMED OPEN "  groups: .groups\n", "'groups' must be a list or an expression"},
        {NAMED OPEN "  group: []\n", "did you mean"},
        {HEAD "  name: .sub\n" OPEN, "'name' must contain a claim"},
        {HEAD "  name: 'sso:${ .sub | }'\n" OPEN, ":4:9: invalid expression"},
        {NAMED, "needs 'rules'"},
        {NAMED "  rules: [ { if: , can: [ read ] } ]", "'if' must be an expression"},
        {NAMED "  rules: [ { when: .a, can: [ read ] } ]", "unknown key 'when'"},
        {NAMED "  rules: [ { if: '${ .a } and ${ .b }', can: [ read ] } ]", "invalid expression"},
        {NAMED "  rules: [ { can: [ shop/wrok ] } ]", "wrok"},
        {NAMED "  rules: [ { can: [ '${ .shop }/work' ] } ]", "cannot contain an expression"},
        {NAMED "  rules: [ { can: [ 'read,issue:a:*' ] } ]", "each permission on its own"},
        {NAMED "  rules: [ { can: [ 'issue:sso:*' ] } ]", "cannot grant the permission issue"},
        {NAMED "  rules: [ { can: [ join ] } ]", "cannot grant the permission join"},
        {NAMED OPEN "  login: { label: Shop }", "needs 'redirectUrl'"},
        {NAMED OPEN "  login: { redirectUrl: 'https://b.example/' }", "/v1/sso/callback"},
        {"issuers: [ { url: 'https://a.example', audience: [] } ]", "not empty"},
        {LOGIN "    logout: never", "must be true or false"},
        {LOGIN "    groupsUrl: http://a.example", "must be an https:// URL"},
        {LOGIN "    session: 31d", "from 1s to 30d"},
        {LOGIN "    session: soon", "from 1s to 30d"},
        {NAMED OPEN "- { url: 'https://a.example', audience: b, name: '${ .sub }', "
                    "rules: [ can: [ read ] ] }",
         "listed twice"}};
    (void)state;
    for (size_t i = 0; i < sizeof mistakes / sizeof mistakes[0]; i++) {
        assert_int_equal(load(mistakes[i][0]), PAWL_E_INVALID);
        assert_contains(diag.text, mistakes[i][1]);
    }
    assert_int_equal(load(LOGIN), PAWL_OK);
    assert_string_equal(rules.issuers[0].login->scope, "openid profile email");
    assert_int_equal(rules.issuers[0].login->session_ms, 8 * 3600 * 1000);
    assert_int_equal(
        load("issuers:\n- url: https://a.example\n  audience: [ a, b ]\n  name: ${ .sub }\n" OPEN
             "  login: { redirectUrl: 'https://b.example/v1/sso/callback' }"),
        PAWL_OK);
    assert_string_equal(rules.issuers[0].login->client_id, "a");
    assert_string_equal(rules.issuers[0].audiences[1], "b");
    assert_null(rules.issuers[0].audiences[2]);
}

static void test_plain_http_is_only_for_loopback(void **state)
{
    (void)state;
    assert_true(url_is_protected("https://a.example/b?c") && url_is_protected("http://[::1]:80") &&
                url_is_protected("http://localhost:1/a") && url_is_protected("http://127.0.0.2"));
    assert_false(url_is_protected("http://127.0.0.1.example") || url_is_protected("a.example") ||
                 url_is_protected("http://localhost@a.example") || url_is_protected("https://") ||
                 url_is_protected("https://user:password@a.example") ||
                 url_is_protected("https://a.example/\r\nb") ||
                 url_is_protected("http://10.0.0.1"));
}

static void test_every_rule_that_is_true_adds_permissions(void **state)
{
    (void)state;
    assert_int_equal(load(NAMED "  rules:\n"
                                "  - { if: 'any(.groups[]; . == \"a\")', can: [ a/work, read ] }\n"
                                "  - { if: '${ .boss }', can: [ a/work, a/control ] }\n"),
                     PAWL_OK);
    assert_int_equal(decide("{'sub': 'ann', 'groups': ['a'], 'boss': true}"), PAWL_OK);
    assert_string_equal(grant.name, "sso:ann");
    assert_string_equal(grant.permissions, "a/work,default/read,a/control");
    assert_string_equal(grant.warning.text, "");
    assert_int_equal(decide("{'sub': 'ann', 'boss': true}"), PAWL_OK);
    assert_string_equal(grant.permissions, "a/work,a/control");
    assert_contains(grant.warning.text, "rule 1 failed");
    assert_int_equal(decide("{'sub': 'ann', 'groups': [], 'boss': 'false'}"), PAWL_E_FORBIDDEN);
    assert_contains(grant.warning.text, "rule 2 failed: its condition is neither true nor false");
    assert_int_equal(decide("{'sub': 'ann', 'groups': ['ab']}"), PAWL_E_FORBIDDEN);
}

static void test_a_name_needs_its_claim_and_an_address_needs_verification(void **state)
{
    static const char *const nameless[] = {"{}",
                                           "{'email': 'a@b'}",
                                           "{'email': 'a@b', 'email_verified': false}",
                                           "{'email': 'a@b', 'email_verified': 'false'}",
                                           "{'email': '', 'email_verified': true}",
                                           "{'email': 'a@b ', 'email_verified': true}",
                                           "{'email': 'a\\n@b', 'email_verified': true}",
                                           "{'email': 'a\\u0000b', 'email_verified': true}"};
    (void)state;
    assert_int_equal(load(HEAD "  name: 'sso:${ .email // $claims.email }'\n" OPEN), PAWL_OK);
    for (size_t i = 0; i < sizeof nameless / sizeof nameless[0]; i++)
        assert_int_equal(decide(nameless[i]), PAWL_E_FORBIDDEN);
    assert_int_equal(decide("{'email': 'a@b', 'email_verified': true}"), PAWL_OK);
    assert_int_equal(decide("{'email': 'a@b', 'email_verified': 'true'}"), PAWL_OK);
    assert_string_equal(grant.name, "sso:a@b");
    assert_string_equal(grant.email, "a@b");
    assert_int_equal(decide("{'email': 'a@b'}"), PAWL_E_FORBIDDEN);
    assert_null(grant.email);
    assert_contains(grant.warning.text, "allowUnverifiedEmail");
    assert_int_equal(
        load(HEAD "  name: '${ \"sso:\\(.email)\" }'\n  allowUnverifiedEmail: true\n" OPEN),
        PAWL_OK);
    assert_int_equal(decide("{'email': 'a@b'}"), PAWL_OK);
    assert_int_equal(decide("{}"), PAWL_E_FORBIDDEN);
}

static bool is_verified_with(const char *token, const char *user_info)
{
    struct bytes claims = value_of(token);
    assert_int_equal(claims_add_user_info(&claims, value_of(user_info), &arena, &diag), PAWL_OK);
    assert_true(bytes_equal(value_member(claims, "email"), value_of("'a'")));
    return !claims_have_unverified_email(claims);
}

static void test_user_info_verifies_only_its_own_address(void **state)
{
    (void)state;
    assert_true(is_verified_with("{}", "{'email': 'a', 'email_verified': true}"));
    assert_true(is_verified_with("{'email': 'a'}", "{'email': 'a', 'email_verified': true}"));
    assert_true(is_verified_with("{'email': 'a', 'email_verified': true}", "{'email': 'b'}"));
    assert_false(is_verified_with("{'email': 'a'}", "{'email': 'b', 'email_verified': true}"));
    assert_false(is_verified_with("{'email_verified': true}", "{'email': 'a'}"));
}

static void test_omitted_groups_satisfy_no_rule(void **state)
{
    static const char *const overages[] = {CLAIMS "'hasgroups': true}",
                                           CLAIMS "'_claim_names': {'groups': 'src1'}}"};
    (void)state;
    assert_int_equal(load(NAMED "  rules:\n  - can: [ a/read ]\n"
                                "  - { if: 'all(.groups[]?; . != \"guest\")', can: [ a/work ] }\n"),
                     PAWL_OK);
    assert_int_equal(decide("{'sub': 'ann'}"), PAWL_OK);
    assert_string_equal(grant.permissions, "a/read,a/work");
    for (size_t i = 0; i < 2; i++) {
        assert_int_equal(decide(overages[i]), PAWL_OK);
        assert_string_equal(grant.permissions, "a/read");
        assert_contains(grant.warning.text, "group overage");
    }
}

static void test_only_allowed_groups_are_kept(void **state)
{
    (void)state;
    assert_int_equal(load(NAMED OPEN "  groups: ${ .groups }\n"), PAWL_OK);
    assert_int_equal(
        decide("{'sub': 'a', 'groups': ['board', 'team-a', 7, '', 'team-*', 'team-a', 'finance']}"),
        PAWL_OK);
    assert_int_equal(grant.group_count, 2);
    assert_string_equal(grant.groups[0], "team-a");
    assert_string_equal(grant.groups[1], "finance");
    assert_true(decide("{'sub': 'a', 'groups': 'finance'}") == PAWL_OK && grant.group_count == 1);
    assert_true(decide("{'sub': 'a'}") == PAWL_OK && grant.group_count == 0);
    assert_int_equal(load(NAMED OPEN "  groups: ${ [range(.n) | \"team-\\(.)\"] }\n"), PAWL_OK);
    assert_true(decide("{'sub': 'a', 'n': 300}") == PAWL_OK && grant.group_count == GROUPS_MAX);
    assert_contains(grant.warning.text, "only the first 256 groups");
    assert_true(decide("{'sub': 'a'}") == PAWL_OK && grant.group_count == 0);
    assert_contains(grant.warning.text, "'groups' failed");
}

static void test_claims_are_checked_at_their_boundaries(void **state)
{
    static const struct {
        const char *claims, *nonce, *reason;
        uint64_t left_ms;
    } cases[] = {
        {CLAIMS "'aud': 'pawl', 'exp': 1001}", .left_ms = 1000},
        {CLAIMS "'aud': ['other', 'api'], 'exp': 1001}", .left_ms = 1000},
        {CLAIMS "'aud': [1, 'pawl'], 'exp': 1000.5, 'nbf': 1060}", .left_ms = 500},
        {CLAIMS "'aud': 'pawl', 'exp': 1001, 'azp': 'other'}", .left_ms = 1000},
        {CLAIMS "'aud': 'pawl', 'exp': 1001, 'nonce': 'n', 'azp': 'pawl'}", "n", .left_ms = 1000},
        {CLAIMS "'aud': 'pawl', 'exp': 1e300}", .left_ms = 999999999000000},
        {CLAIMS "'aud': 'pawl', 'exp': 1000}", .reason = "expired"},
        {CLAIMS "'aud': 'pawl', 'exp': -1}", .reason = "expired"},
        {CLAIMS "'aud': 'pawl', 'exp': '2000'}", .reason = "no expiry"},
        {CLAIMS "'aud': 'pawl', 'exp': 2000, 'nbf': 1061}", .reason = "another 61 s"},
        {CLAIMS "'aud': 'pawl', 'exp': 2000, 'nbf': 'now'}", .reason = "not a time"},
        {CLAIMS "'exp': 2000}", .reason = "audience"},
        {CLAIMS "'aud': ['pawl2', 'Pawl'], 'exp': 2000}", .reason = "audience"},
        {CLAIMS "'aud': {'pawl': 'pawl'}, 'exp': 2000}", .reason = "audience"},
        {CLAIMS "'aud': 'pawl', 'exp': 2000}", "n", .reason = "nonce"},
        {CLAIMS "'aud': 'pawl', 'exp': 2000, 'nonce': ''}", "", .reason = "nonce"},
        {CLAIMS "'aud': 'pawl', 'exp': 2000, 'nonce': 'n', 'azp': 'b'}", "n", .reason = "client"},
        {"{'iss': 'https://a.example/', 'sub': 'a', 'aud': 'pawl'}", .reason = "issuer"},
        {"{'iss': 'https://a.example', 'sub': 1, 'aud': 'pawl', 'exp': 2000}", .reason = "subject"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const struct jwt_expectation expected = {"https://a.example", NAMES("pawl", "api"),
                                                 bytes_string(cases[i].nonce), 1000000};
        uint64_t left_ms = 0;
        assert_int_equal(jwt_claims_check(value_of(cases[i].claims), &expected, &left_ms, &diag),
                         cases[i].reason != NULL ? PAWL_E_UNAUTHENTICATED : PAWL_OK);
        if (cases[i].reason != NULL)
            assert_contains(diag.text, cases[i].reason);
        else
            assert_int_equal(left_ms, cases[i].left_ms);
    }
}

static void test_malformed_tokens_are_rejected(void **state)
{
#define ES256 "eyJhbGciOiJFUzI1NiJ9."
    /* The last two have the claims [] and {"a":1,"a":2}. */
    static const char *const malformed[] = {
        "", "..", ES256, ES256 "e30", ES256 "e30=.a", ES256 "W10.a", ES256 "eyJhIjoxLCJhIjoyfQ.a"};
    struct jwt jwt;
    (void)state;
    for (size_t i = 0; i < sizeof malformed / sizeof malformed[0]; i++)
        assert_int_equal(jwt_parse(bytes_string(malformed[i]), &arena, &jwt, &diag),
                         PAWL_E_UNAUTHENTICATED);
    assert_int_equal(jwt_parse(BYTES_LITERAL(ES256 "e30.a"), &arena, &jwt, &diag), PAWL_OK);
    assert_int_equal(jwt_verify(&jwt, value_of("[1, {}, {'kty': 'EC', 'x': 7}]"), &diag),
                     PAWL_E_UNAUTHENTICATED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_mistakes_in_the_rules_are_located),
        cmocka_unit_test(test_plain_http_is_only_for_loopback),
        cmocka_unit_test(test_every_rule_that_is_true_adds_permissions),
        cmocka_unit_test(test_a_name_needs_its_claim_and_an_address_needs_verification),
        cmocka_unit_test(test_user_info_verifies_only_its_own_address),
        cmocka_unit_test(test_omitted_groups_satisfy_no_rule),
        cmocka_unit_test(test_only_allowed_groups_are_kept),
        cmocka_unit_test(test_claims_are_checked_at_their_boundaries),
        cmocka_unit_test(test_malformed_tokens_are_rejected),
    };
    return cmocka_run_group_tests(tests, NULL, clean_up);
}
