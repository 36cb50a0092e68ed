/* Plays every short sequence of attempts, late reports and repairs on one step, and compares the
 * engine with a model of what can be known about the step's effect.
 *
 * The model has one rule: an attempt can only raise the effect, from none over unknown to done, and
 * only an operator lowers it. The list, the consent to a retry, what the next worker is told and
 * what a cancel does all follow from that effect. */
#include <stdio.h>

#include "tests/workflow/recovery/steps.h"

enum { MOVES_MAX = 5 };

/* clang-format off */
#define MOVES(X)                                                                                   \
    X(COMPLETE) X(DECLINE) X(BE_BUSY) X(TIME_OUT) X(FAIL_IN_DOUBT) X(FAIL_AFTER_EFFECT)            \
    X(LOSE_LEASE) X(HAND_OVER) X(RETURN_UNBEGUN)                                                   \
    X(RETRY) X(SETTLE_NONE) X(SETTLE_DONE) X(COMPLETE_LATE) X(DECLINE_LATE)                        \
    X(SETTLE_BEFORE_NEXT)
/* clang-format on */
#define AS_CONSTANT(name) name,
#define AS_TEXT(name)     #name,
enum move { MOVES(AS_CONSTANT) MOVE_COUNT };

enum belief { NOT_HAPPENED, MAY_HAVE_HAPPENED, HAPPENED };
enum stage { RUNNING, STOPPED, COMPLETED };

struct model {
    bool is_at_most_once;
    enum stage stage;
    enum belief belief;
    bool is_settled_as_done;
    bool has_failed_in_doubt;     /* a step that has only been interrupted is not listed yet */
    bool has_doubtful_repetition; /* an attempt after the first may have happened */
    size_t assignment_count, begun_count;
    size_t lost_number;    /* of the assignment that can still report late, from 1 */
    enum step_effect late; /* what a late report proves */
    bool has_late_report;  /* also if a settlement has removed it */
    enum move moves[MOVES_MAX];
    size_t move_count;
};

/* ---- the model ---- */

static bool is_repeatable(const struct model *model)
{
    return model->belief == NOT_HAPPENED ||
           (model->belief == MAY_HAVE_HAPPENED && !model->is_at_most_once);
}

static bool is_possible(const struct model *model, enum move move)
{
    if (move <= RETURN_UNBEGUN)
        return model->stage == RUNNING;
    if (move == SETTLE_BEFORE_NEXT)
        return model->stage == RUNNING && model->has_failed_in_doubt && !model->is_at_most_once &&
               model->moves[model->move_count - 1] != RETRY;
    if (model->stage != STOPPED || model->is_settled_as_done)
        return false;
    if (move == RETRY)
        return model->belief != HAPPENED;
    return model->belief == MAY_HAVE_HAPPENED && (move <= SETTLE_DONE || model->lost_number > 0);
}

static void attempt_end(struct model *model, enum belief belief, bool asks_for_another)
{
    model->has_doubtful_repetition |= model->begun_count > 0 && belief != NOT_HAPPENED;
    model->begun_count++;
    model->belief = belief > model->belief ? belief : model->belief;
    if (asks_for_another && is_repeatable(model))
        model->assignment_count++;
    else
        model->stage = STOPPED;

    /* A rejection of the first attempt says nothing about this one. */
    if (model->late == EFFECT_NONE && belief != NOT_HAPPENED)
        model->late = EFFECT_UNKNOWN;
}

static struct model after(struct model model, enum move move)
{
    model.moves[model.move_count++] = move;
    switch (move) {
    case COMPLETE:
        model.belief = HAPPENED;
        model.stage = COMPLETED;
        break;
    case DECLINE:
    case BE_BUSY:
        attempt_end(&model, NOT_HAPPENED, move == BE_BUSY);
        break;
    case LOSE_LEASE:
        model.lost_number = model.assignment_count;
        attempt_end(&model, MAY_HAVE_HAPPENED, true);
        break;
    case TIME_OUT:
    case HAND_OVER:
    case FAIL_IN_DOUBT:
        attempt_end(&model, MAY_HAVE_HAPPENED, move != FAIL_IN_DOUBT);
        break;
    case FAIL_AFTER_EFFECT:
        attempt_end(&model, HAPPENED, true);
        break;
    case RETURN_UNBEGUN:
    case RETRY:
        model.stage = RUNNING;
        model.assignment_count++;
        break;
    case SETTLE_BEFORE_NEXT:
    case SETTLE_NONE:
    case SETTLE_DONE:
        model.has_failed_in_doubt = false;
        model.is_settled_as_done = move == SETTLE_DONE;
        model.belief = move == SETTLE_DONE ? HAPPENED : NOT_HAPPENED;
        model.late = EFFECT_UNSTATED;
        model.lost_number = 0;
        break;
    case COMPLETE_LATE:
        model.late = EFFECT_DONE;
        model.lost_number = 0;
        break;
    case DECLINE_LATE:
        if (model.late == EFFECT_UNSTATED)
            model.late = model.is_at_most_once && !model.has_doubtful_repetition ? EFFECT_NONE
                                                                                 : EFFECT_UNKNOWN;
        model.lost_number = 0;
        break;
    case MOVE_COUNT:
        fail();
    }

