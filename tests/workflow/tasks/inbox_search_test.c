/* A person's search among their open tasks and their past decisions. */
#include "tests/workflow/support/inbox.h"
#include "tests/workflow/tasks/callers.h"
#include "workflow/query/scan/expired.h"
#include "workflow/run/forms/past_decision.h"

#define TRIP(page)                                                                                 \
    DRIVER_HEAD("trip", "1.0.0", ", metadata: { pawl: { request: { title: Journey" page " } } }")  \
    "input: { schema: { document: { properties: {\n"                                               \
    "  n: {}, city: {}, note: {}, salary: {}, legs: {} } } } }\n"                                  \
    "do:\n"                                                                                        \
    "- review:\n"                                                                                  \
    "    call: pawl.human\n"                                                                       \
    "    with:\n"                                                                                  \
    "      title: No${ .n }.\n"                                                                    \
    "      groups: [ boss ]\n"                                                                     \
    "      except: [ eve ]\n"                                                                      \
    "      show: { note: '${ .note }', scan: { $file: test/abc987, name: hotel.pdf } }\n"          \
    "      form: { properties: { approved: { type: boolean }, fee: {} } }\n"                       \
    "      defaults: { fee: '${ if .n == 1 then 7300 else null end }' }\n"
#define PAGE                                                                                       \
    ", fields: { city: {}, legs: { items: { properties: { fare: { x-currency: EUR } } } } }"
#define ZURICH                                                                                     \
    "{\"n\": 1, \"city\": \"Zürich\", \"note\": \"urgent\", \"salary\": \"secret\","               \
    " \"legs\": [{\"fare\": 84.5, \"margin\": \"hidden\"}]}"

#define MIA caller("mia", "work", "boss")
#define TOM caller("tom", "work", "boss")

static const char *submit(const char *input)
{
    const struct msg_start start = {
        .namespace_name = space, .definition = BYTES_LITERAL("trip"), .input = json_value(input)};
    const struct command command = {.kind = CMD_START, .verb = VERB_REQUEST, .start = start};
    assert_int_equal(decide_as(caller("rex", "request", NULL), command), PAWL_OK);
    return answer_text("id");
}

static const char *ask(const struct credential_row *by, struct msg_tasks asked, const char *program)
{
    asked.viewer = task_viewer_of(by);
    return driver_ask(REQUEST_TASK_SEARCH, &schema_tasks, &asked, program);
}

static const char *open_titles(const struct credential_row *by, const char *words)
{
    return ask(by, (struct msg_tasks){.words = bytes_string(words)}, "[.tasks[].title]");
}

static const char *decided_titles(const struct credential_row *by, const char *words)
{
    return ask(by, (struct msg_tasks){.words = bytes_string(words), .is_decided = true},
               "[.tasks[].title]");
}

static struct bytes unquoted(const char *json)
{
    return bytes_of(json + 1, strlen(json) - 2);
}

static void decide(const struct credential_row *by, struct bytes id, const char *data)
{
    const struct msg_task_act task = {
        .namespace_name = space, .id = id, .act = TASK_COMPLETE, .data = json_value(data)};
    assert_int_equal(
        decide_as(by, (struct command){.kind = CMD_TASK, .verb = VERB_WORK, .task = task}),
        PAWL_OK);
    driver_advance_ms(1);
}

static void decide_first(const struct credential_row *by, const char *data)
{
    decide(by, unquoted(ask(by, (struct msg_tasks){.limit = 1}, ".tasks[0].id")), data);
}

static void test_a_search_reads_only_what_the_task_shows(void **state)
{
    (void)state;
    driver_deploy(TRIP(PAGE));
    const char *id = submit(ZURICH);
    (void)submit("{\"n\": 2}");

    const char *const shown[] = {"no1",
                                 "ZÜR",
                                 "zurich",
                                 "ZU\u0308RICH",
                                 "84.50\u00a0eur",
                                 " urgent\tjourney  REX ",
                                 "84.5 hotel",
                                 "84,50 7,300.00 7.300 7'300.00 7'300",
                                 id};
    for (size_t i = 0; i < sizeof shown / sizeof shown[0]; i++)
        assert_string_equal(open_titles(MIA, shown[i]), "[\"No1.\"]");

    const char *const others[] = {"secret", "hidden", "boss",       "eve",
                                  "987",    "84.60",  "urgent no2", ".*"};
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++)
        assert_string_equal(open_titles(MIA, others[i]), "[]");

    assert_string_equal(open_titles(caller("eve", "work", "boss"), "no1"), "[]");
    assert_string_equal(open_titles(caller("bob", "work", "sales"), "no1"), "[]");
}

