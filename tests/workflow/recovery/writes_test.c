/* A write that does not state whether it may be repeated. The service keeps its own books, over all
 * short sequences of faults and of an operator's answers. */
#include "proto/messages/peer_messages.h"
#include "tests/workflow/recovery/steps.h"
#include "workflow/definition/read/problem.h"
#include "workflow/rows/mutant.h"

/* clang-format off */
#define HTTP(with)    "call: http, with: { endpoint: 'https://bank.example', " with " }"
#define POST          HTTP("method: post")
#define PAY(body)     TASK("pay", body)
#define OPENAPI       "call: openapi, with: { document: { endpoint: 'https://a.example' }, "       \
                      "operationId: o }"
#define MCP(method)   "call: mcp, with: { method: " method ", parameters: { name: t }, "           \
                      "transport: { http: { endpoint: 'https://a.example' } } }"
#define POLICY        "retry: { delay: PT1S, limit: { attempt: { count: 9 } } }"
#define RETRIED(body) GUARD(PAY(body) WORK("next"), POLICY ", do: [ " NOTICE("caught") " ]")
#define CAUGHT(body)  GUARD(PAY(body), "do: [ " TASK("note", "set: { state: open }") " ]")
#define BACK_IF_OPEN  TASK("look", "switch: [ { open: { when: '.state? == \"open\"', "             \
                                   "then: guard } } ]")
#define JUMPED(body)  CAUGHT(body) BACK_IF_OPEN                                                    \
                      TASK("rest", "try: [ " WORK("next") " ], catch: { " POLICY " }")
#define SERVICE(with) "call: api.bank, with: { " with " }"
#define RESULT        .output = BYTES_LITERAL("\x01")
/* clang-format on */

enum attempt {
    SUCCEEDS,
    FAILS_AFTERWARDS, /* it succeeds, and the next step fails */
    IS_REJECTED,
    IS_UNAVAILABLE,
    LOSES_ANSWER,
    LOSES_REQUEST,
    LOSES_WORKER,
    HANDS_OVER,
    ATTEMPT_COUNT,
};

enum answer { ANSWER_TRUTH, ANSWER_REPEAT, ANSWER_COUNT };

struct books {
    uint32_t write_count, consent_count, incident_count;
    size_t answered; /* assignments */
};

static void start(const char *source)
{
    static const char *const names[] = {"http", "openapi", "mcp", "shell", "api.bank", "mail.a"};
    struct bytes types[sizeof names / sizeof *names + 2] = {
        world_type(&driven.lasting, "test", "work"), world_type(&driven.lasting, "test", "undo")};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        types[i + 2] = world_type(&driven.lasting, "test", names[i]);
    assert_int_equal(
        dispatch_session_put(driven.dispatch, world_id(1), types, sizeof types / sizeof *types, 50),
        PAWL_OK);

    engine_skip_lint(driven.engine); /* as a stored version */
    steps_start(source);
}

static void restart(const char *source)
{
    (void)driver_teardown(NULL);
    assert_int_equal(driver_setup(NULL), 0);
    start(source);
}

static void pay_report(struct msg_report report)
{
    report.is_keyless = true;
    assert_int_equal(step_report("/pay/", report), PAWL_OK);
}

static void pay_fail(uint32_t status, enum step_effect effect)
{
    pay_report((struct msg_report){.outcome = REPORT_FAILED,
                                   .fault = {.type = problem_of(PROBLEM_COMMUNICATION).type,
                                             .status = status,
                                             .effect = (uint8_t)effect,
                                             .is_retryable = true}});
}

static void attempt_play(struct books *books, enum attempt attempt)
{
    books->write_count +=
        attempt != IS_REJECTED && attempt != IS_UNAVAILABLE && attempt != LOSES_REQUEST;

    if (attempt == SUCCEEDS || attempt == FAILS_AFTERWARDS)
        pay_report((struct msg_report){.outcome = REPORT_COMPLETED});
    else if (attempt == IS_REJECTED)
        pay_fail(429, EFFECT_NONE);
    else if (attempt == LOSES_WORKER)
        step_lose("/pay/");
    else if (attempt == HANDS_OVER)
        pay_report((struct msg_report){.outcome = REPORT_HANDED_OVER});
    else
        pay_fail(attempt == IS_UNAVAILABLE ? 503 : 502, EFFECT_UNKNOWN);
}

static bool is_shown(const char *program)
{
    return strcmp(driver_show("w", program), "true") == 0;
}

static const char *check_shown(void)
{
    return driver_why("w", "[.waits[].doubt.check // empty] | join(\" \")");
}

