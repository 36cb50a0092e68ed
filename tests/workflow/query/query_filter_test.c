/* Queries as people write them: what they find, and what is said of those that mean nothing. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "workflow/filter/filter.h"

#define NOW_US (UINT64_C(1798675200) * 1000000) /* 2026-12-31T00:00:00Z */
#define HOUR   (UINT64_C(3600) * 1000000)

static bool wants(const char *text)
{
    struct arena arena = {.limit = 0};
    struct buffer attributes = {.limit = 0};
    const struct filter *filter;
    struct pawl_diag diag = {.text = ""};
    const struct run_row row = {.status = RUN_FAULTED,
                                .namespace_name = BYTES_LITERAL("shop"),
                                .workflow_id = BYTES_LITERAL("order-17"),
                                .definition = BYTES_LITERAL("order"),
                                .version = BYTES_LITERAL("1.0.0"),
                                .started_us = NOW_US - 3 * HOUR + 456,
                                .ended_us = NOW_US - HOUR};
    assert_int_equal(
        json_read(BYTES_LITERAL("{\"customer\":\"acme\",\"total\":120.5,\"paid\":true,"
                                "\"big\":9007199254740993,\"empty\":\"\",\"zip\":\"01234\","
                                "\"hash\":\"12e4\",\"name\":\"O’Brien\",\"size\":\"10k\"}"),
                  NULL, &attributes, NULL),
        PAWL_OK);
    if (filter_read(bytes_string(text), NOW_US, &arena, &filter, &diag) != PAWL_OK)
        fail_msg("%s: %s", text, diag.text);
    const struct filtered run = {.row = &row, .attributes = buffer_bytes(&attributes)};
    const bool is_wanted = filter_wants(filter, &run);
    buffer_done(&attributes);
    arena_done(&arena);
    return is_wanted;
}

static void test_query_finds_what_it_says(void **state)
{
    static const char *const yes[] = {
        "",
        "status = failed",
        "status = faulted",
        "STATUS = \"faulted\" AND Definition = 'order'",
        "status in (paused, failed) and version = 1.0.0",
        "id = order-17 and id = order* and id = \"order-*\" and id != \"x*\"",
        "started > 4h ago and started < 2h ago and ended >= 2h ago",
        "started > 2026-12-30 and started < 2026-12-30T21:00:01Z and ended < 2026-12-31T00:00",
        "started >= 2026-12-30T21:00:00.000Z",
        "started > 999999999w ago and started > 2024-02-29",
        "started > 3h30m ago and started < 2.5h ago and started > P1D ago and ended < 59 minutes "
        "ago",
        "started > '4h' ago and started > '4h ago' and started > 1969-07-20",
        "started > 2026-12-30T21:59+01:00 and started < '2026-12-30 22:01 +01:00'",
        "started > 2026-12-30 20:59 and started < 2026-12-30 21:01",
        "started <= 2026-12-30T21:00:00.000Z and started > 2026-12-30T21:00:00.000455Z",
        "status == FAILED and status <> running and status not in (running, paused)",
        "total > 1e2 and total < 1_000 and total > 0x10 and total > −5 and total = 1.205E2",
        "zip = 01234 and zip != 1234 and hash = 12e4 and zip in (1, 01234)",
        "name = O’Brien and size = 10k and size > '10j' and customer > 1.2.3",
        "incident = false",
        "@workflowId = order-17 and @startedAt < 2h ago and @FINISHEDAT > 2h ago",
        "workflowId != order-17 and not startedAt > 2020-01-01 and finishedAt != 1",
        "customer = acme and total > 100 and total <= 120.5 and total = 120.50 and paid = true",
        "big = 9007199254740993 and big != 9007199254740992",
        "customer = a* and customer < b and customer > ac and customer in (x, acme)",
        "customer = 'ac\\me'",
        "empty = \"\"",
        "nothing != 1 and not nothing = 1 and customer != 7 and not customer > 7",
        "paid = false or not (paid = false or customer = x)",
        "paid = true or paid = true and paid = false",
    };
    static const char *const no[] = {
        "status != failed",
        "status = running",
        "started < 4h ago",
        "ended > 30m ago",
        "started > 2026-12-30T21:00:00.000Z",
        "started < 2026-12-30T21:00:00.000Z",
        "status not in (failed)",
        "total > 1e3",
        "zip != 01234",
        "hash != 12e4",
        "incident = true",
        "customer = ac",
        "customer != ac*",
        "total = \"120.5\"",
        "total > 120.5",
        "nothing = 1",
        "nothing < 1",
        "customer = \"acme\\*\"",
        "not (customer = acme)",
        "not customer = acme and paid = false",
        "big = 9007199254740992",
        "(paid = true or paid = true) and paid = false",
    };
    (void)state;
    for (size_t i = 0; i < sizeof yes / sizeof yes[0]; i++)
        if (!wants(yes[i]))
            fail_msg("not found by: %s", yes[i]);
    for (size_t i = 0; i < sizeof no / sizeof no[0]; i++)
        if (wants(no[i]))
            fail_msg("found by: %s", no[i]);
}