static void test_a_request_without_a_page_stays_anonymous(void **state)
{
    (void)state;
    driver_deploy(TRIP(""));
    (void)submit(ZURICH);
    decide_first(MIA, "{}");
    (void)submit(ZURICH);

    for (int is_decided = 0; is_decided < 2; is_decided++) {
        struct msg_tasks asked = {.is_decided = is_decided};
        assert_string_equal(ask(MIA, asked, "[.tasks[] | .requestTitle, .requestedBy]"),
                            "[null,null]");

        const char *const hidden[] = {"rex", "journey", "zürich"};
        for (size_t i = 0; i < sizeof hidden / sizeof hidden[0]; i++) {
            asked.words = bytes_string(hidden[i]);
            assert_string_equal(ask(MIA, asked, ".tasks"), "[]");
        }
    }
}

static void test_decisions_are_listed_only_for_their_decider(void **state)
{
    (void)state;
    driver_deploy(TRIP(PAGE));
    (void)submit(ZURICH);
    decide_first(MIA, "{\"approved\": false, \"reason\": \"Too far\"}");
    (void)submit("{\"n\": 2}");
    decide_first(TOM, "{\"approved\": true}");
    (void)submit("{\"n\": 3}");
    decide_first(MIA, "{\"approved\": true}");

    assert_string_equal(decided_titles(MIA, ""), "[\"No3.\",\"No1.\"]");
    assert_string_equal(decided_titles(TOM, ""), "[\"No2.\"]");
    assert_string_equal(decided_titles(MIA, "rejected far rex"), "[\"No1.\"]");
    assert_string_equal(decided_titles(MIA, "zurich 84.50 EUR urgent"), "[\"No1.\"]");
    assert_string_equal(decided_titles(MIA, "secret"), "[]");
    assert_string_equal(ask(MIA, (struct msg_tasks){.is_decided = true},
                            ".tasks[1] | [.requestTitle, .requestedBy, .decision.answer]"),
                        "[\"Journey\",\"rex\",false]");

    struct credential_row *namesake = MIA;
    namesake->created_us++;
    assert_string_equal(decided_titles(namesake, ""), "[]");
    assert_string_equal(decided_titles(caller("root", "admin", NULL), ""), "[]");
    assert_string_equal(decided_titles(caller("mia", "other/work", NULL), ""), "[]");
}

static const char *own_requests(const char *name, const char *words)
{
    const struct msg_tasks asked = {.words = bytes_string(words),
                                    .viewer = task_viewer_of(caller(name, "request", NULL))};
    return driver_ask(REQUEST_SUBMISSIONS, &schema_tasks, &asked, ".requests | length");
}

static void test_a_requester_searches_what_the_page_shows(void **state)
{
    (void)state;
    driver_deploy(TRIP(PAGE));
    const char *id = submit(ZURICH);
    (void)submit("{\"n\": 2, \"city\": \"Straße がぎ\"}");

    const char *const shown[] = {"ZURICH", "84,50 EUR", "strasse", "がぎ", id};
    for (size_t i = 0; i < sizeof shown / sizeof shown[0]; i++)
        assert_string_equal(own_requests("rex", shown[i]), "1");

    const char *const others[] = {"secret", "hidden", "urgent", "84.50 USD", "かき"};
    for (size_t i = 0; i < sizeof others / sizeof others[0]; i++)
        assert_string_equal(own_requests("rex", others[i]), "0");
    assert_string_equal(own_requests("rex", "journey"), "2");
    assert_string_equal(own_requests("bob", "journey"), "0");
}

