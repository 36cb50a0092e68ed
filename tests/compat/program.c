/* A user's program that deploys, serves and awaits a workflow, and prints each answer as JSON. */
#include <stdio.h>

#include "client/pawl.h"

static const char definition[] =
    "document: {dsl: '1.0.3', namespace: shop, name: echo, version: '1.0.0'}\n"
    "do: [{echo: {call: echo}}]\n";

static struct pawl_diag diag;
static struct pawl_answer *answer;

static bool succeeded(enum pawl_error error)
{
    if (error != PAWL_OK)
        printf("%s: %s\n", pawl_error_name(error), diag.text);
    return error == PAWL_OK;
}

static bool printed(enum pawl_error error)
{
    if (error == PAWL_OK)
        puts(pawl_answer_json(answer));
    pawl_answer_free(answer);
    answer = NULL;
    return succeeded(error);
}

static enum pawl_task_state echo(struct pawl_task *task, void *user)
{
    (void)user;
    (void)pawl_task_complete_json(task, pawl_task_input_json(task), NULL);
    return PAWL_TASK_DONE;
}

static bool run(struct pawl *pawl)
{
    struct pawl_worker *worker = NULL;
    const struct pawl_worker_options options = {.size = sizeof options, .concurrency = 2};
    const struct pawl_start start = {
        .size = sizeof start, .definition = "echo", .workflow_id = "e", .input_json = "[7]"};
    const struct pawl_target target = {.size = sizeof target, .workflow_id = "e"};
    const struct pawl_list list = {.size = sizeof list, .status = "completed"};
    const bool is_ok = printed(pawl_deploy(pawl, definition, &answer, &diag)) &&
                       succeeded(pawl_worker_new(pawl, &options, &worker, &diag)) &&
                       succeeded(pawl_worker_handle(worker, "echo", echo, NULL, &diag)) &&
                       succeeded(pawl_worker_start(worker, &diag)) &&
                       printed(pawl_start(pawl, &start, &answer, &diag)) &&
                       printed(pawl_result(pawl, &target, &answer, &diag)) &&
                       printed(pawl_list(pawl, &list, &answer, &diag)) &&
                       succeeded(pawl_worker_stop(worker, 0));
    pawl_worker_free(worker);
    return is_ok;
}

int main(void)
{
    const struct pawl_options options = {
        .size = sizeof options, .namespace_name = "shop", .name = "program", .timeout_ms = 50000};
    struct pawl *pawl;
    if (!succeeded(pawl_open(&options, &pawl, &diag)))
        return 1;
    const bool is_ok = run(pawl);
    pawl_close(pawl);
    return is_ok ? 0 : 1;
}
