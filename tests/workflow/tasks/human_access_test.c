/* Who can see, claim and complete a human task, and the pages of an inbox. */
#include "tests/workflow/support/old_rows.h"
#include "tests/workflow/tasks/callers.h"

#define ASK                                                                                        \
    "{ call: pawl.human, with: { title: t, users: [ una, ada, eve ], groups: [ legal, finance ],"  \
    " except: [ rex, eve, boss, sam ], show: 7 }"

#define ADA  caller("ada", "work", NULL)
#define BOB  caller("bob", "work", "finance")
#define ROOT caller("root", "admin", NULL)

static const char *tasks_ask(const struct credential_row *by, struct msg_tasks asked,
                             const char *program)
{
    asked.namespace_name = space;
    asked.viewer = task_viewer_of(by);
    return driver_ask(REQUEST_TASKS, &schema_tasks, &asked, program);
}

static enum pawl_error tasks_error(const struct credential_row *by, struct msg_tasks asked)
{
    const struct view view = world_view(&driven);
    struct bytes answer;
    asked.viewer = task_viewer_of(by);
    return wf_query(driven.engine, &view, REQUEST_TASKS,
                    codec_encode_in(&driven.lasting, &schema_tasks, &asked), &driven.lasting,
                    &answer, NULL, NULL);
}

static struct bytes unquoted(const char *json)
{
    return bytes_of(json + 1, strlen(json) - 2);
}

static struct bytes task_of(const char *workflow)
{
    const struct msg_tasks asked = {.workflow_id = bytes_string(workflow)};
    return unquoted(tasks_ask(ROOT, asked, ".tasks[0].id"));
}

static struct bytes task_open(const char *workflow)
{
    driver_deploy(DRIVER_HEAD("ask", "1.0.0", "") "do: [ ask: " ASK
                                                  ", timeout: { after: PT1H } } ]");
    driver_start("ask", workflow, "{}");
    return task_of(workflow);
}

static enum pawl_error act_with(const struct credential_row *by, struct msg_task_act task)
{
    return decide_as(by, (struct command){.kind = CMD_TASK, .verb = VERB_WORK, .task = task});
}

static enum pawl_error act(const struct credential_row *by, struct bytes id, uint8_t action)
{
    return act_with(by, (struct msg_task_act){.namespace_name = space, .id = id, .act = action});
}

static const char *claimant(struct bytes id)
{
    const char *shown = tasks_ask(BOB, (struct msg_tasks){.id = id}, ".claimedBy");
    assert_string_equal(tasks_ask(BOB, (struct msg_tasks){0}, ".tasks[0].claimedBy"), shown);
    return shown;
}

static void test_every_operation_admits_the_same_users(void **state)
{
    (void)state;
    const struct {
        const struct credential_row *by;
        enum pawl_error expected;
    } users[] = {
        {ADA, PAWL_OK},
        {BOB, PAWL_OK},
        {ROOT, PAWL_OK},
        {caller("rexa", "work", "legal"), PAWL_OK},
        {caller("rex", "work", "finance"), PAWL_E_FORBIDDEN},
        {caller("eve", "work", NULL), PAWL_E_FORBIDDEN},
        {caller("boss", "admin", NULL), PAWL_E_FORBIDDEN},
        {caller("sam", "work", NULL), PAWL_E_NOT_FOUND},
        {caller("Ada", "work", "Finance"), PAWL_E_NOT_FOUND},
        {caller("ad", "work", "fin"), PAWL_E_NOT_FOUND},
        {caller("adam", "work", "finances"), PAWL_E_NOT_FOUND},
        {caller("finance", "work", "ada"), PAWL_E_NOT_FOUND},
        {caller("ops", "work,read,control,deploy,start,signal,serve:*", NULL), PAWL_E_NOT_FOUND},
    };
    for (size_t i = 0; i < sizeof users / sizeof users[0]; i++) {
        const struct credential_row *by = users[i].by;
        const enum pawl_error expected = users[i].expected;
        const struct msg_tasks one = {.namespace_name = space, .id = task_open("w")};
        for (size_t is_filtered = 0; is_filtered < 2; is_filtered++) {
            const struct msg_tasks page = {.workflow_id = bytes_of("w", is_filtered)};
            assert_string_equal(tasks_ask(by, page, ".tasks | length"),
                                expected == PAWL_OK ? "1" : "0");
        }
        assert_int_equal(tasks_error(by, one), expected);
        assert_int_equal(act(by, one.id, TASK_CLAIM), expected);
        assert_int_equal(act(by, one.id, TASK_RELEASE), expected);
        assert_int_equal(act(by, one.id, TASK_COMPLETE), expected);
        assert_int_equal(act(ADA, one.id, TASK_COMPLETE),
                         expected == PAWL_OK ? PAWL_E_CONFLICT : PAWL_OK);
        assert_int_equal(act(by, one.id, TASK_CLAIM),
                         expected == PAWL_OK ? PAWL_E_CONFLICT : expected);
        assert_int_equal(tasks_error(by, one), PAWL_E_NOT_FOUND);
    }
}

