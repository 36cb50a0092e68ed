#include "tests/workflow/recovery/steps.h"

#include <stdio.h>

#include "tests/workflow/support/old_rows.h"
#include "workflow/definition/read/problem.h"

static size_t checked_count;

void steps_deploy(const char *source)
{
    checked_count = 0;
    driver_deploy(source);
}

void steps_start_with(const char *source, const char *input)
{
    steps_deploy(source);
    driver_start("w", "w", input);
}

void steps_start(const char *source)
{
    steps_start_with(source, "{}");
}

void steps_resume(const char *name)
{
    checked_count = 0;
    old_rows_load(&driven, name);
}

int steps_position(void **state)
{
    return *(const int *)*state;
}

void steps_start_among(void **state, const char *source, const char *deciding, const char *one,
                       const char *two)
{
    const char *orders[3][3] = {{deciding, one, two}, {one, deciding, two}, {one, two, deciding}};
    struct buffer text = {.limit = 0};

    for (int i = 0; i < 3; i++) {
        const char *part = orders[steps_position(state)][i];
        const size_t size = strcspn(source, "@");
        assert_int_equal(source[size], '@');
        buffer_append(&text, source, size);
        buffer_append(&text, part, strlen(part));
        source += size + 1;
    }
    buffer_append(&text, source, strlen(source));

    steps_start(arena_string(&driven.lasting, buffer_bytes(&text)));
    buffer_done(&text);
    checked_count = driven.handout_count;
}

const char *steps_dispatched(void)
{
    static char names[512];
    names[0] = '\0';
    for (; checked_count < driven.handout_count; checked_count++) {
        const struct msg_handout *out = &driven.handouts[checked_count].handout;
        const bool is_undo = bytes_equal(out->type, BYTES_LITERAL("undo"));
        const size_t size = strlen(names);
        char key[300];
        snprintf(key, sizeof key, "%s", arena_string(&driven.lasting, out->idempotency_key));
        for (int cut = 0; cut <= is_undo; cut++)
            *strrchr(key, '/') = '\0';
        snprintf(names + size, sizeof names - size, "%s%s%s", size > 0 ? " " : "",
                 is_undo ? "-" : "", strrchr(key, '/') + 1);
    }
    return names;
}

const struct world_handout *step_find(const char *part)
{
    size_t count = driven.handout_count;
    while (count > 0 &&
           strstr(arena_string(&driven.lasting, driven.handouts[count - 1].handout.idempotency_key),
                  part) == NULL)
        count--;
    assert_true(count > 0);
    return &driven.handouts[count - 1];
}

enum pawl_error step_report(const char *part, struct msg_report report)
{
    const struct world_handout *out = step_find(part);
    report.run = out->handout.run;
    report.step = out->handout.step;
    report.fence = out->handout.fence;
    return driver_decide(
        (struct command){.kind = CMD_STEP_REPORT, .session = out->session, .report = report});
}

void step_complete(const char *part)
{
    const struct msg_report report = {.outcome = REPORT_COMPLETED, .output = value_empty_map};
    assert_int_equal(step_report(part, report), PAWL_OK);
}

void step_fail(const char *part, uint32_t status)
{
    const struct msg_report report = {
        .outcome = REPORT_FAILED,
        .fault = {.status = status,
                  .detail = BYTES_LITERAL("bank says no"),
                  .effect = status >= 500 ? EFFECT_NONE : EFFECT_UNSTATED}};
    assert_int_equal(step_report(part, report), PAWL_OK);
}

void step_fail_to_communicate(const char *part, uint32_t status)
{
    const struct msg_report report = {
        .outcome = REPORT_FAILED,
        .fault = {.status = status, .type = problem_of(PROBLEM_COMMUNICATION).type}};
    assert_int_equal(step_report(part, report), PAWL_OK);
}

void step_lose(const char *part)
{
    const struct world_handout *out = step_find(part);
    const struct command lost = {.kind = CMD_LEASE_LOST,
                                 .lease = {.session = out->session, .fence = out->handout.fence}};
    assert_int_equal(driver_decide(lost), PAWL_OK);
}