static void incident_answer(struct books *books, enum answer answer)
{
    const struct bytes key = step_find("/pay/")->handout.idempotency_key;

    /* A 503 may be sent again under its key, but a jump would give it another one. */
    if (strcmp(check_shown(), "\"caught-unknown\"") == 0) {
        ACCEPTED(CONTROL_SETTLE, .key = key, .effect = EFFECT_NONE);
        return;
    }

    books->incident_count++;
    INCIDENTS("doubtful-value");
    REJECTED("accept the repetition", CONTROL_RETRY);

    if (answer == ANSWER_REPEAT) {
        books->consent_count++;
        ACCEPTED(CONTROL_RETRY, .repeats = true);
    } else if (books->write_count > 0) {
        ACCEPTED(CONTROL_SETTLE, .key = key, .effect = EFFECT_DONE, RESULT);
    } else {
        ACCEPTED(CONTROL_SETTLE, .key = key, .effect = EFFECT_NONE);
        ACCEPTED(CONTROL_RETRY);
    }
}

/* The first two attempts follow the plan, and later ones succeed. */
static struct books run_play(const char *source, const enum attempt plan[2], enum answer answer)
{
    struct books books = {};
    size_t attempt_count = 0;
    enum attempt last = SUCCEEDS;
    restart(source);

    for (int turn = 0; turn < 30 && !is_shown(".status == \"completed\""); turn++) {
        if (books.answered < driven.handout_count) {
            const struct msg_handout *out = &driven.handouts[books.answered++].handout;
            if (strstr(arena_string(&driven.lasting, out->idempotency_key), "/caught/") != NULL) {
                /* Only the failed repetition of a write that has happened is final. */
                assert_true(books.consent_count > 0 && plan[0] == FAILS_AFTERWARDS);
                step_complete("/caught/");
            } else if (!bytes_equal(out->type, BYTES_LITERAL("work"))) {
                last = attempt_count < 2 ? plan[attempt_count] : SUCCEEDS;
                attempt_count++;
                attempt_play(&books, last);
            } else if (last == FAILS_AFTERWARDS) {
                last = SUCCEEDS;
                step_fail("/next/", 503);
            } else {
                step_complete("/next/");
            }
        } else if (is_shown("any(.incidents[]?; .resolvedAt == null)")) {
            incident_answer(&books, answer);
        } else {
            driver_advance_ms(5000);
        }
    }
    STATUS("completed");
    return books;
}

/* Returns the number of runs that have written more often than an operator has accepted. */
static uint32_t duplicates_count(const char *source)
{
    uint32_t count = 0;
    for (int i = 0; i < ATTEMPT_COUNT * ATTEMPT_COUNT * ANSWER_COUNT; i++) {
        const enum attempt plan[2] = {i % ATTEMPT_COUNT, i / ATTEMPT_COUNT % ATTEMPT_COUNT};
        const struct books books = run_play(source, plan, i / ATTEMPT_COUNT / ATTEMPT_COUNT);
        assert_true(books.write_count > 0);
        count += books.write_count > 1 + books.consent_count;

        /* A write that certainly has not happened calls no operator. */
        if ((plan[0] == IS_REJECTED || plan[0] == IS_UNAVAILABLE) &&
            (plan[1] == IS_REJECTED || plan[1] == IS_UNAVAILABLE || plan[1] == SUCCEEDS))
            assert_int_equal(books.incident_count, 0);
    }
    return count;
}

static const char *const shapes[] = {SAFE DO(PAY(POST) WORK("next")), SAFE DO(RETRIED(POST)),
                                     PLAIN DO(RETRIED(POST)), PLAIN DO(JUMPED(POST))};

static void test_no_write_is_repeated_without_consent(void **state)
{
    assert_int_equal(duplicates_count(shapes[steps_position(state)]), 0);
}

#ifdef PAWL_MUTANTS
static void test_the_books_notice_the_mutant(void **state)
{
    (void)state;
    /* The last shape would stop anyway, because it has caught the failure. */
    for (size_t i = 0; i < sizeof shapes / sizeof *shapes - 1; i++) {
        wf_mutant = WF_MUTANT_WRITE_REPEATED;
        const struct books books =
            run_play(shapes[i], (enum attempt[]){LOSES_ANSWER, LOSES_WORKER}, ANSWER_TRUTH);
        wf_mutant = WF_MUTANT_NONE;
        assert_int_equal(books.write_count, 3);
    }
}
#endif

