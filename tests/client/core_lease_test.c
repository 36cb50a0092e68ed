/* The client core: under what lease steps begin, and what was withdrawn. */
#include "client/core/mutant.h"
#include "proto/base/limits.h"
#include "tests/client/core_rig.h"

/* The lease of steps that wait: from when was sent what the leader has answered. */
static void test_steps_begin_only_under_a_lease_that_is_renewed_on_request(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    const uint64_t attached_ms = rig.now_ms;
    assert_int_equal(client_lease_until(rig.core), 0); /* of nothing */
    rig.now_ms += 5000;                                /* the process stood still */
    rig_step(&rig, (struct client_input){.kind = CLIENT_IN_RENEW});
    expect(&rig, "1> heartbeat 1\n");
    assert_true(client_lease_until(rig.core) < rig.now_ms);
    rig_step(&rig, (struct client_input){.kind = CLIENT_IN_RENEW});
    expect(&rig, ""); /* its answer is on its way */
    const struct msg_heartbeat older = {.term = 5, .attachment = 1, .sent_ms = attached_ms + 10};
    hear(&rig, 1, FRAME_HEARTBEAT, &schema_heartbeat, &older);
    assert_int_equal(client_lease_until(rig.core), attached_ms + 1010);
    const struct msg_heartbeat echo = {.term = 5, .attachment = 1, .sent_ms = rig.now_ms};
    hear(&rig, 1, FRAME_HEARTBEAT, &schema_heartbeat, &echo);
    assert_int_equal(client_lease_until(rig.core), rig.now_ms + 1000);
    rig_step(&rig, (struct client_input){.kind = CLIENT_IN_CLOSED, .connection = 1});
    assert_int_equal(client_lease_until(rig.core), 0);
    buffer_reset(&rig.film);
    rig_close(&rig);
}

static void hear_late_handout(struct rig *rig, uint64_t index, uint64_t clock_ms)
{
    struct msg_handout handout = {.fence = {.term = 5, .index = index, .ordinal = 1},
                                  .run = {{3}},
                                  .step = 1,
                                  .type = BYTES_LITERAL("charge"),
                                  .deadline_ms = 100000};
    const struct msg_handouts handouts = {.term = 5,
                                          .attachment = 1,
                                          .handouts = {.elements = &handout, .count = 1},
                                          .clock_ms = clock_ms};
    hear(rig, 1, FRAME_HANDOUTS, &schema_handouts, &handouts);
}

static void test_handout_brings_the_lease_with_it_unless_it_is_old(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    const struct msg_heartbeat echo = {
        .term = 5, .attachment = 1, .sent_ms = rig.now_ms, .clock_ms = 90000};
    hear(&rig, 1, FRAME_HEARTBEAT, &schema_heartbeat, &echo);
    rig.now_ms += 4000;
    hear_late_handout(&rig, 10, 90100); /* it waited while the process stood still */
    assert_true(client_lease_until(rig.core) <= rig.now_ms);
    hear_late_handout(&rig, 11, 94000); /* how our clocks differ is known to a tenth of 4 s */
    assert_int_equal(client_lease_until(rig.core), rig.now_ms + 1000 - 400);
    expect(&rig, "handout 10.1\n1> heartbeat 1\nhandout 11.1\n");
    rig_close(&rig);
}

static void hear_handout_after_clock_step(struct rig *rig, uint64_t index, uint64_t monotonic_ms)
{
    struct msg_handout handout = {.fence = {.term = 5, .index = index, .ordinal = 1},
                                  .run = {{3}},
                                  .step = 1,
                                  .type = BYTES_LITERAL("charge")};
    const struct msg_handouts handouts = {.term = 5,
                                          .attachment = 1,
                                          .handouts = {.elements = &handout, .count = 1},
                                          .clock_ms = 93100,
                                          .monotonic_ms = monotonic_ms};
    hear(rig, 1, FRAME_HANDOUTS, &schema_handouts, &handouts);
}

/* The handout is 2.9 s old by the leader's monotonic clock and new by the cluster clock. */
static void hear_stale_handout_after_clock_step(struct rig *rig)
{
    const struct msg_heartbeat echo = {.term = 5,
                                       .attachment = 1,
                                       .sent_ms = rig->now_ms,
                                       .clock_ms = 90000,
                                       .monotonic_ms = 700000};
    hear(rig, 1, FRAME_HEARTBEAT, &schema_heartbeat, &echo);
    rig->now_ms += 3000;
    hear_handout_after_clock_step(rig, 10, 700100);
}

/* The leader's own clock tells the age: the cluster's may have jumped while the process stood
 * still. */
