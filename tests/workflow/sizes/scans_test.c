/* Reads that scan many rows: events, incidents, assignments, and the runs of a batch. */
#include <stdlib.h>

#include "tests/workflow/sizes/sizes.h"
#include "tests/workflow/tasks/callers.h"
#include "workflow/evaluation.h"
#include "workflow/query/index/backfill.h"
#include "workflow/query/usage/attention.h"
#include "workflow/query/usage/stoppages.h"

#define SAFE_DO(tasks)                                                                             \
    DRIVER_HEAD("d", "1.0.0", ", metadata: { pawl: { defaults: safe } }") "do: [ " tasks " ]"
#define CALL "{ a: { call: work } }, "

static struct bytes answer_get(enum request_kind kind, const struct schema *schema,
                               const void *request)
{
    const struct view view = world_view(&driven);
    struct bytes answer;
    assert_int_equal(wf_query(driven.engine, &view, kind,
                              codec_encode_in(&driven.lasting, schema, request), &driven.lasting,
                              &answer, NULL, NULL),
                     PAWL_OK);
    return answer;
}

static void start(uint32_t number)
{
    driver_advance_ms(1);
    driver_start("d", text("w%u", number), "{}");
}

static void newest_fail(struct msg_fault fault)
{
    const struct msg_report failure = {.outcome = REPORT_FAILED, .fault = fault};
    assert_string_equal(report(driven.handouts[driven.handout_count - 1], failure), "");
}

/* ---- the files that events mention ---- */

static void event_put(const char *name, struct event_number number, const char *content)
{
    world_put(&driven, TABLE_EVENT, key_event(&driven.lasting, bytes_string(name), number),
              bytes_string(content));
}

static void pages_of_events_mention_every_file_once(void **state)
{
    struct msg_list list = {.namespace_name = space, .has_details = true};
    const char *expected = "", *found = "";
    int page_count = 0;
    (void)state;

    /* Entries have seven events, so pages end inside them. A string of 63 digits is no ID. */
    for (uint32_t i = 0; i < 100; i++) {
        const struct event_number number = {UINT32_MAX - 5ull + i / 7, i % 7};
        const char *first = text("9af%061u", i), *last = text("%0*u", 64 + (int)i % 2, i);
        event_put("test", number,
                  text("%sg%063u:%s/%s", first, i, letters(i == 50 ? 300000 : 20000), last));
        event_put("tes", number, first);
        event_put("test2", number, first);
        expected = text("%s%s %s ", expected, first, last);
    }

    do {
        const struct bytes answer = answer_get(REQUEST_QUOTAS, &schema_list, &list);
        found = text("%s%s", found, string_at(answer, "mentions"));
        list.after = bytes_string(string_at(answer, "next"));
    } while (++page_count < 100 && list.after.size > 0);

    assert_string_equal(found, expected);
    assert_in_range(page_count, 7, 10);
}

/* ---- incidents ---- */

static const char *incidents(struct bytes cause, const char *program)
{
    const struct msg_incidents asked = {.namespace_name = space, .cause = cause, .limit = 1000};
    return driver_ask(REQUEST_INCIDENTS, &schema_incidents, &asked, program);
}

static void incident_raise(uint32_t number, uint32_t status)
{
    start(number);
    newest_fail((struct msg_fault){.status = status,
                                   .detail = bytes_string(letters(600)),
                                   .is_final = true,
                                   .effect = EFFECT_NONE});
}