static void test_what_is_guarded(void **state)
{
    static const struct {
        const char *source;
        uint32_t write_count;
    } rows[] = {
        {PLAIN DO(RETRIED(HTTP("method: PATCH"))), 1},
        {PLAIN DO(RETRIED(HTTP("method: post, headers: { X-Trace: a }"))), 1},
        {PLAIN DO(RETRIED(OPENAPI)), 1},
        {PLAIN DO(RETRIED(MCP("tools/call"))), 1},
        {PLAIN DO(RETRIED("run: { shell: { command: pay } }")), 1},
        {PLAIN DO(RETRIED("call: api.bank, with: { method: post }")), 1},
        {PLAIN DO(RETRIED(HTTP("method: put"))), 2},
        {PLAIN DO(RETRIED(HTTP("method: post, headers: { Idempotency-Key: a }"))), 2},
        {PLAIN DO(RETRIED(POST ", metadata: { pawl: { atMostOnce: false } }")), 2},
        {PLAIN DO(RETRIED(POST ", metadata: { pawl: { harmless: true } }")), 2},
        {PLAIN DO(RETRIED(POST ", metadata: { lint: { accept: { repeatable-write: a } } }")), 2},
        {PLAIN DO(RETRIED(MCP("prompts/get"))), 2},
        {PLAIN DO(RETRIED("call: mail.a, with: { to: a@a.example, subject: a, text: a }")), 2},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        const struct books books =
            run_play(rows[i].source, (enum attempt[]){FAILS_AFTERWARDS, SUCCEEDS}, ANSWER_TRUTH);
        if (books.write_count != rows[i].write_count)
            fail_msg("%s: %u writes", rows[i].source, books.write_count);
    }
}

static void test_an_operation_that_its_connector_calls_idempotent_repeats(void **state)
{
    (void)state;
    start(PLAIN DO(RETRIED(OPENAPI)));
    step_complete("/pay/");
    step_fail("/next/", 503);
    driver_advance_ms(5000);
    DISPATCHED("pay next pay");
}

static void test_a_catch_that_repeats_nothing_gets_the_error(void **state)
{
    (void)state;
    start(PLAIN DO(GUARD(PAY(POST), "do: [ " NOTICE("caught") " ]")));
    pay_fail(502, EFFECT_UNKNOWN);
    DISPATCHED("pay caught");
}

static void test_what_a_jump_may_send_again(void **state)
{
    static const struct {
        const char *source, *check;
    } rows[] = {
        {PLAIN DO(JUMPED(POST)), "repeated-write"},
        {PLAIN DO(JUMPED(SERVICE("method: post"))), "repeated-write"},
        {PLAIN DO(JUMPED(SERVICE("method: get"))), ""},
        {PLAIN DO(JUMPED(SERVICE("method: put"))), "caught-unknown"},
        {PLAIN DO(JUMPED(SERVICE("method: post, repeatable: true"))), "caught-unknown"},
        {PLAIN DO(JUMPED(POST ", metadata: { pawl: { atMostOnce: false } }")), "caught-unknown"},
        /* The next item of a loop is other work. */
        {PLAIN DO(JUMPED(HTTP("method: post, body: { item: '${ .state? }' }"))), "caught-unknown"},
        {PLAIN DO(TASK("each", "for: { in: '${ [1, 1] }' }, do: [ " CAUGHT(POST) " ]")),
         "caught-unknown"},
    };
    (void)state;
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        restart(rows[i].source);
        pay_fail(502, EFFECT_UNKNOWN);
        DISPATCHED(rows[i].check[0] == '\0' ? "pay pay" : "pay");
        if (strstr(check_shown(), rows[i].check) == NULL)
            fail_msg("%s: expected %s", rows[i].source, rows[i].check);
    }
}

static void test_only_its_connector_knows_whether_an_operation_writes(void **state)
{
    (void)state;
    start(PLAIN DO(JUMPED(SERVICE("operation: o"))));
    step_fail_to_communicate("/pay/", 502);
    assert_string_equal(check_shown(), "\"caught-unknown\"");
    ACCEPTED(CONTROL_RETRY, .accepts_doubt = true);
    pay_fail(502, EFFECT_UNKNOWN);
    assert_string_equal(check_shown(), "\"repeated-write\"");
}

static void test_a_jump_stops_after_a_timeout(void **state)
{
    (void)state;
    start(PLAIN DO(JUMPED(SERVICE("method: post") ", timeout: { after: PT1S }")));
    driver_advance_ms(1100);
    INCIDENTS("doubtful-value");
    DISPATCHED("pay");
}

