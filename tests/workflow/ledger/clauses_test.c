/* Each clause of the ledger accepts a correct history, and rejects one that was falsified.
 *
 * The mutants of workflow_repair_test prove the clauses `reversed`, `missed`, `failed`, `unretried`
 * and `resent`. */
#include <stdio.h>

#include "proto/reasons/details.h"
#include "proto/text/json.h"
#undef WORK /* steps.h has its own */
#include "tests/workflow/ledger/effects.h"
#include "tests/workflow/ledger/entries.h"
#include "tests/workflow/recovery/steps.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/event.h"

#define STEP(name, arguments)                                                                      \
    TASK(name, "call: " EFFECT_APPLY ", with: { " arguments                                        \
               " }, metadata: { pawl: { " EFFECT_COMPENSATION " } }")
#define WITHDRAWABLE                                                                               \
    DRIVER_HEAD("w", "1.0.0", ", metadata: { pawl: { request: { withdraw: exit } } }")
#define REST TASK("rest", "wait: P1D")
#define OUTCOME(item, failed)                                                                      \
    STEP("sum", "count: 1, outcomes: [ { item: " #item ", failed: " #failed " } ]")

static struct books books;
static size_t followed_count;
static uint8_t hidden_kind; /* the ledger does not see events of this kind */
static void (*falsify)(struct journal_event *event);

/* Gives the ledger the records that are new. */
static void follow(void)
{
    const struct view view = world_view(&driven);
    size_t count = 0;
    for (size_t i = 0; i < driven.shelf.count; i++) {
        if (driven.shelf.row[i].table != TABLE_JOURNAL || ++count <= followed_count)
            continue;

        struct journal_record record;
        assert_int_equal(journal_record_read(driven.shelf.row[i].value, &driven.lasting, &record),
                         PAWL_OK);
        struct journal_event *events = record.events.elements;
        for (size_t at = 0; at < record.events.count; at++) {
            if (events[at].kind == hidden_kind)
                events[at] = (struct journal_event){.kind = EV_DECISION_CONTINUED};
            if (falsify != NULL)
                falsify(&events[at]);
        }
        (void)books_follow(&books, &view, &record);
    }
    followed_count = count;
}

static void worker_start(void)
{
    const struct bytes types[] = {world_type(&driven.lasting, "test", EFFECT_APPLY),
                                  world_type(&driven.lasting, "test", EFFECT_REVERT)};
    assert_int_equal(dispatch_session_put(driven.dispatch, world_id(1), types, 2, 9), PAWL_OK);
}

static void start(const char *source)
{
    worker_start();
    steps_start(source);
    follow();
}

static void finish(const char *part, struct msg_report report)
{
    report.run = step_find(part)->handout.run;
    report.fence = step_find(part)->handout.fence;
    books_report(&books, &report);
    assert_int_equal(step_report(part, report), PAWL_OK);
    follow();
}

static void succeed(const char *part)
{
    finish(part, (struct msg_report){.outcome = REPORT_COMPLETED, .output = value_empty_map});
}

static void reject(const char *part)
{
    finish(part, (struct msg_report){.outcome = REPORT_FAILED,
                                     .fault = {.status = 503, .effect = EFFECT_NONE}});
}

static void operate(uint8_t act)
{
    ACCEPTED(act);
    follow();
}

/* Shows the ledger a dispatch that the engine has not made. */
static void redispatch(struct msg_handout handout)
{
    const struct book_page page = {.books = &books, .run = books.runs};
    assert_non_null(book_key_check(&page, NULL, &handout, NULL));
}

static struct bytes value_of(const char *json)
{
    struct buffer value = {.limit = 0};
    assert_int_equal(json_read(bytes_string(json), NULL, &value, NULL), PAWL_OK);
    const struct bytes kept = arena_copy(&driven.lasting, buffer_bytes(&value));
    buffer_done(&value);
    return kept;
}

/* Returns the arguments of a compensation. */
static struct bytes naming(struct bytes effect, struct bytes run)
{
    char json[300];
    (void)snprintf(json, sizeof json, "{\"effect\": \"%.*s\", \"run\": \"%.*s\"}", TEXT_OF(effect),
                   RUN_TEXT_BYTES, (const char *)run.data);
    return value_of(json);
}

/* Completes `a`, and cancels the run. The compensation is then running. */
static void saga_cancel(void)
{
    start(PLAIN DO(STEP("a", "item: 1") REST));
    succeed("/a/");
    operate(CONTROL_CANCEL);
}

/* ---- the workers' books ---- */

static void a_completion_is_not_recorded(bool is_wrong)
{
    hidden_kind = is_wrong ? EV_STEP_COMPLETED : 0;
    start(PLAIN DO(STEP("a", "")));
    succeed("/a/");
}

static void a_compensation_has_no_outcome(bool is_wrong)
{
    start(PLAIN DO(STEP("a", "") COMPENSATE));
    succeed("/a/");
    hidden_kind = is_wrong ? EV_STEP_COMPLETED : 0;
    succeed("/undo");
}

static void stop_keep(struct journal_event *event)
{
    if (event->kind == EV_CHILD_STOPPED)
        event->detail = BYTES_LITERAL(DETAIL_COMPENSATION_KEPT);
}

/* The cancel takes the child's compensation back, because that of `x` comes first. */
static void a_kept_compensation_of_a_child_has_no_outcome(bool is_wrong)
{
#define TIMED TASK("timed", "do: [ " CHILD("child", "part") " ], timeout: { after: PT1S }")
    steps_deploy(STANDARD_HEAD("part", "1.0.0") DO(STEP("a", "") REST));
    start(
        PLAIN DO(FORK(GUARD(TIMED, "do: [ " COMPENSATE " ]") BLOCK("other", STEP("x", "") REST))));
    succeed("/a/");
    driver_advance_ms(1000);
    driver_advance_ms(600000);
    succeed("/x/");
    operate(CONTROL_CANCEL);

    falsify = is_wrong ? stop_keep : NULL;
    succeed("/a/0/undo");
    succeed("/x/0/undo");
    STATUS("cancelled");
}

static void a_step_is_named_without_a_cause(bool is_wrong)
{
    hidden_kind = is_wrong ? EV_STEP_ABANDONED : 0;
    start(SAFE DO(STEP("a", "")));
    operate(CONTROL_TERMINATE);
}

static void a_step_is_revoked_without_a_withdrawal(bool is_wrong)
{
    static struct right right = {.verb = VERB_REQUEST, .namespace_name = BYTES_INITIAL("test")};
    static const struct credential_row ada = {
        .name = BYTES_INITIAL("ada"), .kind = CREDENTIAL_PERSON, .rights = {&right, 1}};
    const struct msg_start submission = {.namespace_name = right.namespace_name,
                                         .definition = BYTES_LITERAL("w"),
                                         .workflow_id = BYTES_LITERAL("w")};
    worker_start();
    driver_deploy(WITHDRAWABLE DO(
        GUARD(STEP("a", ""), "errors: { with: { type: 'https://pawl.dev/exits/request' } }")));
    driven.by = &ada;
    assert_int_equal(driver_decide((struct command){
                         .kind = CMD_START, .verb = VERB_REQUEST, .start = submission}),
                     PAWL_OK);
    follow();

    char id[37];
    id128_format(step_find("/a/")->handout.run, id);
    const struct msg_task_act task = {
        .namespace_name = right.namespace_name, .id = bytes_string(id), .act = TASK_WITHDRAW};
    hidden_kind = is_wrong ? EV_CONTROLLED : 0;
    assert_int_equal(
        driver_decide((struct command){.kind = CMD_TASK, .verb = VERB_REQUEST, .task = task}),
        PAWL_OK);
}

static void effect_change(struct journal_event *event)
{
    if (event->kind == EV_STEP_FAILED)
        event->effect = EFFECT_UNKNOWN;
}

static void another_effect_is_recorded(bool is_wrong)
{
    falsify = is_wrong ? effect_change : NULL;
    start(PLAIN DO(STEP("a", "")));
    reject("/a/");
}

static void denial_insert(struct journal_event *event)
{
    char json[300];
    if (event->kind != EV_WAIT_STARTED)
        return;
    (void)snprintf(json, sizeof json, "{\"effect\": \"none\", \"steps\": [{\"key\": \"%.*s\"}]}",
                   TEXT_OF(step_find("/a/")->handout.idempotency_key));
    *event = (struct journal_event){
        .kind = EV_CONTROLLED, .type = BYTES_LITERAL("settle"), .value = value_of(json)};
}

static void a_denied_step_is_compensated(bool is_wrong)
{
    falsify = is_wrong ? denial_insert : NULL;
    saga_cancel();
}

#define INNER    TASK("inner", "call: " EFFECT_APPLY ", with: { work: /a }")
#define REUSABLE "use: { functions: { f: { do: [ " INNER " ] } } }\n"

/* The compensation has the key of the call, and the operator's arguments name no effect. */
static void a_reusable_task_with_an_operators_arguments_is_not_compensated(bool is_wrong)
{
    start(SAFE REUSABLE DO(TASK("a", "call: f, metadata: { pawl: { " EFFECT_COMPENSATION " } }")));
    finish("/inner/", (struct msg_report){.outcome = REPORT_FAILED,
                                          .fault = {.status = 500, .effect = EFFECT_DONE}});
    operate(CONTROL_CANCEL);
    ACCEPTED(CONTROL_SET, .input = value_of("{\"n\": 7}"));
    operate(CONTROL_RETRY);
    (is_wrong ? step_complete : succeed)("/undo");
    STATUS("cancelled");
}

/* ---- debts ---- */

static void a_cancel_omits_a_compensation(bool is_wrong)
{
    saga_cancel();
    hidden_kind = is_wrong ? EV_STEP_COMPLETED : 0;
    succeed("/undo");
}

static void a_cancel_omits_the_work_of_a_child(bool is_wrong)
{
    driver_deploy(DRIVER_HEAD("inner", "1.0.0", "") DO(STEP("a", "item: 1")));
    start(PLAIN DO(CHILD("child", "inner") REST));
    succeed("/a/");
    operate(CONTROL_CANCEL);
    if (!is_wrong)
        succeed("/undo");
    (void)books_are_settled(&books);
}

static void a_fork_omits_an_inherited_compensation(bool is_wrong)
{
    start(PLAIN DO(STEP("a", "item: 1") WORK("b")));
    succeed("/a/");
    operate(CONTROL_TERMINATE);
    ACCEPTED(CONTROL_FORK, .task = BYTES_LITERAL("b"), .new_id = BYTES_LITERAL("w"));
    follow();
    operate(CONTROL_CANCEL);
    hidden_kind = is_wrong ? EV_STEP_COMPLETED : 0;
    succeed("/undo");
}

static void a_compensation_with_an_operators_arguments_is_unfinished(bool is_wrong)
{
    start(PLAIN DO(TASK("a", "call: " EFFECT_APPLY ", with: { item: 1 }, metadata: { pawl: "
                             "{ compensate: { call: " EFFECT_REVERT
                             ", with: { n: '${ $output + 1 }' } } } }") REST));
    succeed("/a/");
    operate(CONTROL_CANCEL);
    ACCEPTED(CONTROL_SET, .input = value_of("{\"n\": 7}"));
    operate(CONTROL_RETRY);

    if (!is_wrong)
        succeed("/undo");
    (void)books_are_settled(&books);
}

/* ---- keys ---- */

static void a_completed_compensation_is_sent_again(bool is_wrong)
{
    saga_cancel();
    if (is_wrong)
        succeed("/undo");
    redispatch(step_find("/undo")->handout);
}

static void a_compensation_changes_its_arguments(bool is_wrong)
{
    saga_cancel();
    const struct bytes key = driven.handouts[0].handout.idempotency_key;
    struct msg_handout again = step_find("/undo")->handout;
    again.input =
        naming(key, is_wrong ? BYTES_LITERAL("00000000-0000-0000-0000-000000000000") : key);
    redispatch(again);
}

static void a_compensation_changes_its_key(bool is_wrong)
{
    saga_cancel();
    struct msg_handout again = step_find("/undo")->handout;
    again.idempotency_key.size -= is_wrong;
    redispatch(again);
}

static void two_compensations_share_a_key(bool is_wrong)
{
    start(PLAIN DO(STEP("a", "item: 1") STEP("b", "item: 1") COMPENSATE));
    succeed("/a/");
    succeed("/b/");

    const struct bytes key = driven.handouts[is_wrong ? 0 : 1].handout.idempotency_key;
    struct msg_handout again = step_find("/undo")->handout;
    again.input = naming(key, key);
    redispatch(again);
}

/* Completes `a`, and moves the run back to it. */
static void move_back(void)
{
    start(PLAIN DO(STEP("a", "item: 1") REST));
    succeed("/a/");
    ACCEPTED(CONTROL_MOVE, .task = BYTES_LITERAL("/do/0/a"), .input = value_empty_map);
    follow();
}

static void a_key_changes_without_a_move(bool is_wrong)
{
    hidden_kind = is_wrong ? EV_CONTROLLED : 0;
    move_back();
}

static void a_replaced_key_recurs(bool is_wrong)
{
    move_back();
    redispatch(driven.handouts[is_wrong ? 0 : 1].handout);
}

static void a_compensated_key_recurs(bool is_wrong)
{
    saga_cancel();
    redispatch(driven.handouts[is_wrong ? 0 : 1].handout);
}

static void a_key_recurs_without_a_retry(bool is_wrong)
{
    hidden_kind = is_wrong ? EV_TIMER_FIRED : 0;
    start(PLAIN DO(GUARD(STEP("a", "item: 1") STEP("b", ""), "retry: { delay: PT1S }")));
    succeed("/a/");
    reject("/b/");
    driver_advance_ms(1000);
}

/* ---- loops ---- */

#define CLAIM STEP(EFFECT_ITEM_TASK, "item: 0")

static void a_failed_item_is_kept(bool is_wrong)
{
    start(is_wrong ? PLAIN DO(CLAIM OUTCOME(0, true)) : PLAIN DO(CLAIM OUTCOME(0, false)));
    succeed(EFFECT_ITEM_TASK);
}

static void a_completed_item_is_compensated(bool is_wrong)
{
    start(is_wrong ? PLAIN DO(CLAIM COMPENSATE OUTCOME(0, false))
                   : PLAIN DO(CLAIM COMPENSATE OUTCOME(0, true)));
    succeed(EFFECT_ITEM_TASK);
    succeed("/undo");
}

static void a_result_is_out_of_order(bool is_wrong)
{
    start(is_wrong ? PLAIN DO(OUTCOME(1, false)) : PLAIN DO(OUTCOME(0, false)));
}

/* ---- migrations ---- */

static void identity_drop(struct journal_event *event)
{
    event->original_task = bytes_of(NULL, 0);
}

/* Gives the tasks of a run of `a` and `rest` other paths. */
static void migrate(void)
{
    driver_deploy(DRIVER_HEAD("w", "2.0.0", "")
                      DO(TASK("new", "set: { n: 1 }") STEP("a", "item: 1") REST));
    ACCEPTED(CONTROL_MIGRATE, .version = BYTES_LITERAL("2.0.0"));
    follow();
}

static void a_step_completes_under_another_identity(bool is_wrong)
{
    falsify = is_wrong ? identity_drop : NULL;
    start(PLAIN DO(STEP("a", "item: 1") REST));
    migrate();
    succeed("/a/");
}

static void a_compensation_has_another_identity(bool is_wrong)
{
    a_step_completes_under_another_identity(false);
    falsify = is_wrong ? identity_drop : NULL;
    operate(CONTROL_CANCEL);
    succeed("/undo");
}

static const char *incident_task;

static void incident_move(struct journal_event *event)
{
    if (event->kind == EV_INCIDENT_RAISED)
        event->task = bytes_string(incident_task);
}

/* Only a task around a step may name that step in its incident. */
static void an_incident_names_the_step_of_another_task(bool is_wrong)
{
    incident_task = is_wrong ? "/do/1/rest" : "/do/0/outer";
    falsify = incident_move;
    start(SAFE DO(BLOCK("outer", STEP("a", "")) REST));
    finish("/a/", (struct msg_report){.outcome = REPORT_FAILED,
                                      .fault = {.status = 400, .effect = EFFECT_NONE}});
}

/* Only a run of an older cluster is excused by the name of its task. */
static void a_skip_has_only_the_name_of_its_task(bool is_wrong)
{
    falsify = identity_drop;
    books.checks_only_tracked = true;

    start(PLAIN DO(STEP("a", "item: 1") REST));
    book_run_find(&books, world_run(&driven, "test", "w"))->has_identities = is_wrong;
    succeed("/a/");
    migrate();
    operate(CONTROL_CANCEL);
    operate(CONTROL_SKIP);
    STATUS("cancelled");
}

static void large_value_drop(struct journal_event *event)
{
    event->value_number = 0;
}

static void report_late(const struct world_handout *attempt, struct msg_report report)
{
    report.run = attempt->handout.run;
    report.step = attempt->handout.step;
    report.fence = attempt->handout.fence;
    const struct command command = {
        .kind = CMD_STEP_REPORT, .session = attempt->session, .report = report};
    assert_int_equal(driver_decide(command), PAWL_E_STALE);
    follow();
}

/* A success after the compensation needs an operator, even if another report came before it. */
static void a_large_late_success_is_overlooked(bool is_wrong)
{
    falsify = is_wrong ? large_value_drop : NULL;
    start(PLAIN DO(TASK("a", "call: " EFFECT_APPLY ", metadata: { pawl: { compensate: { call: "
                             "unserved }, compensateOn: [unknown] } }")));
    const struct world_handout attempt = *step_find("/a/");
    books_perform(&books, attempt.handout.run, &attempt.handout.fence);
    operate(CONTROL_CANCEL);
    operate(CONTROL_SKIP); /* the cancel waits for the step */
    report_late(&attempt, (struct msg_report){.outcome = REPORT_FAILED, .fault = {.status = 500}});

    const struct bytes type = world_type(&driven.lasting, "test", "unserved");
    assert_int_equal(dispatch_session_put(driven.dispatch, world_id(1), &type, 1, 9), PAWL_OK);
    assert_int_equal(driver_decide((struct command){.kind = CMD_DISPATCH, .type = type}), PAWL_OK);
    follow();
    succeed("/undo");

    char json[VALUE_REPEATED_BYTES_MAX + 3];
    (void)snprintf(json, sizeof json, "\"%0*d\"", VALUE_REPEATED_BYTES_MAX, 0);
    report_late(&attempt,
                (struct msg_report){.outcome = REPORT_COMPLETED, .output = value_of(json)});
}

/* ---- the test ---- */

struct violation {
    void (*play)(bool is_wrong);
    const char *message; /* its beginning */
};

static const char *verdict_of(const struct violation *violation, bool is_wrong)
{
    assert_int_equal(driver_setup(NULL), 0);
    books = (struct books){.engine = driven.engine, .tracked_prefix = ""};
    followed_count = hidden_kind = 0;
    falsify = NULL;

    violation->play(is_wrong);
    follow();
    const struct view view = world_view(&driven);
    (void)books_audit(&books, &view);

    books_done(&books);
    (void)driver_teardown(NULL);
    return books.violation;
}

static void only_the_wrong_history_is_rejected(void **state)
{
    const struct violation *violation = *state;
    assert_string_equal(verdict_of(violation, false), "");

    const char *verdict = verdict_of(violation, true);
    if (strncmp(verdict, violation->message, strlen(violation->message)) != 0)
        fail_msg("expected '%s', but the ledger says '%s'", violation->message, verdict);
}

static void a_count_must_match_its_list(void **state)
{
    (void)state;
    assert_true(book_is_count_right(value_of("{\"unknownOutcomes\": 1, \"unknownSteps\": [{}]}")));
    assert_false(book_is_count_right(value_of("{\"unknownOutcomes\": 2, \"unknownSteps\": [{}]}")));
}

#define REJECTS(play, message)                                                                     \
    {                                                                                              \
        .name = #play, .test_func = only_the_wrong_history_is_rejected,                            \
        .initial_state = &(struct violation)                                                       \
        {                                                                                          \
            play, message                                                                          \
        }                                                                                          \
    }

int main(void)
{
    const struct CMUnitTest tests[] = {
        REJECTS(a_completion_is_not_recorded, "hidden"),
        REJECTS(a_compensation_has_no_outcome, "interrupted"),
        REJECTS(a_kept_compensation_of_a_child_has_no_outcome, "interrupted"),
        REJECTS(a_step_is_named_without_a_cause, "needless"),
        REJECTS(a_step_is_revoked_without_a_withdrawal, "needless"),
        REJECTS(another_effect_is_recorded, "misrecorded"),
        REJECTS(a_denied_step_is_compensated, "phantom"),
        REJECTS(a_reusable_task_with_an_operators_arguments_is_not_compensated,
                "hidden: a step has failed"),
        REJECTS(a_cancel_omits_a_compensation, "owed"),
        REJECTS(a_cancel_omits_the_work_of_a_child, "owed"),
        REJECTS(a_fork_omits_an_inherited_compensation, "owed"),
        REJECTS(a_compensation_with_an_operators_arguments_is_unfinished, "owed"),
        REJECTS(a_completed_compensation_is_sent_again, "miscompensated: the effect is"),
        REJECTS(a_compensation_changes_its_arguments, "miscompensated: other arguments"),
        REJECTS(a_compensation_changes_its_key, "miscompensated: the compensation has two"),
        REJECTS(two_compensations_share_a_key, "miscompensated: another compensation"),
        REJECTS(a_key_changes_without_a_move, "rekeyed"),
        REJECTS(a_replaced_key_recurs, "reused: the key recurs after its task"),
        REJECTS(a_compensated_key_recurs, "reused: the key recurs after its compensation"),
        REJECTS(a_key_recurs_without_a_retry, "reused: completed work"),
        REJECTS(a_failed_item_is_kept, "miscollected: a failed item"),
        REJECTS(a_completed_item_is_compensated, "miscollected: a completed item"),
        REJECTS(a_result_is_out_of_order, "miscollected: the results"),
        REJECTS(a_step_completes_under_another_identity, "misnamed: the events"),
        REJECTS(a_compensation_has_another_identity, "misnamed: the identity"),
        REJECTS(an_incident_names_the_step_of_another_task, "misnamed: the events"),
        REJECTS(a_skip_has_only_the_name_of_its_task, "owed"),
        REJECTS(a_large_late_success_is_overlooked, "needless: work that is in order"),
        CASE(a_count_must_match_its_list),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
