/* The gateway's building blocks: header parsers, buckets, tickets and the loop. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "programs/common/admin/ticket.h"
#include "programs/gateway/base/bucket.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/base/loop.h"

#define TOKEN "jIEOnOlw4dm1LjCoVtE2T8-CopV9iXMXU6XKNGYK_CI"

static void test_percent_decoding(void **state)
{
    static const char *const cases[][3] = {
        /* text, as a path segment, as part of a query; NULL: rejected */
        {"a%2Fb%25", "a/b%", "a/b%"},
        {"a+b%2B", "a+b+", "a b+"},
        {"%c3%A4", "ä", "ä"},
        {"%2500", "%00", "%00"},
        {"", "", ""},
        {"a%00b", NULL, NULL},
        {"%", NULL, NULL},
        {"%4", NULL, NULL},
        {"%zz", NULL, NULL},
        {"%ff", NULL, NULL},
        {"%C0%AF", NULL, NULL},
        {"%ED%A0%80", NULL, NULL},
    };
    struct arena arena = {0};
    (void)state;
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++)
        for (int is_query = 0; is_query < 2; is_query++) {
            const char *text = NULL, *expected = cases[i][1 + is_query];
            assert_int_equal(percent_decode(bytes_string(cases[i][0]), is_query, &arena, &text),
                             expected != NULL ? PAWL_OK : PAWL_E_INVALID);
            if (expected != NULL)
                assert_string_equal(text, expected);
        }
    arena_done(&arena);
}

static void test_the_most_specific_accept_entry_decides(void **state)
{
    (void)state;
    assert_int_equal(field_weight(NULL, "application/json"), 1000);
    assert_int_equal(field_weight("text/html", "application/json"), 0);
    assert_int_equal(field_weight("text/html, */*;q=0.8", "application/json"), 800);
    assert_int_equal(field_weight("text/html, *; q=.2", "application/json"), 200);
    assert_int_equal(field_weight("Application/JSON;q=0, */*", "application/json"), 0);
    assert_int_equal(field_weight("*/*;q=0,application/*;v=1;q=1.0", "application/json"), 1000);
    assert_int_equal(field_weight("br, gzip;q=0.05", "gzip"), 50);
}

static void test_header_fields(void **state)
{
    (void)state;
    assert_int_equal(field_wait_s("respond-async, Wait = 10;x=y"), 10);
    assert_int_equal(field_wait_s("wait=\"7\""), 7);
    assert_int_equal(field_wait_s("wait=-1"), 0);
    assert_int_equal(field_wait_s("wait"), 0);
    assert_true(field_wait_s("wait=99999999999999999999") >= 1000000);
    assert_true(text_is(field_bearer("bearer  abc "), "abc"));
    assert_null(field_bearer("Basic abc").data);
    assert_true(text_is(field_cookie("xa=1; a=2;b=3", "a"), "2"));
    assert_null(field_cookie("xa=1", "a").data);
    assert_true(text_is(field_host_name("[::1]:80"), "[::1]"));
    assert_true(text_is(field_host_name("example.com:80"), "example.com"));
    assert_true(field_is_token("X-Forwarded-For"));
    assert_false(field_is_token("Content-Length "));
    assert_true(list_has("a, B", BYTES_LITERAL("b")));
    assert_false(list_has("ab,", BYTES_LITERAL("a")) || list_has("ab,", BYTES_LITERAL("")));
}

static void test_names_match_whole(void **state)
{
    (void)state;
    assert_int_equal(field_wait_s("waiting=5, wai=6, await=7"), 0);
    assert_null(field_bearer("Bearerx abc").data);
    assert_null(field_bearer("Bear abc").data);
    assert_null(field_cookie("ab=1; A=2; b=a=3", "a").data);
    assert_null(field_cookie("a=1", "ab").data);
    assert_false(list_has("a", BYTES_LITERAL("ab")) || list_has("ba", BYTES_LITERAL("a")));
    assert_false(list_has(NULL, BYTES_LITERAL("a")));
    assert_int_equal(
        field_weight("application/js, application/json-seq, app/*, text/*", "application/json"), 0);
    assert_false(field_is_token("") || field_is_token("a:b"));
}

