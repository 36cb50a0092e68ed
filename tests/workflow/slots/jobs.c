#include "tests/workflow/slots/jobs.h"

#include <string.h>

const struct bytes space = BYTES_INITIAL("test");
static size_t seen_count; /* of assignments */

int setup(void **state)
{
    seen_count = 0;
    const int result = driver_setup(state);
    worker_put(1, 1000);
    return result;
}

void start(const char *id)
{
    driver_start("job", id, text("{\"team\": \"%c\"}", id[0]));
}

enum pawl_error try_start(const char *id, const char *input, enum conflict_policy policy)
{
    const struct msg_start message = {.namespace_name = space,
                                      .definition = BYTES_LITERAL("job"),
                                      .workflow_id = bytes_string(id),
                                      .input = json(input),
                                      .on_conflict = (uint8_t)policy};
    return driver_decide((struct command){.kind = CMD_START, .start = message});
}

const char *begun(void)
{
    const char *ids = "";
    for (; seen_count < driven.handout_count; seen_count++) {
        const struct bytes id = driven.handouts[seen_count].handout.workflow_id;
        ids = text("%s%s%.*s", ids, ids[0] != '\0' ? " " : "", (int)id.size, (const char *)id.data);
    }
    return ids;
}

struct world_handout newest_step(const char *id)
{
    size_t i = driven.handout_count;
    do
        assert_true(i-- > 0);
    while (!bytes_equal(driven.handouts[i].handout.workflow_id, bytes_string(id)));
    return driven.handouts[i];
}

void end_step(const char *id, enum report_outcome outcome)
{
    struct msg_report message = {.outcome = (uint8_t)outcome};
    if (outcome == REPORT_FAILED)
        message.fault = (struct msg_fault){.type = BYTES_LITERAL("no"), .is_final = true};
    assert_string_equal(report(newest_step(id), message), "");
}

void finish(const char *id)
{
    end_step(id, REPORT_COMPLETED);
}

enum pawl_error act(const char *id, enum control_act what)
{
    return driver_control(id, (struct msg_control){.act = (uint8_t)what});
}

enum pawl_error try_limit(enum limit_act what, const char *argument)
{
    struct msg_limit message = {
        .namespace_name = space, .type = BYTES_LITERAL("pawl.runs.job"), .act = (uint8_t)what};
    if (what == LIMIT_SET)
        message.document = json(argument);
    else
        message.key = bytes_string(argument);
    return driver_decide((struct command){.kind = CMD_LIMIT, .limit = message});
}

void limit(enum limit_act what, const char *argument)
{
    assert_int_equal(try_limit(what, argument), PAWL_OK);
}

const char *shown(const char *program)
{
    const struct msg_list list = {.namespace_name = space,
                                  .definition = BYTES_LITERAL("pawl.runs.job")};
    return driver_ask(REQUEST_LIMIT_LIST, &schema_list, &list, text(".limits[0] | %s", program));
}

void assert_rejected(enum pawl_error error, enum reason_id reason, const char *part)
{
    assert_int_not_equal(error, PAWL_OK);
    if (!reason_is(driven.decision.reason, reason) || !strstr(driven.decision.diag.text, part))
        fail_msg("%s", driven.decision.diag.text);
}
