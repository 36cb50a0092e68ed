/* A batch that settles steps while further outcomes become unknown. */
#include "proto/reasons/reasons.h"
#include "tests/workflow/recovery/steps.h"

#define PAYMENT SAFE DO(TASK("pay", "call: work, metadata: { pawl: { atMostOnce: true } }"))

static void batch_begin(struct msg_batch batch, enum step_effect effect)
{
    batch.namespace_name = BYTES_LITERAL("test");
    batch.act = BATCH_BEGIN;
    batch.control = (struct msg_control){.act = CONTROL_SETTLE, .effect = (uint8_t)effect};
    driver_advance_ms(1);
    assert_int_equal(driver_decide((struct command){.kind = CMD_BATCH, .batch = batch}), PAWL_OK);
    driver_advance_ms(1);
}

static void batch_finish()
{
    const struct view view = world_view(&driven);
    struct list planned;
    assert_int_equal(wf_batch_plan(driven.engine, &view, driven.now_us, (struct list){},
                                   &(struct id128){}, &driven.lasting, &planned),
                     PAWL_OK);

    const struct batch_step *steps = planned.elements;
    assert_true(planned.count > 0);
    for (size_t i = 0; i < planned.count; i++)
        assert_int_equal(
            driver_decide((struct command){.kind = CMD_BATCH_STEP, .batch_step = steps[i]}),
            PAWL_OK);
}

static const char *batch_show(const char *program)
{
    const struct msg_batch list = {.namespace_name = BYTES_LITERAL("test")};
    return driver_ask(REQUEST_BATCHES, &schema_batch, &list, program);
}

static void a_query_settles_only_what_was_unknown_at_its_start(void **)
{
    steps_start(PAYMENT);
    step_lose("/pay/");
    driver_start("w", "newer", "{}");
    batch_begin((struct msg_batch){.query = BYTES_LITERAL("definition = w")}, EFFECT_NONE);
    step_lose("/pay/");
    batch_finish();

    SHOWS(".unknownOutcomes", "null");
    assert_string_equal(driver_show("newer", ".unknownOutcomes"), "1");
    assert_string_equal(batch_show(".batches[0] | [.done, .refused, .refusals[0].stableReason]"),
                        "[1,1,\"run-changed\"]");
}

static void a_key_settles_its_step_whatever_else_happens(void **)
{
    steps_start(SAFE DO(FORK(TASK("a", "call: work, metadata: { pawl: { atMostOnce: true } }") TASK(
        "b", "call: work, metadata: { pawl: { atMostOnce: true } }"))));
    step_lose("/a/");
    batch_begin(
        (struct msg_batch){.list = step_find("/a/")->handout.idempotency_key, .lists_keys = true},
        EFFECT_NONE);
    step_lose("/b/");
    batch_finish();

    SHOWS(".unknownOutcomes", "1");
    assert_string_equal(batch_show(".batches[0] | [.done, .refused]"), "[1,0]");
}

int main()
{
    const struct CMUnitTest tests[] = {
        CASE(a_query_settles_only_what_was_unknown_at_its_start),
        CASE(a_key_settles_its_step_whatever_else_happens),
    };
    return cmocka_run_group_tests(tests, nullptr, nullptr);
}
