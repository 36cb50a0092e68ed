#include "tests/workflow/code/function.h"

#include <stdio.h>
#include <stdlib.h>

#include "proto/messages/fence_text.h"
#include "proto/messages/peer_messages.h"
#include "proto/text/json.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/find.h"

void worker_put(uint64_t number, uint32_t slots)
{
    static const char *const names[] = {"fn:1.0.0", "fn:2.0.0", "work", "undo"};
    struct bytes types[4];
    for (size_t i = 0; i < 4; i++)
        types[i] = world_type(&driven.lasting, "test", names[i]);

    assert_int_equal(dispatch_session_put(driven.dispatch, world_id(number), types, 4, slots),
                     PAWL_OK);
    for (size_t i = 0; i < 4; i++)
        dispatch_know_plain(driven.dispatch, types[i], true);
}

int function_setup(void **state)
{
    if (driver_setup(state) != 0)
        return 1;
    worker_put(1, 500);
    driver_deploy(FUNCTION("1.0.0", "cleanUpMs: 60000"));
    driver_start("fn", "w", "{\"n\": 1}");
    return 0;
}

/* ---- texts ---- */

const char *text(const char *format, ...)
{
    char *printed;
    va_list arguments;
    va_start(arguments, format);
    assert_true(vasprintf(&printed, format, arguments) >= 0);
    va_end(arguments);

    const char *kept = arena_string(&driven.lasting, bytes_string(printed));
    free(printed);
    return kept;
}

const char *json_text(const char *source)
{
    char *copy = arena_alloc(&driven.lasting, strlen(source) + 1);
    if (copy == NULL)
        abort();
    for (char *at = copy; *source != '\0'; source++)
        if (*source != ',' || source[1] != ']')
            *at++ = *source == '\'' ? '"' : *source;
    return copy;
}

struct bytes json(const char *source)
{
    struct buffer value = {0};
    struct pawl_diag diag;
    if (json_read(bytes_string(json_text(source)), NULL, &value, &diag) != PAWL_OK)
        fail_msg("%s: %s", source, diag.text);

    const struct bytes kept = arena_copy(&driven.lasting, buffer_bytes(&value));
    buffer_done(&value);
    return kept;
}

static const char *unquoted(const char *string)
{
    return text("%.*s", (int)strlen(string) - 2, string + 1);
}

/* ---- acting ---- */

struct world_handout assigned(const char *id, uint32_t operation)
{
    for (size_t i = driven.handout_count; i-- > 0;) {
        const struct msg_handout *handout = &driven.handouts[i].handout;
        if (handout->is_of_function && handout->operation == operation &&
            bytes_equal(handout->workflow_id, bytes_string(id)))
            return driven.handouts[i];
    }
    fail_msg("operation %u of %s was never assigned", operation, id);
    abort();
}

const char *report(struct world_handout step, struct msg_report outcome)
{
    outcome.run = step.handout.run;
    outcome.step = step.handout.step;
    outcome.fence = step.handout.fence;
    outcome.outcome = outcome.outcome != 0 ? outcome.outcome : REPORT_COMPLETED;
    const struct command command = {
        .kind = CMD_STEP_REPORT, .verb = VERB_SERVE, .session = step.session, .report = outcome};

    const struct decision *decision = world_decide(&driven, &command);
    const char *verdict =
        decision->rejection != PAWL_OK
            ? pawl_error_name(decision->rejection)
            : arena_string(&driven.lasting,
                           value_map_string(decision->answer, BYTES_LITERAL("turn")));

    const struct credential_row *by = driven.by;
    driven.by = NULL;
    driver_advance_ms(0);
    driven.by = by;
    return verdict;
}

struct bytes next_turn(const char *id, const char *events, const char *members)
{
    const struct view view = world_view(&driven);
    const struct changes rows = {.view = &view, .arena = &driven.arena};
    char fence[FENCE_TEXT_BYTES];
    struct run_row row;
    assert_int_equal(find_run(&rows, world_run(&driven, "test", id), &row), PAWL_OK);

    const struct code_row *code = run_code(&row);
    fence_format(&code->fence, fence);
    const bool needs_rules = code->turn_count == 0 && strstr(members, "'rules'") == NULL;
    return json(text("{'number': %u, 'previous': '%s', 'events': [%s]%s%s}", code->turn_count + 1,
                     code->turn_count > 0 ? fence : "", events, members,
                     needs_rules ? RULES_2 : ""));
}