static void test_handout_is_as_old_as_the_leaders_own_clock_says(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    hear_stale_handout_after_clock_step(&rig);
    assert_true(client_lease_until(rig.core) <= rig.now_ms);
    hear_handout_after_clock_step(&rig, 11, 703000);
    assert_int_equal(client_lease_until(rig.core), rig.now_ms + 1000 - 300);
    buffer_reset(&rig.film);
    rig_close(&rig);
}

#ifdef PAWL_MUTANTS
/* The simulator cannot detect this mutant: the minimum session lease masks its clock steps. */
static void test_mutant_that_ages_a_handout_by_the_cluster_clock_gains_a_lease(void **state)
{
    (void)state;
    struct rig rig;
    client_mutant_set(CLIENT_MUTANT_AGE_BY_CLUSTER_CLOCK);
    rig_attach(&rig);
    hear_stale_handout_after_clock_step(&rig);
    const uint64_t lease_until_ms = client_lease_until(rig.core);
    client_mutant_set(CLIENT_MUTANT_NONE);
    assert_true(lease_until_ms > rig.now_ms);
    buffer_reset(&rig.film);
    rig_close(&rig);
}
#endif

/* The leader hands out to a session until it takes it for lost, and takes back at once then. */
static void test_handout_brings_no_lease_when_the_session_may_be_lost(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    const struct msg_heartbeat echo = {
        .term = 5, .attachment = 1, .sent_ms = rig.now_ms, .clock_ms = 90000};
    hear(&rig, 1, FRAME_HEARTBEAT, &schema_heartbeat, &echo);
    rig.now_ms += SESSION_LEASE_MS_MIN + 100; /* the process stood still */
    hear_late_handout(&rig, 10, 90000 + SESSION_LEASE_MS_MIN + 50);
    assert_true(client_lease_until(rig.core) <= rig.now_ms);
    buffer_reset(&rig.film);
    rig_close(&rig);
}

static void test_steps_begin_under_a_leader_of_an_earlier_version(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    hear_handout(&rig, 1, 5, 1, 10);
    rig.now_ms += 10;
    rig_step(&rig, (struct client_input){.kind = CLIENT_IN_RENEW});
    const uint64_t asked_ms = rig.now_ms;
    rig.now_ms += 10;
    const struct msg_heartbeat echo = {.term = 5, .attachment = 1};
    hear(&rig, 1, FRAME_HEARTBEAT, &schema_heartbeat, &echo);
    assert_int_equal(client_lease_until(rig.core), asked_ms + 1000);
    expect(&rig, "handout 10.1\n1> heartbeat 1\n");
    rig_close(&rig);
}

/* The leader knows of a report before its answer is here, and hands out the next step. */
static void test_handout_may_overtake_the_answer_that_made_room_for_it(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    for (uint64_t i = 0; i < SESSION_CREDIT_MAX; i++)
        hear_handout(&rig, 1, 5, 1, 10 + i);
    buffer_reset(&rig.film);
    hear_handout(&rig, 1, 5, 1, 10 + SESSION_CREDIT_MAX);
    expect(&rig, "handout 4106.1\n");
    offer(&rig, 1);
    const struct bytes said = buffer_bytes(&rig.film);
    static const char last[] = " held 4106.1\n";
    assert_memory_equal(said.data + said.size - (sizeof last - 1), last, sizeof last - 1);
    buffer_reset(&rig.film);
    rig_close(&rig);
}

static void test_deadlines_are_told_on_the_clock_of_the_process(void **state)
{
    (void)state;
    struct rig rig;
    struct client_outputs outputs;
    rig_attach(&rig);
    static const struct {
        uint64_t clock_ms, left_ms_min, left_ms_max;
    } cases[] = {{91000, 9000, 10001}, {99990, 10, 12}, {100000, 0, 0}, {200000, 0, 0}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct buffer body = {0};
        struct msg_handout handout = {.fence = {.term = 5, .index = 10 + i, .ordinal = 1},
                                      .run = {{3}},
                                      .step = 1,
                                      .type = BYTES_LITERAL("charge"),
                                      .deadline_ms = 100000};
        const struct msg_handouts handouts = {.term = 5,
                                              .attachment = 1,
                                              .handouts = {.elements = &handout, .count = 1},
                                              .clock_ms = cases[i].clock_ms};
        codec_encode(&schema_handouts, &handouts, &body);
        const struct client_input input = {.kind = CLIENT_IN_FRAME,
                                           .now_ms = rig.now_ms,
                                           .connection = 1,
                                           .type = FRAME_HANDOUTS,
                                           .body = buffer_bytes(&body)};
        assert_int_equal(client_step(rig.core, &input, &outputs), PAWL_OK);
        assert_int_equal(outputs.count, 1);
        assert_in_range(outputs.output[0].late_at_ms - rig.now_ms, cases[i].left_ms_min,
                        cases[i].left_ms_max);
        buffer_done(&body);
    }
    rig_close(&rig);
}