static void test_a_claim_holds_until_its_user_or_an_administrator_releases_it(void **state)
{
    (void)state;
    const struct bytes id = task_open("w");
    const struct credential_row *others[] = {BOB, caller("Ada", "work,control", "legal"), ROOT};
    for (int repeat = 0; repeat < 2; repeat++)
        assert_int_equal(act(ADA, id, TASK_CLAIM), PAWL_OK);
    assert_string_equal(answer_text("state"), "claimed");
    assert_int_equal(act(caller("boss", "admin", NULL), id, TASK_RELEASE), PAWL_E_FORBIDDEN);
    for (size_t i = 0; i < 3; i++) {
        assert_int_equal(act(others[i], id, TASK_COMPLETE), PAWL_E_CONFLICT);
        assert_int_equal(act(others[i], id, TASK_CLAIM), PAWL_E_CONFLICT);
        assert_string_equal(claimant(id), "\"ada\"");
        assert_int_equal(act(others[i], id, TASK_RELEASE), i < 2 ? PAWL_E_CONFLICT : PAWL_OK);
    }
    assert_string_equal(answer_text("state"), "open");
    assert_string_equal(answer_text("actor"), "root");
    assert_string_equal(claimant(id), "null");
    assert_int_equal(act(ADA, id, TASK_RELEASE), PAWL_OK);
    assert_int_equal(act(BOB, id, TASK_CLAIM), PAWL_OK);
    assert_int_equal(act(BOB, id, TASK_COMPLETE), PAWL_OK);
    assert_string_equal(answer_text("state"), "completed");
    assert_string_equal(
        driver_history("w", "[.events[] | select(.by) | .event, .by] | join(\" \")"),
        "\"human-task-claimed ada human-task-released root human-task-claimed bob "
        "step-completed bob\"");
}

static void test_a_claim_outlasts_a_pause_but_not_its_task(void **state)
{
    (void)state;
    const struct bytes id = task_open("w");
    assert_int_equal(act(ADA, id, TASK_CLAIM), PAWL_OK);
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_PAUSE}), PAWL_OK);
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_RESUME}), PAWL_OK);
    assert_string_equal(claimant(id), "\"ada\"");
    driver_advance_ms(3600000);
    assert_int_equal(driver_control("w", (struct msg_control){.act = CONTROL_RETRY}), PAWL_OK);
    assert_string_equal(claimant(task_of("w")), "null");
}

static void test_a_task_needs_its_exact_id_and_namespace(void **state)
{
    (void)state;
    const struct bytes id = task_open("w"), other = BYTES_LITERAL("other");
    const long long number = id.data[37] - '0';
    char wrong[4][64];
    snprintf(wrong[0], sizeof wrong[0], "%.37s%lld", id.data, number + 1);
    snprintf(wrong[1], sizeof wrong[1], "%.37s%lld", id.data, number + (1LL << 32));
    snprintf(wrong[2], sizeof wrong[2], "%.36s/%lld", id.data, number);
    snprintf(wrong[3], sizeof wrong[3], "%.37s%lldx", id.data, number);
    for (size_t i = 0; i < 4; i++) {
        const struct msg_tasks one = {.namespace_name = space, .id = bytes_string(wrong[i])};
        assert_int_equal(act(ROOT, one.id, TASK_COMPLETE), PAWL_E_NOT_FOUND);
        assert_int_equal(tasks_error(ROOT, one), PAWL_E_NOT_FOUND);
    }
    assert_int_equal(tasks_error(ADA, (struct msg_tasks){.namespace_name = other, .id = id}),
                     PAWL_E_NOT_FOUND);
    assert_int_equal(tasks_error(ADA, (struct msg_tasks){.id = id}), PAWL_E_NOT_FOUND);
    assert_int_equal(act_with(ROOT, (struct msg_task_act){.id = id, .act = TASK_CLAIM}),
                     PAWL_E_NOT_FOUND);
    assert_int_equal(act(caller("ada", "other/work,read", NULL), id, TASK_CLAIM), PAWL_E_FORBIDDEN);
    assert_int_equal(act(ADA, id, 0), PAWL_E_INVALID);
    assert_int_equal(act(ADA, id, TASK_COMPLETE + 1), PAWL_E_INVALID);
}