static void assert_accepted(const char *id, const char *verdict)
{
    if (strcmp(verdict, "accepted") != 0)
        fail_msg("the turn is %s; incidents: %s", verdict, driver_show(id, ".incidents"));
}

void turn(const char *id, const char *events, const char *members)
{
    const struct msg_report outcome = {.turn = next_turn(id, events, members)};
    assert_accepted(id, report(assigned(id, 0), outcome));
}

void turn_end_early(const char *id, const char *events)
{
    const struct msg_report outcome = {.turn = next_turn(id, events, "")};
    const struct msg_control answer = {.act = CONTROL_RETRY, .accepts_doubt = true};

    while (strcmp(report(assigned(id, 0), outcome), "accepted") != 0)
        assert_int_equal(driver_control(id, answer), PAWL_OK);
}

void turn_under_rules_1(const char *id, const char *events, const char *members)
{
    const uint32_t level = driven.level;
    driven.level = LEVEL_NO_NEW_RULES_1 - 1;
    turn(id, events, text("%s" RULES_1, members));
    driven.level = level;
}

void carry(const char *id, uint32_t operation, const char *events)
{
    const struct world_handout step = assigned(id, operation);
    const struct msg_report outcome = {.output = step.handout.input,
                                       .turn = next_turn(id, events, "")};
    assert_accepted(id, report(step, outcome));
}

void complete(const char *id, uint32_t operation)
{
    const struct world_handout step = assigned(id, operation);
    assert_string_equal(report(step, (struct msg_report){.output = step.handout.input}), "");
}

void fail_step(const char *id, uint32_t operation, struct msg_fault fault)
{
    const struct msg_report outcome = {.outcome = REPORT_FAILED, .fault = fault};
    assert_string_equal(report(assigned(id, operation), outcome), "");
}

void control(const char *id, enum control_act act)
{
    if (driver_control(id, (struct msg_control){.act = (uint8_t)act}) != PAWL_OK)
        fail_msg("%s", driven.decision.diag.text);
}

void paid_publish(uint32_t n)
{
    const struct command command = {
        .kind = CMD_PUBLISH,
        .request = world_id(driven.index << 32),
        .publish = {.namespace_name = BYTES_LITERAL("test"),
                    .event = json(text("{'type': 'paid', 'data': {'n': %u}}", n))}};
    assert_int_equal(world_decide(&driven, &command)->rejection, PAWL_OK);
}

/* ---- looking ---- */

#define INPUTS                                                                                     \
    "[.steps[] | select(.state == \"out\" and .task == \"/do/0/function/turn\")][0].input.inputs"

const char *offered(const char *id)
{
    return unquoted(driver_show(id, INPUTS " | if . == null then \"none\" else "
                                           "map([.input, .id // .type // empty | tostring] | "
                                           "join(\" \")) | join(\",\") end"));
}

const char *signal_name(const char *id, int index)
{
    return unquoted(driver_show(id, text(INPUTS "[%d].signal", index)));
}

const char *running(const char *id)
{
    return unquoted(driver_show(id, "[.steps[] | select(.state == \"out\").type] | join(\",\")"));
}

void assert_incident(const char *id, const char *part)
{
    const char *open = driver_show(id, "[.incidents[] | select(.resolvedAt == null).detail]");
    if (strstr(open, part) == NULL)
        fail_msg("expected an incident with '%s', but %s has %s", part, id, open);
}

enum pawl_error wake_after(const char *id, uint64_t worker, struct msg_fence fence)
{
    return driver_decide((struct command){.kind = CMD_TURNS,
                                          .verb = VERB_SERVE,
                                          .session = world_id(worker),
                                          .save = {.worker.namespace_name = BYTES_INITIAL("test"),
                                                   .run = world_run(&driven, "test", id),
                                                   .fence = fence}});
}

enum pawl_error wake(const char *id, uint64_t worker)
{
    const struct view view = world_view(&driven);
    const struct changes rows = {.view = &view, .arena = &driven.lasting};
    struct run_row row;
    assert_int_equal(find_run(&rows, world_run(&driven, "test", id), &row), PAWL_OK);
    return wake_after(id, worker, run_code(&row)->fence);
}
