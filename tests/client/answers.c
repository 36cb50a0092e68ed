/* Prints libpawl's answers about the runs of tests/gateway/test_names.py, one line for each: the
 * equivalent command, a tab, and JSON. */
#include <stdio.h>
#include <stdlib.h>

#include <pawl.h>

static struct pawl_answer *answer;
static struct pawl_diag diag;

static void expect(const char *what, enum pawl_error error, enum pawl_error expected)
{
    if (error == expected)
        return;
    fprintf(stderr, "%s: %s: %s\n", what, pawl_error_name(error), diag.text);
    exit(EXIT_FAILURE);
}

static void print_as(const char *command, enum pawl_error error, enum pawl_error expected)
{
    expect(command, error, expected);
    printf("%s\t%s\n", command, pawl_answer_json(answer));
    pawl_answer_free(answer);
}

#define PRINT(command, function, ...)                                                              \
    print_as(command, function(pawl __VA_OPT__(, ) __VA_ARGS__, &answer, &diag), PAWL_OK)

static void runs_print(struct pawl *pawl)
{
    const struct pawl_target done = {.size = sizeof done, .workflow_id = "done"};
    const struct pawl_target open = {.size = sizeof open, .workflow_id = "open"};
    PRINT("wf show done", pawl_show, &done);
    PRINT("wf show open", pawl_show, &open);
    PRINT("wf history done", pawl_history, &done);
    PRINT("wf why open", pawl_why, &open);
    PRINT("wf await", pawl_await, &done, 0);
    print_as("wf result", pawl_result(pawl, &done, &answer, &diag), PAWL_E_WORKFLOW_FAILED);

    struct pawl_control control = {
        .size = sizeof control, .act = PAWL_ACT_PAUSE, .workflow_id = "open", .is_dry_run = true};
    PRINT("wf pause", pawl_control, &control);
    control.act = PAWL_ACT_FORK;
    control.task = "pay";
    control.new_id = "fork";
    PRINT("wf fork", pawl_control, &control);
}

static void lists_print(struct pawl *pawl)
{
    PRINT("wf ls", pawl_list, nullptr);
    PRINT("wf count", pawl_count, nullptr);
    PRINT("incident ls", pawl_incidents, nullptr);
    PRINT("batch ls", pawl_batches, nullptr);
    PRINT("schedule ls", pawl_schedule_list, nullptr);
    PRINT("limit ls", pawl_limits, nullptr, nullptr);
    PRINT("quota ls", pawl_quotas, nullptr);
    PRINT("retention ls", pawl_retention);
    PRINT("worker ls", pawl_workers, nullptr);
    PRINT("queues", pawl_steps);
    PRINT("auth ls", pawl_credential_list, nullptr);
    PRINT("auth whoami", pawl_whoami);
    PRINT("audit", pawl_audit, nullptr);
    PRINT("cluster status", pawl_cluster_status);
}

static void filters_print(struct pawl *pawl)
{
    struct pawl_events events = {.size = sizeof events, .types = "step-dispatched"};
    PRINT("events", pawl_events, &events);

    events.types = "step-handed-out";
    expect(events.types, pawl_events(pawl, &events, nullptr, &diag), PAWL_E_INVALID);
    const struct pawl_list list = {.size = sizeof list, .status = "failed"};
    expect(list.status, pawl_list(pawl, &list, nullptr, &diag), PAWL_E_INVALID);
}

int main(void)
{
    const struct pawl_options options = {.size = sizeof options, .namespace_name = "shop"};
    struct pawl *pawl = nullptr;
    expect("open", pawl_open(&options, &pawl, &diag), PAWL_OK);

    runs_print(pawl);
    lists_print(pawl);
    filters_print(pawl);
    pawl_close(pawl);
    return EXIT_SUCCESS;
}