static void test_a_decision_is_bounded_by_64_kib_and_by_the_quota(void **state)
{
    (void)state;
    struct msg_task_act task = {.namespace_name = space,
                                .id = task_open("w"),
                                .act = TASK_COMPLETE,
                                .data = value_of_size(65537)};
    assert_int_equal(act_with(ADA, task), PAWL_E_LIMIT);
    task.data = value_of_size(65536);
    assert_int_equal(act_with(ADA, task), PAWL_OK);
    task = (struct msg_task_act){.namespace_name = space,
                                 .id = task_open("w"),
                                 .act = TASK_COMPLETE,
                                 .data = value_of_size(1025)};
    payload_quota_set_1024();
    assert_int_equal(act_with(ADA, task), PAWL_E_QUOTA_PAYLOAD);
    task.data = value_of_size(1024);
    assert_int_equal(act_with(ADA, task), PAWL_OK);
}

static void test_the_form_also_binds_an_administrator_and_absent_data(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD(
        "ask", "1.0.0",
        "") "do: [ ask: { call: pawl.human, with: { title: t,"
            " users: [ ada ], show: '${ \"s\" * . }', form: { type: string, format: email } } } ]");
    for (int is_large = 0; is_large < 2; is_large++) {
        driver_start("ask", "w", is_large ? "9000" : "1");
        const struct msg_task_act task = {.namespace_name = space,
                                          .id = task_of("w"),
                                          .act = TASK_COMPLETE,
                                          .data = json_value("\"x\"")};
        assert_int_equal(act(ROOT, task.id, TASK_COMPLETE), PAWL_E_INVALID);
        assert_int_equal(act(ADA, task.id, TASK_CLAIM), PAWL_OK);
        assert_int_equal(act(ADA, task.id, TASK_COMPLETE), PAWL_E_INVALID);
        assert_int_equal(act_with(ADA, task), PAWL_OK);
    }
}

static void test_the_times_are_of_the_opening_the_first_timeout_and_the_decision(void **state)
{
    (void)state;
    const struct msg_target target = {.namespace_name = space, .workflow_id = BYTES_LITERAL("w")};
    driven.now_us = UINT64_C(1893456000000000);
    driver_deploy(DRIVER_HEAD("ask", "1.0.0", "") "do: [ all: { timeout: { after: PT1H }, do: ["
                                                  " rest: { wait: PT1M }, ask: " ASK
                                                  ", timeout: { after: PT2H } } ] } ]");
    driver_start("ask", "w", "{}");
    driver_advance_ms(120000);
    assert_string_equal(
        tasks_ask(ADA, (struct msg_tasks){0}, ".tasks[0] | del(.id, .lineage) | [.[]]"),
        "[\"test\",\"t\",\"2030-01-01T00:01:00.000Z\",\"2030-01-01T01:00:00.000Z\"]");
    const struct bytes id = task_of("w");
    assert_int_equal(act(ADA, id, TASK_COMPLETE), PAWL_OK);
    assert_string_equal(driver_ask(REQUEST_RESULT, &schema_target, &target, "."),
                        "{\"value\":null,\"by\":\"ada\",\"at\":\"2030-01-01T00:02:00.000Z\"}");
    driver_advance_ms(60000);
    assert_int_equal(act(BOB, id, TASK_COMPLETE), PAWL_E_CONFLICT);
    assert_non_null(strstr(driven.decision.diag.text, "by \"ada\" at 2030-01-01T00:02:00"));
}

