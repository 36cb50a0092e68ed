#include "programs/common/exec/step_program.h"

#include <stdio.h>

/* "NAME=value" in the arena; NULL: no memory. */
static char *pair_make(struct arena *arena, const char *name, const char *value)
{
    size_t size = strlen(name) + strlen(value) + 2;
    char *pair = arena_alloc(arena, size);
    if (pair != NULL)
        snprintf(pair, size, "%s=%s", name, value);
    return pair;
}

static bool is_ours(const char *pair)
{
    static const char *const ours[] = {
        "PAWL_TYPE=",    "PAWL_NAMESPACE=",  "PAWL_WORKFLOW_ID=",     "PAWL_RUN=",
        "PAWL_ATTEMPT=", "PAWL_FENCE=",      "PAWL_IDEMPOTENCY_KEY=", "PAWL_TRACEPARENT=",
        "TRACEPARENT=",  "PAWL_CHECKPOINT=", "PAWL_BAGGAGE="};
    for (size_t i = 0; i < sizeof ours / sizeof ours[0]; i++)
        if (strncmp(pair, ours[i], strlen(ours[i])) == 0)
            return true;
    return false;
}

char **step_environment(const struct pawl_task *task, char *const *inherited, struct arena *arena)
{
    enum { OURS = 11 };
    size_t inherited_count = 0, count = 0;
    char attempt[16];
    while (inherited[inherited_count] != NULL)
        inherited_count++;
    char **environment = arena_array(arena, inherited_count + OURS + 1, sizeof *environment);
    if (environment == NULL)
        return NULL;
    for (size_t i = 0; i < inherited_count; i++)
        if (!is_ours(inherited[i]))
            environment[count++] = inherited[i];
    snprintf(attempt, sizeof attempt, "%u", pawl_task_attempt(task));
    const char *const pairs[OURS][2] = {
        {"PAWL_TYPE", pawl_task_type(task)},
        {"PAWL_NAMESPACE", pawl_task_namespace(task)},
        {"PAWL_WORKFLOW_ID", pawl_task_workflow_id(task)},
        {"PAWL_RUN", pawl_task_run(task)},
        {"PAWL_ATTEMPT", attempt},
        {"PAWL_FENCE", pawl_task_fence_text(task)},
        {"PAWL_IDEMPOTENCY_KEY", pawl_task_idempotency_key(task)},
        {"PAWL_TRACEPARENT", pawl_task_traceparent(task)},
        {"TRACEPARENT", pawl_task_traceparent(task)}, /* read by OpenTelemetry */
        {"PAWL_CHECKPOINT", pawl_task_checkpoint_json(task)},
        {"PAWL_BAGGAGE", pawl_task_baggage(task)},
    };
    for (size_t i = 0; i < OURS; i++) {
        if (pairs[i][1] == NULL)
            continue;
        environment[count] = pair_make(arena, pairs[i][0], pairs[i][1]);
        if (environment[count++] == NULL)
            return NULL;
    }
    return environment;
}

enum pawl_error step_program_execute(struct running_list *list, struct pawl_task *task,
                                     struct program *program, struct pawl_diag *diag)
{
    struct running running = {.task = task};
    if (!running_begin(list, &running, task))
        return diag_fail(diag, PAWL_E_IO, "no file descriptor is left");
    program->ending = &running.ending;
    program->task = task;
    const enum pawl_error error = program_execute(program, diag);
    running_end(list, &running);
    program->ending = NULL;
    return error;
}