static void the_ten_most_frequent_errors_are_counted_over_all_pages(void **state)
{
    uint32_t count = 0;
    (void)state;
    checks_skip();
    driver_deploy(SAFE_DO(CALL));

    /* The status 400 + N occurs N times. */
    for (uint32_t round = 1; round <= 24; round++)
        for (uint32_t n = round; n <= 24; n++) {
            incident_raise(++count, 400 + n);
            if (count % 128 <= 1)
                assert_json(incidents(bytes_of(NULL, 0), "[.incidents[].count]"),
                            text("[%u]", count));
        }

    assert_json(incidents(bytes_of(NULL, 0),
                          ".incidents[0].errors | reverse | "
                          "map(.status, .count, .workflowId, (.detail | length))"),
                text("[%s]", series("4#,#,'w#',500,", 15, 24)));

    const struct bytes whole = string_content(incidents(bytes_of(NULL, 0), ".incidents[0].cause"));
    const struct bytes part =
        string_content(incidents(bytes_of(NULL, 0), ".incidents[0].errors[2].cause"));
    assert_json(incidents(whole, ".incidents | length"), "300");
    assert_json(incidents(part, ".incidents | length"), "22");
}

static void fail_with(uint32_t number, uint32_t status, enum step_effect effect, const char *detail)
{
    start(number);
    newest_fail((struct msg_fault){
        .status = status, .detail = bytes_string(detail), .is_final = true, .effect = effect});
}

static const char *runs_found(const char *query, const char *program)
{
    const struct msg_list list = {
        .namespace_name = space, .query = bytes_string(query), .has_details = true};
    return driver_ask(REQUEST_FIND, &schema_list, &list, program);
}

static void errors_differ_by_their_words_but_not_by_their_numbers(void **state)
{
    static const char *const details[] = {
        "account 17 is closed",
        "account B-4711 is closed",
        "account ada@example.com is closed",
        "account +1 (555) 0100 is closed.",
        "account 17 is closed",
        "{\"code\":\"closed\",\"id\":1}",
        "{\"code\":\"closed\",\"id\":22}",
        "{\"code\":\"closed\",\"id\":333}",
        "{\"code\":\"down\",\"id\":1}",
        "账户17已关闭",
        "账户4711已关闭",
        "服务17不可用",
    };
    (void)state;
    driver_deploy(SAFE_DO(CALL));
    for (uint32_t i = 0; i < sizeof details / sizeof details[0]; i++)
        fail_with(i + 1, 500, EFFECT_NONE, details[i]);
    fail_with(20, 503, EFFECT_NONE, details[0]);
    fail_with(21, 500, EFFECT_DONE, details[0]);

    assert_json(incidents(bytes_of(NULL, 0), ".incidents[0].errors | map(.count)"),
                "[5,3,2,1,1,1,1]");
    assert_json(incidents(bytes_of(NULL, 0), ".incidents[0].errors[0].messages | map(.count)"),
                "[2,1,1,1]");
    const char *group = incidents(bytes_of(NULL, 0), ".incidents[0].errors[0].cause");
    assert_json(incidents(string_content(group), ".incidents | length"), "5");
    assert_json(runs_found(text("@cause = %s", group), "[.instances[].errors[].cause] | unique"),
                text("[%s]", group));
    assert_json(runs_found(text("@cause = %s", group), ".instances | length"), "5");
}

static void the_id_of_an_error_in_a_stored_query_keeps_its_meaning(void **state)
{
    (void)state;
    driver_deploy(SAFE_DO(CALL));
    fail_with(1, 500, EFFECT_NONE, "the account is closed");
    fail_with(2, 500, EFFECT_NONE, "the provider is unavailable");
    fail_with(3, 503, EFFECT_NONE, "the provider is unavailable");

    const char *error = ".incidents[0].errors | map(select(.status == 500))[0]";
    const struct incident_row row = {
        .kind = BYTES_LITERAL("fault"),
        .pointer = BYTES_LITERAL("/do/0/a"),
        .error_type = string_content(incidents(bytes_of(NULL, 0), text("%s.type", error))),
        .error_title = string_content(incidents(bytes_of(NULL, 0), text("%s.title", error))),
        .error_status = 500};
    const uint64_t id = incident_error_cause(incident_cause(BYTES_LITERAL("d"), &row), &row);
    const char *digits = text("%016llx", (unsigned long long)id);
    assert_json(runs_found(text("@cause = \"%s\"", digits), ".instances | length"), "2");
    assert_json(incidents(bytes_string(digits), ".incidents | length"), "2");
}