#define BRANCH(title, with, after)                                                                 \
    title ": { call: pawl.human, with: { title: " title ", " with " }, timeout: { after: " after   \
          " } }, "

static void test_pages_are_sorted_by_due_time_and_count_only_own_tasks(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("ask", "1.0.0", "") "do: [ all: { fork: { branches: [ " BRANCH(
        "c", "users: [ bob ]", "PT4H") BRANCH("a", "groups: [ finance ]", "PT1H")
                      BRANCH("excluded", "groups: [ finance ], except: [ bob ]", "PT2H")
                          BRANCH("foreign", "users: [ ada ]", "PT5H")
                              BRANCH("b", "users: [ bob ], groups: [ finance ]", "PT3H") "] } } ]");
    driver_start("ask", "w", "{}");
    for (size_t is_filtered = 0; is_filtered < 2; is_filtered++) {
        static const char *const pages[] = {"[\"a\",false]", "[\"b\",false]", "[\"c\",true]"};
        struct msg_tasks page = {.workflow_id = bytes_of("w", is_filtered), .limit = 1};
        for (size_t i = 0; i < 3; i++) {
            assert_string_equal(tasks_ask(BOB, page, "[.tasks[].title, .next == null]"), pages[i]);
            page.after = unquoted(tasks_ask(BOB, page, ".next"));
        }
    }
    char cursor[57];
    snprintf(cursor, sizeof cursor, "%055dg", 0);
    for (size_t size = 54; size <= 56; size++)
        assert_int_equal(tasks_error(BOB, (struct msg_tasks){.after = bytes_of(cursor, size)}),
                         PAWL_E_INVALID);
}

static void test_a_page_has_50_tasks_by_default_and_reads_at_most_1000(void **state)
{
    (void)state;
    static const char program[] = "[(.tasks | length), .next != null]";
    driven.misses_rows = driven.is_checked_inside = false;
    (void)task_open("w");
    for (int i = 0; i < 1000; i++)
        driver_start("ask", "", "{}");
    assert_string_equal(tasks_ask(ADA, (struct msg_tasks){0}, program), "[50,true]");
    assert_string_equal(tasks_ask(ADA, (struct msg_tasks){.limit = 1001}, program), "[1000,true]");
    assert_string_equal(tasks_ask(caller("eve", "work", NULL), (struct msg_tasks){0}, program),
                        "[0,true]");
}

static void test_a_list_merges_at_most_1000_combinations_of_namespace_and_group(void **state)
{
    (void)state;
    static const char letters[] = "abcdefghijklmnopqrstuvwxyzABCDEF";
    struct bytes groups[32];
    struct credential_row *user = caller("ada", "*/work", NULL);
    for (size_t i = 0; i < 32; i++)
        groups[i] = bytes_of(letters + i, 1);
    user->groups = (struct list){groups, 32};
    for (int i = 0; i <= 32; i++) {
        char name[16], source[300];
        snprintf(name, sizeof name, "n%d", i);
        snprintf(
            source, sizeof source,
            "document: { dsl: '1.0.3', namespace: %s, name: ask, version: '1.0.0' }\n"
            "do: [ ask: { call: pawl.human, with: { title: t, groups: '${ \"%.*s\" / \"\" }' } } ]",
            name,
            i < 31    ? 32
            : i == 31 ? 8
                      : 1,
            letters);
        driver_deploy(source);
        const struct msg_start start = {.namespace_name = bytes_string(name),
                                        .definition = BYTES_LITERAL("ask")};
        assert_int_equal(driver_decide((struct command){.kind = CMD_START, .start = start}),
                         PAWL_OK);
        if (i >= 31)
            assert_int_equal(tasks_error(user, (struct msg_tasks){.limit = 1}),
                             i == 31 ? PAWL_OK : PAWL_E_LIMIT);
    }
}

static void test_the_groups_of_a_candidate_are_bounded_and_named(void **state)
{
    (void)state;
    static const uint8_t key[KEY_BYTES] = {1};
    struct bytes groups[GROUPS_MAX + 1];
    struct command create = {.kind = CMD_CREDENTIAL,
                             .credential = {.name = BYTES_LITERAL("ada"),
                                            .key = bytes_of(key, sizeof key),
                                            .kind = CREDENTIAL_PERSON,
                                            .rights = ADA->rights}};
    for (size_t i = 0; i <= GROUPS_MAX; i++)
        groups[i] = bytes_of("g", i < GROUPS_MAX);
    create.credential.groups = (struct list){groups, GROUPS_MAX + 1};
    assert_int_equal(driver_decide(create), PAWL_E_LIMIT);
    create.credential.groups = (struct list){groups + 1, GROUPS_MAX};
    assert_int_equal(driver_decide(create), PAWL_E_INVALID);
    create.credential.groups = (struct list){groups, GROUPS_MAX};
    assert_int_equal(driver_decide(create), PAWL_OK);
}