static void test_the_time_of_a_key(void **state)
{
    static const char *const untimed[] = {NULL,
                                          "pawl.timed.019b76daa80-x",
                                          "pawl.timed.019b76daa8000-x",
                                          "pawl.timed.019B76DAA800-x",
                                          "pawl.timed.019b76daa800",
                                          "pawl.timer.019b76daa800-x"};
    (void)state;
    assert_int_equal(field_key_time_ms("pawl.timed.019b76daa800-x"), 0x019b76daa800);
    for (size_t i = 0; i < sizeof untimed / sizeof untimed[0]; i++)
        assert_int_equal(field_key_time_ms(untimed[i]), 0);
}

static void test_tokens_are_masked(void **state)
{
    char text[] = "/" TOKEN "/Bearer%20" TOKEN "/019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42";
    (void)state;
    tokens_mask(text);
    assert_null(strstr(text, "Cop"));
    assert_non_null(strstr(text, "*/019b5a3e-7c00-7d31-9d2b-5a0c6d1f7e42"));
}

static void test_a_bucket_allows_a_burst_and_then_the_rate(void **state)
{
    const struct rate rate = {.count = 3, .period_s = 60};
    struct bucket bucket = {0};
    (void)state;
    for (uint64_t now_ms = 5; now_ms < 500000; now_ms += 200000) {
        for (int i = 0; i < 3; i++)
            assert_int_equal(bucket_take(&bucket, rate, now_ms), 0);
        assert_int_equal(bucket_take(&bucket, rate, now_ms), 20000);
        assert_int_equal(bucket_take(&bucket, rate, now_ms + 19999), 1);
        assert_int_equal(bucket_take(&bucket, rate, now_ms + 20000), 0);
        assert_int_equal(bucket_take(&bucket, rate, now_ms + 20000), 20000);
    }
}

static void test_a_ticket_opens_only_unchanged_and_for_its_purpose(void **state)
{
    const struct ticket issued = {.secret = {1, 2, 3}, .issued_ms = 42};
    const uint8_t key[TICKET_KEY_BYTES] = {1}, other_key[TICKET_KEY_BYTES] = {2};
    struct ticket opened;
    char text[TICKET_TEXT_BYTES];
    (void)state;
    ticket_write(&issued, TICKET_SESSION, key, text);
    assert_true(ticket_read(bytes_string(text), TICKET_SESSION, key, &opened));
    assert_memory_equal(opened.secret, issued.secret, sizeof opened.secret);
    assert_int_equal(opened.issued_ms, issued.issued_ms);
    assert_int_equal(be64_get(opened.id.byte), issued.issued_ms);
    assert_false(ticket_read(bytes_string(text), TICKET_LINK, key, &opened));
    assert_false(ticket_read(bytes_string(text), TICKET_SESSION, other_key, &opened));
    for (size_t i = 0; text[i] != '\0'; i++) {
        const char before = text[i];
        text[i] = before == 'A' ? 'B' : 'A';
        assert_false(ticket_read(bytes_string(text), TICKET_SESSION, key, &opened));
        text[i] = before;
    }
}

struct firings {
    uint64_t last_due_ms;
    size_t count;
};

static void timer_note(struct timer *timer)
{
    struct firings *firings = timer->user;
    assert_true(timer->due_ms >= firings->last_due_ms);
    firings->last_due_ms = timer->due_ms;
    firings->count++;
}