static void failed_runs_are_grouped_alike(void **state)
{
    (void)state;
    driver_deploy(DRIVER_HEAD("d", "1.0.0",
                              ", metadata: { pawl: { defaults: standard } }") "do: [ " CALL " ]");
    fail_with(1, 500, EFFECT_NONE, "the provider is unavailable");
    fail_with(2, 500, EFFECT_NONE, "account 1 is closed");
    fail_with(3, 500, EFFECT_NONE, "account 2 is closed");

    const char *group = runs_found("status = faulted", ".instances[0].errors[0].cause");
    assert_json(runs_found(text("@cause = %s", group), "[.instances[].workflowId]"), "['w3','w2']");
    assert_json(runs_found("@cause = \"ffff*\"", ".instances"), "[]");
}

static void known_errors_are_still_counted_after_1000_distinct_ones(void **state)
{
    (void)state;
    checks_skip();
    driver_deploy(SAFE_DO(CALL));
    for (uint32_t i = 1; i <= 1005; i++)
        incident_raise(i, i <= 1002 ? i : 1000);

    assert_json(
        incidents(bytes_of(NULL, 0), ".incidents[0] | [.count, (.errors[0] | .status, .count)]"),
        "[1005,1000,4]");
}

static struct stoppage_list incident_groups(void)
{
    const struct view view = world_view(&driven);
    struct stoppages found;
    assert_int_equal(wf_stoppages_find(&view, &driven.lasting, &found), PAWL_OK);
    assert_int_equal(found.of[STOPPAGE_RUN].count, 0);
    return found.of[STOPPAGE_INCIDENT];
}

static void definitions_after_the_first_1000_share_one_group_of_incidents(void **state)
{
    (void)state;
    checks_skip();
    for (uint32_t i = 0; i < STOPPAGE_GROUPS_MAX + 3; i++) {
        driver_deploy(text(DRIVER_HEAD("d%u", "1.0.0",
                                       ", metadata: { pawl: { defaults: safe } }") "do: [" CALL "]",
                           i));
        driver_advance_ms(1);
        driver_start(text("d%u", i), text("w%u", i), "{}");
        newest_fail((struct msg_fault){.status = 400, .is_final = true, .effect = EFFECT_NONE});
    }

    const struct stoppage_list list = incident_groups();
    assert_int_equal(list.count, STOPPAGE_GROUPS_MAX);
    assert_int_equal(list.groups[0].count, 1);
    assert_int_equal(list.other.count, 3);
    assert_in_range(list.other.newest_us, 1, driven.now_us);
}

static void the_incidents_of_one_cause_are_counted_up_to_about_10000(void **state)
{
    (void)state;
    checks_skip();
    driver_deploy(SAFE_DO(CALL));
    for (uint32_t i = 1; i <= 10100; i++) {
        start(i);
        newest_fail((struct msg_fault){.status = 400, .is_final = true, .effect = EFFECT_NONE});
        if (i == 200)
            assert_int_equal(incident_groups().groups[0].newest_us, driven.now_us);
    }

    const struct stoppage_list list = incident_groups();
    assert_int_equal(list.count + list.other.count, 1);
    assert_in_range(list.groups[0].count, 10000, 10064);
}

/* ---- runs that need an operator ---- */

static struct attention attention(void)
{
    const struct view view = world_view(&driven);
    struct attention found;
    assert_int_equal(wf_attention_find(&view, &driven.lasting, &found), PAWL_OK);
    return found;
}