static void test_a_name_from_a_missing_value_opens_no_task(void **state)
{
    (void)state;
    static const char *const lists[] = {
        "except: [ bob, 'sso:${ .x }' ]",
        "except: [ 'u-${ .x }-eu' ]",
        "except: [ 'u-${ .x | values }' ]",
        "except: [ 'u${ \"-\" + .x }' ]",
        "except: [ '${ .x + \"-eu\" }' ]",
        "except: [ '${ \"u-\\(.x)\" }' ]",
        "except: [ '${ @uri \"u-\\($workflow.input.x)\" }' ]",
        "except: [ 'u-${ .x | tostring | ascii_upcase }' ]",
        "except: [ 'u-${ .x | @text }' ]",
        "except: [ 'u-${ .x | tojson }' ]",
        "except: [ '${ [\"u\", .x] | join(\"-\") }' ]",
        "except: [ '${ add(\"u\", .x) }' ]",
        "except: [ '${ .x += \"u\" | .x }' ]",
        "except: [ '${ def name(f): \"u\" + f; name(.x) }' ]",
        "except: [ 'sso:${ .x // \"\" }@corp' ]",
        "except: [ '${ .earlier }' ]",
        "except: [ '${ .earlier }@corp' ]",
        "except: [ '${ \"CORP\\\\\" + .earlier[4:] }' ]",
        "except: [ '${ .x as $x | \"u-ID\" | sub(\"ID\"; $x) }' ]",
        "except: [ '${ .x as $x | \"u-ID\" | gsub(\"id\"; $x; \"i\") }' ]",
        "except: [ '${ ([range(200000)] | length | tostring) + .x }' ]",
        "except: '${ [.x] | map(\"u\" + .) }'",
        "except: '${ [(\"u\" + .x)?] }'",
        "except: '${ [.earlier] }'",
        "except: '${ [select(\"\\(.y)\" != \"\") | \"u\" + .x | gsub(\"u\"; \"v\"; null)] }'",
        "except: '${ [\"bob\"] + (if .x then [] else .y end) }'",
        "except: '${ [[\"bob\"], if .x then [] else .y end] | add }'",
        "users: '${ [\"u\" + .x] + .y }'",
        "users: [ 'u-${ .x }' ]",
        "groups: [ 'team-${ .x }' ]",
    };
    for (size_t i = 0; i < sizeof lists / sizeof lists[0]; i++) {
        char source[512];
        snprintf(source, sizeof source,
                 STANDARD_HEAD(
                     "ask",
                     "1.0.%zu") "do: [ ask: { input: { from: '.earlier = \"sso:\\(.x)\"' }, call: "
                                "pawl.human, with: { title: '${ .y }!', %s: [ 'null' ], %s } } ]",
                 i, lists[i][0] == 'u' ? "groups" : "users", lists[i]);
        driver_deploy(source);
        driver_start("ask", "w", "{}");
        const char *error = driver_history("w", ".events[-1].value");
        if (strstr(error, "validation") == NULL || strstr(error, "a missing value") == NULL)
            fail_msg("%s gave %s", lists[i], error);
        driver_start("ask", "w", i == 0 ? "{\"x\": \"null\"}" : "{\"x\": \"anna.null\"}");
        assert_int_equal(act(ROOT, task_of("w"), TASK_COMPLETE), PAWL_OK);
    }
    driver_start("ask", "w", "{\"x\": {\"id\": 1}}");
    assert_non_null(strstr(driver_history("w", ".events[-1].value"), "a list or an object"));
}

#define EXCEPT(name)                                                                               \
    "ask: { call: pawl.human, with: { title: t, groups: [ finance ], except: [ '" name "' ] } }"