static void test_query_that_means_nothing_is_told_where_and_why(void **state)
{
    static const struct {
        const char *query, *why;
    } cases[] = {
        {"status = fauled", "at column 10: \"fauled\" is not a workflow status; did you mean "
                            "'faulted'?"},
        {"status > failed", "at column 10: a status can be compared only with = or !="},
        {"customer", "at the end of the query: one of = != < <= > >= in is missing"},
        {"customer =", "at the end of the query: a value is missing"},
        {"customer === x", "at column 12: expected a value instead of '='"},
        {"customer not x", "at column 14: expected 'in'"},
        {"not customer = “acme”", "at column 16: this is a typographic quote"},
        {"customer in (a, ‘b’)", "at column 17: this is a typographic quote"},
        {"customer != «acme»", "at column 13: this is a typographic quote"},
        {"customer !=\u00a0acme", "at column 12: this is a no-break space"},
        {"customer != acme\u200b", "at column 17: this is a no-break space"},
        {"total > 1,000", "at column 10: a number has no comma"},
        {"total > 10k", "at column 9: this is not a number"},
        {"total < 1.000.000", "at column 9: this is not a number"},
        {"total >= €100", "at column 10: this is not a number"},
        {"total >= 100€", "at column 10: this is not a number"},
        {"customer = x total = 1", "at column 14: expected 'and' or 'or' instead of 'total'"},
        {"(customer = x", "at the end of the query: 'and', 'or' or ')' is missing"},
        {"customer in (x y)", "at column 16: expected ',' or ')' instead of 'y'"},
        {"customer = 'x", "at column 12: this string has no closing quote"},
        {"customer = %", "at column 12: unexpected character"},
        {"started > yesterday", "at column 11: neither a timestamp nor an age such as 2h ago"},
        {"started > 2h", "at the end of the query: 'ago' is missing"},
        {"started > 2026-13-01", "that date does not exist"},
        {"started > 2026-02-29", "that date does not exist"},
        {"started > 1y ago", "no fixed length"},
        {"started = 2026-12-01", "at column 11: timestamps are compared with < and >"},
        {"incident = 1", "at column 12: the value must be true or false"},
        {"@tsak = x", "at column 1: expected @workflowId, @startedAt, @finishedAt, @task"},
        {"@task > x", "at column 9: @task and @parent can be compared only with"},
        {"a = 1 or startedAt > 2h ago",
         "at column 10: 'startedAt' is the name of an attribute; write @startedAt"},
        {"finishedAt < 2 hours ago", "write @finishedAt"},
        {"finishedAt < 2026-12-31 23:59", "write @finishedAt"},
        {"17 = x", "at column 1: expected a field"},
        {"customer > ac*", "at column 12: a string that ends with *"},
        {"and", "at column 1: expected a field"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct arena arena = {.limit = 0};
        struct pawl_diag diag = {.text = ""};
        const struct filter *filter;
        const enum pawl_error error =
            filter_read(bytes_string(cases[i].query), NOW_US, &arena, &filter, &diag);
        if (error != PAWL_E_INVALID || strstr(diag.text, cases[i].why) == NULL)
            fail_msg("%s: %s: %s", cases[i].query, pawl_error_name(error), diag.text);
        arena_done(&arena);
    }
}

static void test_query_without_an_end_is_refused(void **state)
{
    enum { REPEATS = 500 };
    static const struct {
        const char *part, *end;
        enum pawl_error error;
    } cases[] = {
        {"(", "a = 1", PAWL_E_INVALID},
        {"not ", "a = 1", PAWL_E_INVALID},
        {"a = 1 and ", "a = 1", PAWL_E_LIMIT},
    };
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct arena arena = {.limit = 0};
        struct buffer text = {.limit = 0};
        const struct filter *filter;
        for (int k = 0; k < REPEATS; k++)
            buffer_append(&text, cases[i].part, strlen(cases[i].part));
        buffer_append(&text, cases[i].end, strlen(cases[i].end));
        assert_int_equal(filter_read(buffer_bytes(&text), 0, &arena, &filter, NULL),
                         cases[i].error);
        buffer_done(&text);
        arena_done(&arena);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_query_finds_what_it_says),
        cmocka_unit_test(test_query_that_means_nothing_is_told_where_and_why),
        cmocka_unit_test(test_query_without_an_end_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