    model.has_late_report |= move == COMPLETE_LATE || move == DECLINE_LATE;
    model.has_failed_in_doubt |= move <= FAIL_IN_DOUBT && model.belief == MAY_HAVE_HAPPENED;
    return model;
}

/* ---- the engine ---- */

static size_t difference_count;

static void expect(const struct model *model, bool holds, const char *what)
{
    static const char *const names[] = {MOVES(AS_TEXT)};
    if (holds || difference_count++ >= 20)
        return;

    print_error("%s differs from the model after", what);
    for (size_t i = 0; i < model->move_count; i++)
        print_error(" %s", names[model->moves[i]]);
    print_error("\n");
}

static enum pawl_error report_send(size_t number, enum move move)
{
    static const struct msg_report reports[MOVE_COUNT] = {
        [COMPLETE] = {.outcome = REPORT_COMPLETED},
        [DECLINE] = {.outcome = REPORT_FAILED, .fault = {.status = 400, .effect = EFFECT_NONE}},
        [BE_BUSY] = {.outcome = REPORT_FAILED, .fault = {.status = 503, .effect = EFFECT_NONE}},
        [TIME_OUT] = {.outcome = REPORT_FAILED, .fault = {.status = 504, .effect = EFFECT_UNKNOWN}},
        [FAIL_IN_DOUBT] = {.outcome = REPORT_FAILED,
                           .fault = {.status = 400, .effect = EFFECT_UNKNOWN}},
        [FAIL_AFTER_EFFECT] = {.outcome = REPORT_FAILED,
                               .fault = {.status = 500, .effect = EFFECT_DONE}},
        [HAND_OVER] = {.outcome = REPORT_HANDED_OVER},
        [RETURN_UNBEGUN] = {.outcome = REPORT_RETURNED}};
    const struct world_handout *out = &driven.handouts[number - 1];
    struct msg_report report = reports[move];
    report.run = out->handout.run;
    report.step = out->handout.step;
    report.fence = out->handout.fence;

    return driver_decide(
        (struct command){.kind = CMD_STEP_REPORT, .session = out->session, .report = report});
}

static void retry_play(const struct model *model)
{
    const bool is_accepted = CONTROL(CONTROL_RETRY) == PAWL_OK;
    expect(model, is_accepted == is_repeatable(model), "the need for consent");
    if (!is_accepted)
        ACCEPTED(CONTROL_RETRY, .repeats = true);
}

/* The run was paused before the last attempt ended, so the next one has not been dispatched. */
static void settle_and_resume(void)
{
    ACCEPTED(CONTROL_SETTLE, .effect = EFFECT_NONE);
    ACCEPTED(CONTROL_RESUME);
}

static void move_play(const struct model *model, enum move move)
{
    if (move == LOSE_LEASE)
        step_lose("/a/");
    else if (move <= RETURN_UNBEGUN)
        assert_int_equal(report_send(driven.handout_count, move), PAWL_OK);
    else if (move == RETRY)
        retry_play(model);
    else if (move == SETTLE_BEFORE_NEXT)
        settle_and_resume();
    else if (move <= SETTLE_DONE)
        ACCEPTED(CONTROL_SETTLE, .effect = move == SETTLE_DONE ? EFFECT_DONE : EFFECT_NONE);
    else
        assert_int_equal(report_send(model->lost_number, move == DECLINE_LATE ? DECLINE : COMPLETE),
                         PAWL_E_STALE);

    if (move == BE_BUSY || move == TIME_OUT || move == FAIL_AFTER_EFFECT)
        driver_advance_ms(120000); /* longer than any backoff */
}

static bool shows(const char *program, const char *json)
{
    return strcmp(driver_show("w", program), json) == 0;
}