static void test_a_polling_loop_stops_once_for_each_lost_answer(void **state)
{
    const struct bytes open = BYTES_LITERAL("\x81\xa5state\xa4open");
    const struct msg_report pending = {.outcome = REPORT_COMPLETED, .output = open};
    start(PLAIN DO(JUMPED(SERVICE("method: post"))));
    pay_report(pending);
    DISPATCHED("pay pay");

    const struct bytes key =
        arena_copy(&driven.lasting, step_find("/pay/")->handout.idempotency_key);
    pay_fail(502, EFFECT_UNKNOWN);
    INCIDENTS("doubtful-value");
    SHOWS(".unknownSteps | length", "1");

    if (steps_position(state) == 0) {
        ACCEPTED(CONTROL_SETTLE, .key = key, .effect = EFFECT_DONE, .output = open);
    } else {
        if (steps_position(state) == 1)
            ACCEPTED(CONTROL_SETTLE, .key = key, .effect = EFFECT_NONE);
        ACCEPTED(CONTROL_RETRY, .repeats = steps_position(state) == 2);
        DISPATCHED("pay");
        pay_report(pending);
    }
    pay_report(pending);
    DISPATCHED("pay pay");
    INCIDENTS("");
    SHOWS(".unknownSteps | length", "0");
}

static void test_the_retry_of_a_failed_run_needs_consent(void **state)
{
    (void)state;
    start(PLAIN DO(PAY(POST)));
    pay_fail(502, EFFECT_UNKNOWN);
    REJECTED("may have written", CONTROL_RETRY);
    ACCEPTED(CONTROL_RETRY, .repeats = true);
    DISPATCHED("pay pay");
}

static void test_an_acceptance_applies_to_one_repetition(void **state)
{
    (void)state;
    start(SAFE DO(PAY(POST)));
    step_lose("/pay/");
    assert_int_not_equal(CONTROL(CONTROL_RETRY, .accepts_doubt = true, .accepts_always = true),
                         PAWL_OK);
    ACCEPTED(CONTROL_RETRY, .accepts_doubt = true);
    step_lose("/pay/");
    INCIDENTS("doubtful-value");
    DISPATCHED("pay pay");
}

static void test_an_older_cluster_version_repeats(void **state)
{
    (void)state;
    driven.level = LEVEL_GUARDED_WRITES - 1;
    start(SAFE DO(PAY(POST)));
    step_lose("/pay/");
    DISPATCHED("pay pay");
}

static void test_a_fork_replays_the_stop_and_its_absence(void **state)
{
    static const enum attempt plans[][2] = {
        {LOSES_ANSWER, LOSES_WORKER}, {FAILS_AFTERWARDS, HANDS_OVER}, {IS_UNAVAILABLE, SUCCEEDS}};
    for (size_t i = 0; i < sizeof plans / sizeof *plans * ANSWER_COUNT; i++) {
        (void)run_play(shapes[steps_position(state)], plans[i / ANSWER_COUNT], i % ANSWER_COUNT);
        ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("next"), .new_id = BYTES_LITERAL("copy"));
    }
}

static void test_a_fork_replays_a_stop_that_no_catch_saw(void **state)
{
    (void)state;
    start(SAFE DO(GUARD(PAY(POST) WORK("next"), "do: [ " WORK("caught") " ]")));
    pay_fail(502, EFFECT_UNKNOWN);
    ACCEPTED(CONTROL_RETRY, .repeats = true);
    pay_report((struct msg_report){.outcome = REPORT_COMPLETED, RESULT});
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("next"), .new_id = BYTES_LITERAL("copy"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        AT_EACH_POSITION(test_no_write_is_repeated_without_consent),
        AT(test_no_write_is_repeated_without_consent, 3),
#ifdef PAWL_MUTANTS
        CASE(test_the_books_notice_the_mutant),
#endif
        CASE(test_what_is_guarded),
        CASE(test_an_operation_that_its_connector_calls_idempotent_repeats),
        CASE(test_a_catch_that_repeats_nothing_gets_the_error),
        CASE(test_what_a_jump_may_send_again),
        CASE(test_only_its_connector_knows_whether_an_operation_writes),
        CASE(test_a_jump_stops_after_a_timeout),
        AT_EACH_POSITION(test_a_polling_loop_stops_once_for_each_lost_answer),
        CASE(test_the_retry_of_a_failed_run_needs_consent),
        CASE(test_an_acceptance_applies_to_one_repetition),
        CASE(test_an_older_cluster_version_repeats),
        AT_EACH_POSITION(test_a_fork_replays_the_stop_and_its_absence),
        AT(test_a_fork_replays_the_stop_and_its_absence, 3),
        CASE(test_a_fork_replays_a_stop_that_no_catch_saw),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