static void test_timers_fire_in_order_unless_stopped(void **state)
{
    enum { COUNT = 500 };
    static struct timer timers[COUNT];
    struct firings firings = {0};
    struct loop loop;
    uint32_t random = 1;
    size_t active_count = 0;
    (void)state;
    assert_int_equal(loop_init(&loop, NULL), PAWL_OK);
    loop.now_ms = 0; /* so that all timers are due in the first iteration */
    for (int i = 0; i < 40 * COUNT; i++) {
        random = random * 1664525 + 1013904223;
        struct timer *timer = &timers[(random >> 8) % COUNT];
        timer->fired = timer_note;
        timer->user = &firings;
        if (random >> 30 == 0)
            loop_timer_stop(&loop, i % 2 == 0 && loop.earliest != NULL ? loop.earliest : timer);
        else
            loop_timer_start(&loop, timer, (random >> 17) % 300);
    }
    for (size_t i = 0; i < COUNT; i++)
        active_count += timers[i].is_active;
    loop_iterate(&loop, 0);
    assert_true(active_count > COUNT / 4);
    assert_int_equal(firings.count, active_count);
    assert_null(loop.earliest);
    loop_done(&loop);
}

struct rivals {
    struct loop loop;
    struct watch watches[2];
    int call_count;
};

static void rivals_remove(struct watch *watch, uint32_t events)
{
    struct rivals *rivals = watch->user;
    (void)events;
    rivals->call_count++;
    loop_unwatch(&rivals->loop, &rivals->watches[0]);
    loop_unwatch(&rivals->loop, &rivals->watches[1]);
}

static void test_a_removed_watch_misses_its_pending_event(void **state)
{
    struct rivals rivals = {0};
    (void)state;
    assert_int_equal(loop_init(&rivals.loop, NULL), PAWL_OK);
    for (int i = 0; i < 2; i++) {
        rivals.watches[i] =
            (struct watch){.fd = eventfd(1, 0), .ready = rivals_remove, .user = &rivals};
        assert_int_equal(loop_watch(&rivals.loop, &rivals.watches[i], EPOLLIN), PAWL_OK);
    }
    loop_iterate(&rivals.loop, 0);
    assert_int_equal(rivals.call_count, 1);
    close(rivals.watches[0].fd);
    close(rivals.watches[1].fd);
    loop_done(&rivals.loop);
}

static void test_a_login_returns_only_to_the_console(void **state)
{
    static const char *const unsafe[] = {NULL,
                                         "",
                                         "inbox",
                                         "https://a.example",
                                         "//a.example",
                                         "/\\a.example",
                                         "/\t/a.example",
                                         "/a\r\nSet-Cookie: b",
                                         "/a b",
                                         "/\xc3\xa9",
                                         "/v1/login?ticket=a",
                                         "/a/../v1/login",
                                         "/%2E//a.example"};
    char longer[RETURN_PATH_BYTES_MAX + 2] = {0};
    (void)state;
    for (size_t i = 0; i < sizeof unsafe / sizeof unsafe[0]; i++)
        assert_string_equal(field_return_path(unsafe[i]), "/");
    assert_string_equal(field_return_path("/inbox?a=%20/../#b"), "/inbox?a=%20/../#b");
    memset(longer, 'a', sizeof longer - 1);
    longer[0] = '/';
    assert_string_equal(field_return_path(longer), "/");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_percent_decoding),
        cmocka_unit_test(test_the_most_specific_accept_entry_decides),
        cmocka_unit_test(test_header_fields),
        cmocka_unit_test(test_names_match_whole),
        cmocka_unit_test(test_the_time_of_a_key),
        cmocka_unit_test(test_tokens_are_masked),
        cmocka_unit_test(test_a_login_returns_only_to_the_console),
        cmocka_unit_test(test_a_bucket_allows_a_burst_and_then_the_rate),
        cmocka_unit_test(test_a_ticket_opens_only_unchanged_and_for_its_purpose),
        cmocka_unit_test(test_timers_fire_in_order_unless_stopped),
        cmocka_unit_test(test_a_removed_watch_misses_its_pending_event),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