static void test_many_decisions_are_searched_and_deleted_in_pieces(void **state)
{
    (void)state;
    driver_deploy(
        DRIVER_HEAD("loop", "1.0.0", "") "do:\n"
                                         "- ask:\n"
                                         "    call: pawl.human\n"
                                         "    with: { title: '${ .value }', groups: [ boss ] }\n"
                                         "    then: ask\n");
    driver_start("loop", "w", "{\"value\": \"oldest\"}");
    const struct credential_row *mia = MIA;
    struct id128 run;
    assert_true(id128_parse(unquoted(driver_show("w", ".run")), &run));
    for (uint32_t number = 1; number <= 1100; number++) {
        char id[HUMAN_ID_BYTES];
        wf_human_id_format(run, number, id);
        decide(mia, bytes_string(id), "\"later\"");
    }

    struct msg_tasks asked = {.words = BYTES_LITERAL("oldest"), .is_decided = true};
    assert_string_equal(ask(MIA, asked, ".tasks"), "[]");
    asked.after = unquoted(ask(MIA, asked, ".next"));
    assert_string_equal(ask(MIA, asked, "[.tasks[].title, .next]"), "[\"oldest\",null]");

    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_TERMINATE}), PAWL_OK);
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_DELETE}), PAWL_OK);
    const struct view view = world_view(&driven);
    for (int piece = 0; world_first(&driven, TABLE_INSTANCE) != NULL; piece++) {
        struct command command = {.kind = CMD_FORGET};
        struct bytes after;
        assert_true(piece < 10);
        assert_string_equal(decided_titles(MIA, ""), "[]");
        assert_int_equal(wf_expired(&view, driven.now_us, bytes_of(NULL, 0), &driven.lasting,
                                    &command.expired, &after),
                         PAWL_OK);
        assert_int_equal(driver_decide(command), PAWL_OK);
        assert_int_equal(inbox_orphan_count(&view, "test"), 0);
    }
    assert_null(world_first(&driven, TABLE_SEARCH));
}

static void test_the_checker_finds_a_listed_decision_that_is_not_stored(void **state)
{
    (void)state;
    const uint8_t tail[INBOX_TAIL_BYTES] = {0};
    const struct bytes key = wf_inbox_key(&driven.lasting, space, INBOX_DECIDED,
                                          BYTES_LITERAL("mia"), bytes_of(tail, sizeof tail));
    world_put(&driven, TABLE_SEARCH, key, bytes_of("", 0));

    const struct view view = world_view(&driven);
    assert_int_equal(inbox_orphan_count(&view, "test"), 1);
}

static const char *found(const char *query)
{
    const struct msg_list list = {
        .namespace_name = space, .has_details = true, .query = bytes_string(query)};
    return driver_ask(REQUEST_FIND, &schema_list, &list, ".instances | length");
}

static void test_a_query_finds_the_runs_that_wait_for_a_person(void **state)
{
    (void)state;
    driver_deploy(TRIP(PAGE));
    driver_deploy(DRIVER_HEAD("job", "1.0.0", "") "do: [ work: { call: work } ]");
    driver_start("job", "working", "{}");
    driver_start("trip", "asking", ZURICH);
    driver_start("trip", "paused", ZURICH);
    assert_int_equal(driver_control("paused", (struct msg_control){.act = CONTROL_PAUSE}), PAWL_OK);

    assert_string_equal(found("status = waiting or @waitsForPerson = true"), "1");
    assert_string_equal(found("@waitsForPerson = true and @workflowId = asking"), "1");
    assert_string_equal(found("@waitsForPerson = false"), "2");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_search_reads_only_what_the_task_shows),
        TEST(test_a_request_without_a_page_stays_anonymous),
        TEST(test_decisions_are_listed_only_for_their_decider),
        TEST(test_a_requester_searches_what_the_page_shows),
        TEST(test_many_decisions_are_searched_and_deleted_in_pieces),
        TEST(test_the_checker_finds_a_listed_decision_that_is_not_stored),
        TEST(test_a_query_finds_the_runs_that_wait_for_a_person),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