/* The subject repeats one letter. */
static struct credential_row *person(const char *name, char subject)
{
    struct credential_row *row = caller(name, "work,start", "finance");
    row->subject = bytes_of(
        memset(arena_alloc(&driven.lasting, SUBJECT_BYTES), subject, SUBJECT_BYTES), SUBJECT_BYTES);
    return row;
}

/* Another person completes the only open task. */
static void assert_excluded(const struct credential_row *by)
{
    driver_advance_ms(1);
    const struct bytes id = task_of("");
    assert_string_equal(tasks_ask(by, (struct msg_tasks){0}, ".tasks"), "[]");
    assert_int_equal(act(by, id, TASK_COMPLETE), PAWL_E_FORBIDDEN);
    assert_int_equal(act(person("sso:other", 'o'), id, TASK_COMPLETE), PAWL_OK);
    driver_advance_ms(1);
}

static void start_as(const struct credential_row *by, const char *definition)
{
    const struct msg_start start = {.namespace_name = space,
                                    .definition = bytes_string(definition),
                                    .workflow_id = BYTES_LITERAL("w"),
                                    .on_conflict = ON_CONFLICT_QUEUE};
    assert_int_equal(
        decide_as(by, (struct command){.kind = CMD_START, .verb = VERB_START, .start = start}),
        PAWL_OK);
}

static void test_except_ignores_letter_case(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("ask", "1.0.0", "") "do: [ " EXCEPT("sso:özlem.ΟΔΟΣ@corp") " ]");
    driver_start("ask", "w", "{}");
    assert_excluded(person("sso:Özlem.οδος@Corp", 'a'));
}

static void test_except_recognises_a_renamed_starter(void **state)
{
    (void)state;
    const struct credential_row *before = person("sso:old", 'a'), *after = person("sso:new", 'a');
    const struct msg_control fork = {
        .act = CONTROL_FORK, .task = BYTES_LITERAL("ask"), .new_id = BYTES_LITERAL("copy")};
    driver_deploy(DRIVER_HEAD("ask", "1.0.0", "") "do: [ " EXCEPT("${ $workflow.startedBy }") " ]");
    driver_deploy(DRIVER_HEAD("own", "1.0.0", "") "do: [ " EXCEPT("eve") " ]");
    driver_deploy(DRIVER_HEAD("parent", "1.0.0", "") "do: [ child: { run: { workflow: { namespace: "
                                                     "test, name: ask, version: '1.0.0' } } } ]");
    start_as(before, "ask");
    start_as(person("sso:null", 'q'), "ask");
    assert_excluded(after);
    assert_excluded(person("sso:renamed", 'q'));
    assert_int_equal(driver_control("w", fork), PAWL_OK);
    assert_excluded(person("sso:renamed", 'q'));
    start_as(before, "parent");
    assert_excluded(after);
    start_as(before, "own");
    assert_int_equal(act(after, task_of("w"), TASK_COMPLETE), PAWL_OK);
}

static void test_except_recognises_a_person_who_was_signed_in_when_the_task_opened(void **state)
{
    (void)state;
    /* Version 11 has issued a credential for one second to `sso:old`, with the subject a. */
    old_rows_load(&driven, "signed-in-person");
    driver_deploy(DRIVER_HEAD("ask", "1.0.0", "") "do: [ " EXCEPT("${ .by }") " ]");
    driver_start("ask", "w", "{\"by\": \"sso:old\"}");
    driver_advance_ms(2000);
    assert_excluded(person("sso:new", 'a'));
}

/* ---- indirect starts ---- */

#define APPROVAL         "do: [ " EXCEPT("${ $workflow.startedBy }") " ]\n"
#define HOURLY           "schedule: { every: PT1H }\n"
#define ON(consumption)  "schedule: { on: { " consumption " } }\n"
#define ASKING(settings) DRIVER_HEAD("ask", "1.0.0", "") settings APPROVAL

static constexpr uint64_t HOUR_MS = 3600 * 1000;

static struct credential_row *operator_named(const char *name)
{
    struct credential_row *row = person(name, name[0]);
    row->rights = caller(name, "admin", NULL)->rights;
    return row;
}

