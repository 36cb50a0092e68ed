#include "tests/workflow/support/driver.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "proto/messages/peer_messages.h"
#include "proto/text/json.h"
#include "proto/value/handle.h"
#include "tests/workflow/support/fork_audit.h"
#include "workflow/expression/expression.h"

struct world driven;
static const struct bytes space = BYTES_INITIAL("test");
static uint64_t request_last;
static bool delays_timers;

int driver_setup(void **state)
{
    (void)state;
    world_init(&driven);
    request_last = 100;
    delays_timers = false;
    const struct bytes types[] = {world_type(&driven.lasting, "test", "work"),
                                  world_type(&driven.lasting, "test", "undo")};
    return dispatch_session_put(driven.dispatch, world_id(1), types, 2, 50) != PAWL_OK;
}

int driver_teardown(void **state)
{
    (void)state;
    world_done(&driven);
    return 0;
}

static struct bytes value_of(const char *json)
{
    struct buffer value = {.limit = 0};
    assert_int_equal(json_read(bytes_string(json), NULL, &value, NULL), PAWL_OK);
    const struct bytes kept = arena_copy(&driven.lasting, buffer_bytes(&value));
    buffer_done(&value);
    return kept;
}

void driver_advance_ms(uint64_t ms)
{
    const uint64_t end_us = driven.now_us + ms * 1000;
    const struct shelf_row *timer;
    delays_timers = false;
    while ((timer = world_first(&driven, TABLE_TIMER)) != NULL &&
           timer_key_due_us(timer->key) <= end_us) {
        const struct command fire = {.kind = CMD_TIMER_FIRE,
                                     .request = world_id(++request_last),
                                     .timer_key = arena_copy(&driven.lasting, timer->key)};
        if (timer_key_due_us(timer->key) > driven.now_us)
            driven.now_us = timer_key_due_us(timer->key);
        assert_int_equal(world_decide(&driven, &fire)->rejection, PAWL_OK);
    }
    driven.now_us = end_us;
}

void driver_delay_timers(void)
{
    delays_timers = true;
}

enum pawl_error driver_decide(struct command command)
{
    command.request = world_id(++request_last);
    if (command.kind == CMD_CONTROL &&
        (command.control.act == CONTROL_FORK || command.control.act == CONTROL_MIGRATE))
        world_past(&driven, &command);
    const enum pawl_error error = world_decide(&driven, &command)->rejection;
    if (driven.level == RELEASE_LEVEL && !driven.has_old_rows)
        assert_true(fork_audit(&command, &driven.decision));
    if (error == PAWL_OK && !delays_timers)
        driver_advance_ms(0);
    return error;
}

static void assert_accepted(enum pawl_error error)
{
    if (error != PAWL_OK)
        fail_msg("%s", driven.decision.diag.text);
}

static enum pawl_error driver_try_deploy(const char *source)
{
    return driver_decide(
        (struct command){.kind = CMD_DEPLOY, .deploy = {.source = bytes_string(source)}});
}

void driver_deploy(const char *source)
{
    assert_accepted(driver_try_deploy(source));
}

void driver_assert_rejected(const char *source, const char *part)
{
    if (driver_try_deploy(source) == PAWL_OK || strstr(driven.decision.diag.text, part) == NULL)
        fail_msg("%s\nexpected '%s', got '%s'", source, part, driven.decision.diag.text);
}

void driver_start(const char *definition, const char *id, const char *input)
{
    const struct msg_start start = {.namespace_name = space,
                                    .definition = bytes_string(definition),
                                    .workflow_id = bytes_string(id),
                                    .input = value_of(input)};
    assert_accepted(driver_decide((struct command){.kind = CMD_START, .start = start}));
}

void driver_signal(const char *id, const char *event)
{
    const struct msg_publish signal = {.namespace_name = space,
                                       .event = value_of(event),
                                       .is_for_run = true,
                                       .workflow_id = bytes_string(id)};
    assert_accepted(driver_decide((struct command){.kind = CMD_PUBLISH, .publish = signal}));
}