static void concerns_are_counted_in_the_first_1000_namespaces_that_have_any(void **state)
{
    (void)state;
    checks_skip();
    for (uint32_t i = 0; i < 1010; i++) {
        const struct bytes name = bytes_string(text("n%04u", i));
        struct id128 run = world_id(0);
        for (uint32_t k = 0; k < (i == 7 ? 3000 : 1 + i % 2); k++) {
            run = world_id(k);
            world_put(&driven, TABLE_SEARCH,
                      key_concern(&driven.lasting, name, i % CONCERN_COUNT, &run), value_null);
        }

        const struct bytes healthy = bytes_string(text("n%04u-healthy", i));
        world_put(&driven, TABLE_SEARCH,
                  key_run_phase(&driven.lasting, healthy, RUN_PHASE_OPEN, &run), value_null);
    }

    const struct attention found = attention();
    assert_int_equal(found.namespace_count, 1000);
    for (uint32_t i = 0; i < 1000; i++) {
        uint32_t expected[CONCERN_COUNT] = {0};
        expected[i % CONCERN_COUNT] = i == 7 ? 3000 : 1 + i % 2;
        assert_true(
            bytes_equal(found.namespaces[i].namespace_name, bytes_string(text("n%04u", i))));
        assert_memory_equal(found.namespaces[i].runs, expected, sizeof expected);
    }
}

/* Kind K is the type t(K % 3) of the namespace n(K / 3). Each worker serves one namespace. */
static void the_oldest_step_of_each_type_is_found_among_all_workers(void **state)
{
    uint64_t oldest_us[6] = {0};
    struct bytes types[6];
    (void)state;
    checks_skip();
    for (uint32_t kind = 0; kind < 6; kind++) {
        types[kind] = world_type(&driven.lasting, text("n%u", kind / 3), text("t%u", kind % 3));
        driver_deploy(text("document: { dsl: '1.0.3', namespace: n%u, name: t%u, version: '1.0.0' }"
                           "\ndo: [ { a: { call: t%u } } ]",
                           kind / 3, kind % 3, kind % 3));
    }

    for (uint32_t i = 0; i < 300; i++) {
        /* The workers with the oldest steps are neither the first nor the last in the table. */
        for (uint64_t k = 0; k < 2 && i % 100 == 0; k++) {
            const struct id128 worker = world_id(253 + (i / 50 + 2) % 6 + k);
            assert_int_equal(dispatch_session_put(driven.dispatch, worker, &types[3 * k], 3, 100),
                             PAWL_OK);
        }

        const uint32_t kind = draw_below(6);
        const struct msg_start message = {.namespace_name = bytes_string(text("n%u", kind / 3)),
                                          .definition = bytes_string(text("t%u", kind % 3))};
        driver_advance_ms(1000);
        assert_int_equal(driver_decide((struct command){.kind = CMD_START, .start = message}),
                         PAWL_OK);
        oldest_us[kind] = oldest_us[kind] != 0 ? oldest_us[kind] : driven.now_us;
    }

    const struct attention found = attention();
    assert_int_equal(found.type_count, 6);
    for (const struct running_type *each = found.types; each < found.types + 6; each++) {
        const int kind = (each->namespace_name.data[1] - '0') * 3 + each->type.data[1] - '0';
        assert_int_equal(each->assigned_us, oldest_us[kind]);
    }
}

static bool is_found(const char *query)
{
    const struct msg_list list = {
        .namespace_name = space, .query = bytes_string(query), .asked_us = driven.now_us};
    return strcmp(driver_ask(REQUEST_FIND, &schema_list, &list, ".instances"), "[]") != 0;
}

static void any_branch_of_an_old_run_can_be_hung_or_postponed(void **state)
{
#define AFTER(days) "{ b" #days ": { do: [ { rest: { wait: P" #days "D } }, " CALL " ] } }, "
    const uint64_t day_ms = 86400000;
    (void)state;
    driver_deploy(SAFE_DO("{ all: { fork: { branches: [ " AFTER(900) AFTER(403) AFTER(400)
                              AFTER(402) AFTER(901) " ] } } }"));
    start(1);
    driver_advance_ms(403 * day_ms);

    assert_true(is_found("@assignedAt < 71h ago"));
    assert_false(is_found("@assignedAt < 73h ago"));
    assert_int_equal(attention().types[0].assigned_us, driven.now_us - 3 * day_ms * 1000);

    newest_fail((struct msg_fault){.status = 429, .retry_after_ms = day_ms});
    assert_true(is_found("@postponed = true"));
}

/* ---- the run index ---- */