/* Told by a frame of its own, or by the answer to an attach; held until it is reported. */
static void test_withdrawn_handout_is_told_and_held_until_its_report_is_answered(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    hear_handout(&rig, 1, 5, 1, 10);
    hear_handout(&rig, 1, 5, 1, 11);
    struct msg_fence fences[] = {{.term = 5, .index = 10, .ordinal = 1},
                                 {.term = 5, .index = 12, .ordinal = 1}};
    struct msg_withdrawn withdrawn = {
        .term = 5, .attachment = 1, .fences = {.elements = fences, .count = 2}};
    hear(&rig, 1, FRAME_WITHDRAWN, &schema_withdrawn, &withdrawn);
    expect(&rig, "handout 10.1\nhandout 11.1\nwithdrawn 10.1\n");
    withdrawn.attachment = 7;
    hear(&rig, 1, FRAME_WITHDRAWN, &schema_withdrawn, &withdrawn);
    expect(&rig, "");
    offer(&rig, 3);
    expect(&rig, "1> attach 2 term 5 credit 3 charge held 10.1 held 11.1\n");
    const struct msg_attached attached = {
        .term = 5, .attachment = 2, .withdrawn = {.elements = fences, .count = 1}};
    hear(&rig, 1, FRAME_ATTACHED, &schema_attached, &attached);
    expect(&rig, "withdrawn 10.1\n");
    report(&rig, 1, 5, 10);
    hear_response(&rig, 1, 1, PAWL_E_STALE);
    offer(&rig, 4);
    expect(&rig, "1> request 1 kind 2 attachment 2\n"
                 "answer 1 STALE\n"
                 "1> attach 3 term 5 credit 4 charge held 11.1\n");
    rig_close(&rig);
}

static void test_rejected_worker_has_its_tasks_withdrawn(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    hear_handout(&rig, 1, 5, 1, 10);
    hear_handout(&rig, 1, 5, 1, 11);
    offer(&rig, 3);
    buffer_reset(&rig.film);
    hear_attached(&rig, 1, 5, 2, PAWL_E_UNAUTHENTICATED);
    expect(&rig, "withdrawn 10.1\nwithdrawn 11.1\nrefused UNAUTHENTICATED: \n");
    rig_close(&rig);
}

static void test_assignments_are_confirmed_unless_a_request_follows(void **state)
{
    (void)state;
    struct rig rig;
    rig_attach(&rig);
    offer(&rig, 3);
    hear(&rig, 1, FRAME_ATTACHED, &schema_attached,
         &(struct msg_attached){.term = 5, .attachment = 2, .confirm_ms = 20});
    buffer_reset(&rig.film);

    hear_handout(&rig, 1, 5, 2, 10);
    rig.now_ms += 15;
    hear_handout(&rig, 1, 5, 2, 11);
    tick_due(&rig, 5);
    expect(&rig, "handout 10.1\nhandout 11.1\n1> confirm 2\n");

    hear_handout(&rig, 1, 5, 2, 12);
    report(&rig, 1, 5, 10);
    rig.now_ms += 50;
    assert_true(client_deadline(rig.core) > rig.now_ms);
    tick(&rig);
    expect(&rig, "handout 12.1\n1> request 1 kind 2 attachment 2\n");
    rig_close(&rig);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_steps_begin_only_under_a_lease_that_is_renewed_on_request),
        cmocka_unit_test(test_handout_brings_the_lease_with_it_unless_it_is_old),
        cmocka_unit_test(test_handout_is_as_old_as_the_leaders_own_clock_says),
#ifdef PAWL_MUTANTS
        cmocka_unit_test(test_mutant_that_ages_a_handout_by_the_cluster_clock_gains_a_lease),
#endif
        cmocka_unit_test(test_handout_brings_no_lease_when_the_session_may_be_lost),
        cmocka_unit_test(test_steps_begin_under_a_leader_of_an_earlier_version),
        cmocka_unit_test(test_handout_may_overtake_the_answer_that_made_room_for_it),
        cmocka_unit_test(test_deadlines_are_told_on_the_clock_of_the_process),
        cmocka_unit_test(test_withdrawn_handout_is_told_and_held_until_its_report_is_answered),
        cmocka_unit_test(test_assignments_are_confirmed_unless_a_request_follows),
        cmocka_unit_test(test_rejected_worker_has_its_tasks_withdrawn),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