void driver_complete(void)
{
    const struct world_handout *out = &driven.handouts[driven.handout_count - 1];
    const struct msg_report report = {.run = out->handout.run,
                                      .step = out->handout.step,
                                      .fence = out->handout.fence,
                                      .outcome = REPORT_COMPLETED,
                                      .output = out->handout.input};
    assert_accepted(driver_decide(
        (struct command){.kind = CMD_STEP_REPORT, .session = out->session, .report = report}));
}

enum pawl_error driver_control(const char *id, struct msg_control control)
{
    control.namespace_name = space;
    if (id128_is_none(control.run))
        control.workflow_id = bytes_string(id);
    return driver_decide((struct command){.kind = CMD_CONTROL, .control = control});
}

static const char *evaluate(struct bytes input, const char *program)
{
    const struct expression *expression;
    struct buffer text = {.limit = 0};
    struct pawl_diag diag;
    struct bytes value = value_null;
    uint64_t fuel = HEAVY_FUEL;
    const struct expression_context context = {
        .input = input, .fuel = &fuel, .arena = &driven.lasting};
    if (expression_compile(bytes_string(program), NULL, &driven.lasting, &expression, &diag) !=
            PAWL_OK ||
        expression_evaluate(expression, &context, &value, NULL, &diag) != PAWL_OK)
        fail_msg("%s: %s", program, diag.text);
    json_write(value, JSON_COMPACT, &text);
    const char *kept = arena_string(&driven.lasting, buffer_bytes(&text));
    buffer_done(&text);
    return kept;
}

const char *driver_ask(enum request_kind kind, const struct schema *schema, const void *request,
                       const char *program)
{
    const struct view view = world_view(&driven);
    const struct workers_seen workers = {.since_us = 0};
    struct pawl_diag diag = {.text = ""};
    struct bytes answer;
    struct id128 run;
    struct reason reason;
    if (wf_query_with_reason(driven.engine, &view, driven.level, kind,
                             codec_encode_in(&driven.lasting, schema, request), &driven.lasting,
                             &answer, &run, &reason, &diag) != PAWL_OK)
        fail_msg("%s", diag.text);
    if (kind == REQUEST_WHY)
        assert_int_equal(wf_why_tell(answer, &workers, driven.now_us, &driven.lasting, &answer),
                         PAWL_OK);

    /* An expression would overlook a pair that the head of its map does not count. */
    if (value_check_stored(answer, NULL, &diag) == PAWL_E_INVALID)
        fail_msg("the answer is malformed: %s", diag.text);
    return evaluate(answer, program);
}

const char *driver_show(const char *id, const char *program)
{
    const struct msg_target target = {.namespace_name = space, .workflow_id = bytes_string(id)};
    return driver_ask(REQUEST_SHOW, &schema_target, &target, program);
}

const char *driver_history(const char *id, const char *program)
{
    const struct msg_target target = {.namespace_name = space, .workflow_id = bytes_string(id)};
    return driver_ask(REQUEST_HISTORY, &schema_target, &target, program);
}

const char *driver_why(const char *id, const char *program)
{
    const struct msg_target target = {.namespace_name = space, .workflow_id = bytes_string(id)};
    return driver_ask(REQUEST_WHY, &schema_target, &target, program);
}

const char *driver_feed(const char *program)
{
    const struct view view = world_view(&driven);
    const struct events_wanted wanted = {.kinds = UINT64_MAX};
    const struct events_source source = {.cluster = world_id(1), .index = driven.index};
    struct pawl_diag diag;
    struct bytes answer;
    bool is_idle;
    assert_int_equal(wf_events(driven.engine, &view, &wanted, &source, &driven.lasting, &answer,
                               &is_idle, &diag),
                     PAWL_OK);
    return evaluate(answer, program);
}