static void pieces_of_large_headers_are_bounded_and_omit_no_run(void **state)
{
    const struct view view = world_view(&driven);
    struct command command = {.kind = CMD_INDEX};
    size_t run_count = 0;
    (void)state;
    checks_skip();

    for (uint32_t i = 0; i < 110; i++) {
        const struct run_row row = {.status = RUN_COMPLETED,
                                    .namespace_name = space,
                                    .definition = BYTES_LITERAL("d"),
                                    .started_by = bytes_string(letters(40000))};
        world_put(&driven, TABLE_INSTANCE,
                  key_run(&driven.lasting, run_id_bound(driven.now_us - 1000000ull * (i + 1), 1)),
                  codec_encode_in(&driven.lasting, &schema_run_row, &row));
    }

    bool has_piece = true;
    for (int i = 0; i < 10; i++) {
        assert_int_equal(
            wf_index_piece_find(&view, &driven.lasting, &command.index_piece, &has_piece), PAWL_OK);
        assert_in_range(command.index_piece.runs.size / 16, 0, 27);
        run_count += command.index_piece.runs.size / 16;
        if (has_piece)
            assert_int_equal(driver_decide(command), PAWL_OK);
    }
    assert_false(has_piece);
    assert_int_equal(run_count, 110);
}

/* ---- the dry run of a batch ---- */

static enum pawl_error evaluate(const struct msg_batch *batch, struct bytes *answer_out)
{
    const struct view view = world_view(&driven);
    const struct command_context context = {
        .now_us = driven.now_us, .level = driven.level, .arena = &driven.lasting};
    struct reason reason;
    struct pawl_diag diag;
    return wf_batch_evaluate(driven.engine, &view,
                             codec_encode_in(&driven.lasting, &schema_batch, batch), &context,
                             answer_out, &reason, &diag);
}

/* Run N is of kind N % 3. An hour passes after each page, which must not change the selection. */
static void assert_evaluated(struct msg_batch batch, int64_t count_of_each_kind)
{
    int64_t counts[3] = {0};
    int page_count = 0;

    do {
        struct bytes answer;
        assert_int_equal(evaluate(&batch, &answer), PAWL_OK);
        struct node_elements results = node_elements_of(value_member(answer, "results"));
        assert_in_range(results.left, 0, 3);
        for (struct bytes each; node_element_next(&results, &each);)
            counts[strtol(string_at(each, "example") + 1, NULL, 10) % 3] +=
                integer_at(each, "count");

        batch.after = bytes_string(string_at(answer, "next"));
        driven.now_us += 3600000000;
    } while (++page_count < 100 && batch.after.size > 0);

    assert_in_range(page_count, 3, 99);
    for (size_t kind = 0; kind < 3; kind++)
        assert_int_equal(counts[kind], count_of_each_kind);
}

static void a_dry_run_counts_each_run_once_over_all_pages(void **state)
{
    struct msg_batch batch = {
        .namespace_name = space, .act = BATCH_BEGIN, .control.act = CONTROL_PAUSE};
    struct bytes answer;
    (void)state;
    checks_skip();
    driver_deploy(SAFE_DO("{ rest: { wait: P1D } }"));
    for (uint32_t i = 1; i <= 600; i++) {
        start(i);
        if (i % 3 > 0)
            control(text("w%u", i), i % 3 == 1 ? CONTROL_TERMINATE : CONTROL_CANCEL);
    }

    batch.query = BYTES_LITERAL("@startedAt > 1m ago");
    assert_evaluated(batch, 200);

    batch.query = bytes_of(NULL, 0);
    batch.list = bytes_string(series("w#\n", 4, 600));
    assert_evaluated(batch, 199);

    /* A cursor points at the start of a line. */
    const size_t offsets[] = {3, 2, 4, batch.list.size};
    for (size_t i = 0; i < COUNT_OF(offsets); i++) {
        batch.after = bytes_string(text("1-%zu-00000000-0000-0000-0000-000000000001", offsets[i]));
        assert_int_equal(evaluate(&batch, &answer), i == 0 ? PAWL_OK : PAWL_E_INVALID);
    }
}