/* Each letter stands for an operator, who is also excluded under another name. */
static void assert_all_excluded(const char *letters)
{
    driver_advance_ms(1);
    for (const char *letter = letters; *letter != '\0'; letter++) {
        const char name[] = {*letter, '\0'};
        assert_int_equal(act(caller(name, "work", "finance"), task_of(""), TASK_COMPLETE),
                         PAWL_E_FORBIDDEN);
        assert_int_equal(act(person("renamed", *letter), task_of(""), TASK_COMPLETE),
                         PAWL_E_FORBIDDEN);
    }
    assert_int_equal(act(operator_named("x"), task_of(""), TASK_COMPLETE), PAWL_OK);
    driver_advance_ms(1);
}

static void schedule_as(const char *name, const char *schedule, struct msg_schedule asked)
{
    asked.namespace_name = space;
    asked.definition = bytes_string(schedule);
    const struct command command = {.kind = CMD_SCHEDULE, .verb = VERB_CONTROL, .schedule = asked};
    assert_int_equal(decide_as(operator_named(name), command), PAWL_OK);
}

static void publish_as(const char *name, const char *event, struct msg_publish publish)
{
    publish.namespace_name = space;
    publish.event = json_value(event);
    const struct command command = {.kind = CMD_PUBLISH, .verb = VERB_START, .publish = publish};
    assert_int_equal(decide_as(operator_named(name), command), PAWL_OK);
    driver_advance_ms(1);
}

static void fork_as(const char *name, const char *id, const char *task, const char *new_id)
{
    struct command fork = {.kind = CMD_CONTROL,
                           .verb = VERB_CONTROL,
                           .control = {.namespace_name = space,
                                       .workflow_id = bytes_string(id),
                                       .act = CONTROL_FORK,
                                       .task = bytes_string(task),
                                       .new_id = bytes_string(new_id)}};
    world_past(&driven, &fork);
    assert_int_equal(decide_as(operator_named(name), fork), PAWL_OK);
}

static void test_a_trigger_and_a_backfill_exclude_their_user(void **)
{
    driver_deploy(DRIVER_HEAD("ask", "1.0.0", "") HOURLY
                  "do: [ ask: { call: pawl.human, with: { title: t, groups: [ finance ], "
                  "except: '${ [$workflow.startedBy | values] }' } } ]");
    schedule_as("a", "ask", (struct msg_schedule){.act = SCHEDULE_TRIGGER});
    assert_all_excluded("a");

    schedule_as("b", "ask", (struct msg_schedule){.act = SCHEDULE_PAUSE});
    driver_advance_ms(HOUR_MS);
    schedule_as("b", "ask", (struct msg_schedule){.act = SCHEDULE_RESUME});
    schedule_as("b", "ask",
                (struct msg_schedule){.act = SCHEDULE_BACKFILL,
                                      .from_us = driven.now_us - HOUR_MS * 1000,
                                      .until_us = driven.now_us});
    assert_all_excluded("b");

    driver_advance_ms(HOUR_MS); /* no user has caused this run */
    assert_int_equal(act(operator_named("b"), task_of(""), TASK_COMPLETE), PAWL_OK);
}

static void test_a_schedule_with_a_key_excludes_its_author(void **)
{
    const struct msg_schedule set = {
        .act = SCHEDULE_SET, .settings = json_value("{\"everyMs\": 3600000, \"input\": 1}")};
    driver_deploy(ASKING(""));
    schedule_as("a", "ask:mine", set);
    schedule_as("x", "ask:mine", set); /* which changes nothing */
    driver_advance_ms(HOUR_MS);
    assert_all_excluded("a");

    schedule_as("b", "ask:mine", (struct msg_schedule){.act = SCHEDULE_TRIGGER});
    assert_all_excluded("ab");

    schedule_as(
        "c", "ask:mine",
        (struct msg_schedule){.act = SCHEDULE_SET,
                              .settings = json_value("{\"everyMs\": 3600000, \"input\": 2}")});
    driver_advance_ms(HOUR_MS);
    assert_all_excluded("c");
}

static void test_events_exclude_their_publishers(void **)
{
    driver_deploy(ASKING(ON("all: [ with: { type: claim }, with: { type: receipt } ]")));
    driver_deploy(DRIVER_HEAD("claiming", "1.0.0",
                              "") "do: [ tell: { emit: { event: { with: { "
                                  "type: claim, source: 'https://example.com' } } } } ]");
    publish_as("a", "{\"type\": \"claim\"}", (struct msg_publish){});
    publish_as("b", "{\"type\": \"receipt\"}", (struct msg_publish){});
    assert_all_excluded("ab");

    start_as(operator_named("c"), "claiming");
    publish_as("b", "{\"type\": \"receipt\"}", (struct msg_publish){});
    assert_all_excluded("bc");
}