static void assignment_check(const struct model *model)
{
    const struct msg_handout *last = &driven.handouts[driven.handout_count - 1].handout;
    expect(model, last->is_in_doubt == (model->belief != NOT_HAPPENED), "the worker's doubt");
    expect(model, bytes_equal(last->idempotency_key, driven.handouts[0].handout.idempotency_key),
           "the key");
}

static void list_check(const struct model *model)
{
    char expected[32] = "[]";
    if (model->belief == MAY_HAVE_HAPPENED)
        snprintf(expected, sizeof expected, "[\"%s\"]",
                 model->late == EFFECT_UNSTATED ? "unreported" : step_effect_name(model->late));
    else if (model->belief == HAPPENED && model->stage == STOPPED && !model->is_settled_as_done)
        snprintf(expected, sizeof expected, "[\"accepted\"]");

    expect(model,
           shows("[.unknownSteps[]? | .cause // .lateReport.effect // \"unreported\"]", expected),
           "the list");
}

static void cancel_check(const struct model *model)
{
    ACCEPTED(CONTROL_CANCEL);
    const bool is_compensating = driven.handout_count > model->assignment_count;
    expect(model, is_compensating == (model->belief == HAPPENED), "the compensation");
    if (is_compensating)
        step_complete("/a/");

    const bool is_closed = shows("[.status, .unknownOutcomes // 0]", "[\"cancelled\",0]");
    expect(model, is_closed == (model->belief != MAY_HAVE_HAPPENED), "the need for an operator");
}

#define CHARGE(more)                                                                               \
    SAFE DO(TASK("a", "call: work, metadata: { pawl: { compensate: { call: undo }" more " } }")    \
                TASK("rest", "wait: P1D"))

static struct model model_of(bool is_at_most_once)
{
    return (struct model){.is_at_most_once = is_at_most_once, .assignment_count = 1};
}

/* A run from before cluster version 16 only keeps a late report. */
static void run_make_older(void)
{
    const struct bytes key = key_run(&driven.lasting, world_run(&driven, "test", "w"));
    struct bytes header;
    struct run_row row;
    assert_true(world_get(&driven, TABLE_INSTANCE, key, &header));
    assert_int_equal(codec_decode(&schema_run_row, header, &driven.lasting, &row, NULL), PAWL_OK);

    row.takes_answers = false;
    world_put(&driven, TABLE_INSTANCE, key,
              codec_encode_in(&driven.lasting, &schema_run_row, &row));
}

static void sequence_check(const struct model *end)
{
    assert_int_equal(driver_setup(NULL), 0);
    driven.misses_rows = false;

    steps_start(end->is_at_most_once ? CHARGE(", atMostOnce: true") : CHARGE(""));
    if (end->has_late_report) /* the exploration judges a run that acts on it */
        run_make_older();

    struct model model = model_of(end->is_at_most_once);
    for (size_t i = 0; i < end->move_count; i++) {
        if (i + 1 < end->move_count && end->moves[i + 1] == SETTLE_BEFORE_NEXT)
            ACCEPTED(CONTROL_PAUSE);
        move_play(&model, end->moves[i]);
        model = after(model, end->moves[i]);
    }

    expect(end, driven.handout_count == end->assignment_count, "the number of assignments");
    if (end->stage == RUNNING) {
        assignment_check(end);
    } else {
        list_check(end);
        cancel_check(end);
    }
    assert_int_equal(driver_teardown(NULL), 0);
}

/* Checks the sequence and all its continuations, and returns their number. */
static size_t explore(struct model model)
{
    const size_t differences_before = difference_count;
    sequence_check(&model);
    if (model.move_count == MOVES_MAX || difference_count > differences_before)
        return 1;

    size_t count = 1;
    for (enum move move = 0; move < MOVE_COUNT; move++)
        if (is_possible(&model, move))
            count += explore(after(model, move));
    return count;
}

static void all_sequences_check(bool is_at_most_once)
{
    difference_count = 0;
    const size_t count = explore(model_of(is_at_most_once));
    print_message("%zu sequences\n", count);

    assert_int_equal(difference_count, 0);
    assert_true(count > 1000);
}

static void test_a_repeatable_step_follows_the_model(void **state)
{
    (void)state;
    all_sequences_check(false);
}

static void test_an_at_most_once_step_follows_the_model(void **state)
{
    (void)state;
    all_sequences_check(true);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_repeatable_step_follows_the_model),
        cmocka_unit_test(test_an_at_most_once_step_follows_the_model)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