/* ---- the record of pawl serve ---- */

static enum pawl_error record_replace(uint32_t version, struct bytes value)
{
    return driver_decide((struct command){.kind = CMD_SERVE_RECORD,
                                          .serve_record = {.version = version, .value = value}});
}

static void the_serve_record_is_replaced_only_at_its_current_version(void **state)
{
    (void)state;
    for (uint32_t version = 0; version < 300; version++) {
        const struct bytes value = json(text("%u", version));
        assert_int_equal(record_replace(version + 1, value), PAWL_E_CONFLICT);
        assert_int_equal(record_replace(version, value), PAWL_OK);
        assert_int_equal(record_replace(version, value), PAWL_OK);
        assert_int_equal(record_replace(version, value_empty_map), PAWL_E_CONFLICT);
        assert_int_equal(record_replace(0, value_empty_map), PAWL_E_CONFLICT);

        assert_int_equal(record_replace(0, bytes_of(NULL, 0)), PAWL_OK);
        assert_int_equal(integer_at(driven.decision.answer, "version"), version + 1);
        assert_int_equal(integer_at(driven.decision.answer, "value"), version);
    }
}

/* Returns whether the record exists afterwards. */
static bool login_exchange(const char *owner, const char *type, uint32_t number, struct bytes value)
{
    const struct msg_serve_record record = {.value = value,
                                            .namespace_name = bytes_string(owner),
                                            .type = bytes_string(type),
                                            .name = bytes_of(&number, sizeof number)};
    const struct command command = {
        .kind = CMD_SERVE_RECORD, .verb = VERB_SERVE, .serve_record = record};

    assert_int_equal(driver_decide(command), PAWL_OK);
    return integer_at(driven.decision.answer, "version") != 0;
}

static void a_full_namespace_evicts_a_login_of_the_type_that_has_the_most(void **state)
{
    (void)state;
    assert_true(login_exchange("other", "api.books", 1, value_empty_map));
    assert_true(login_exchange("shop", "api.idle", 0, value_empty_map));
    for (uint32_t i = 1; i < LOGIN_RECORDS_MAX + 2; i++) {
        assert_true(login_exchange("shop", "api.books", i, value_empty_map));
        const struct bytes type =
            value_map_string(driven.decision.answer, BYTES_LITERAL("evictedType"));
        assert_int_equal(bytes_equal(type, BYTES_LITERAL("api.books")), i >= LOGIN_RECORDS_MAX);
    }

    for (uint32_t i = 1; i < LOGIN_RECORDS_MAX + 2; i++)
        assert_int_equal(login_exchange("shop", "api.books", i, bytes_of(NULL, 0)), i > 2);
    assert_true(login_exchange("shop", "api.idle", 0, bytes_of(NULL, 0)));
    assert_true(login_exchange("other", "api.books", 1, bytes_of(NULL, 0)));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(pages_of_events_mention_every_file_once),
        TEST(the_ten_most_frequent_errors_are_counted_over_all_pages),
        TEST(errors_differ_by_their_words_but_not_by_their_numbers),
        TEST(the_id_of_an_error_in_a_stored_query_keeps_its_meaning),
        TEST(failed_runs_are_grouped_alike),
        TEST(known_errors_are_still_counted_after_1000_distinct_ones),
        TEST(definitions_after_the_first_1000_share_one_group_of_incidents),
        TEST(the_incidents_of_one_cause_are_counted_up_to_about_10000),
        TEST(concerns_are_counted_in_the_first_1000_namespaces_that_have_any),
        TEST(the_oldest_step_of_each_type_is_found_among_all_workers),
        TEST(any_branch_of_an_old_run_can_be_hung_or_postponed),
        TEST(pieces_of_large_headers_are_bounded_and_omit_no_run),
        TEST(a_dry_run_counts_each_run_once_over_all_pages),
        TEST(the_serve_record_is_replaced_only_at_its_current_version),
        TEST(a_full_namespace_evicts_a_login_of_the_type_that_has_the_most),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