static void test_a_forwarded_signal_excludes_its_sender(void **)
{
    const struct msg_publish plain = {.is_for_run = true, .workflow_id = BYTES_LITERAL("w")};
    struct msg_publish starting = plain;
    starting.definition = BYTES_LITERAL("ask");
    driver_deploy(
        DRIVER_HEAD("ask", "1.0.0",
                    "") "do: [ hear: { listen: { to: { one: { with: { "
                        "type: claim } } } }, metadata: { pawl: { signalsOnly: true } } }, " EXCEPT(
                            "${ $workflow.startedBy }") " ]");

    publish_as("a", "{\"type\": \"claim\"}", starting);
    publish_as("b", "{\"type\": \"claim\"}", starting);
    publish_as("c", "{\"type\": \"claim\"}", starting);
    assert_all_excluded("a");
    assert_all_excluded("b");
    assert_string_equal(driver_history("w", ".events[0].by"), "\"c\"");

    for (int i = 0; i < ARRIVALS_MAX; i++) /* so that the next one waits in the backlog */
        publish_as("x", "{\"type\": \"claim\"}", plain);
    publish_as("d", "{\"type\": \"claim\"}", starting);
    assert_all_excluded("c");
    assert_all_excluded("d");
}

static void test_a_fork_also_excludes_the_users_who_have_forked(void **)
{
    driver_deploy(ASKING(""));
    driver_deploy(DRIVER_HEAD("own", "1.0.0", "") "do: [ " EXCEPT("eve") " ]");
    driver_deploy(DRIVER_HEAD("parent", "1.0.0", "") "do: [ child: { run: { workflow: { namespace: "
                                                     "test, name: ask, version: '1.0.0' } } } ]");
    for (const char *const *task = (const char *const[]){"ask", "child", NULL}; *task != NULL;
         task++) {
        start_as(operator_named("a"), **task == 'a' ? "ask" : "parent");
        assert_all_excluded("a");
        fork_as("b", "w", *task, "w");
        assert_all_excluded("ab");
        fork_as("c", "w", *task, "w");
        assert_all_excluded("abc");
        assert_string_equal(driver_history("w", ".events[0].by"), "\"a\"");
    }

    start_as(operator_named("a"), "own");
    assert_int_equal(act(operator_named("a"), task_of(""), TASK_COMPLETE), PAWL_OK);
    fork_as("b", "w", "ask", "w");
    assert_int_equal(act(operator_named("b"), task_of(""), TASK_COMPLETE), PAWL_OK);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_every_operation_admits_the_same_users),
        TEST(test_a_claim_holds_until_its_user_or_an_administrator_releases_it),
        TEST(test_a_claim_outlasts_a_pause_but_not_its_task),
        TEST(test_a_task_needs_its_exact_id_and_namespace),
        TEST(test_a_decision_is_bounded_by_64_kib_and_by_the_quota),
        TEST(test_the_form_also_binds_an_administrator_and_absent_data),
        TEST(test_the_times_are_of_the_opening_the_first_timeout_and_the_decision),
        TEST(test_pages_are_sorted_by_due_time_and_count_only_own_tasks),
        TEST(test_a_page_has_50_tasks_by_default_and_reads_at_most_1000),
        TEST(test_a_list_merges_at_most_1000_combinations_of_namespace_and_group),
        TEST(test_the_groups_of_a_candidate_are_bounded_and_named),
        TEST(test_a_name_from_a_missing_value_opens_no_task),
        TEST(test_except_ignores_letter_case),
        TEST(test_except_recognises_a_renamed_starter),
        TEST(test_except_recognises_a_person_who_was_signed_in_when_the_task_opened),
        TEST(test_a_trigger_and_a_backfill_exclude_their_user),
        TEST(test_a_schedule_with_a_key_excludes_its_author),
        TEST(test_events_exclude_their_publishers),
        TEST(test_a_forwarded_signal_excludes_its_sender),
        TEST(test_a_fork_also_excludes_the_users_who_have_forked),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
