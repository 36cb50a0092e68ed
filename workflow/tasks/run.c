/* run: something outside of the workflow. What stands under it chooses another kind for the task: a
 * program is a step of the type of that name, for a connector; a workflow is one of its own. */
#include "proto/reasons/reasons.h"
#include "workflow/definition/calls/connector.h"
#include "workflow/definition/read/compile.h"
#include "workflow/tasks/kinds.h"

static enum pawl_error program_read(struct compile *compile, struct bytes node, struct task *task)
{
    const struct template *arguments;
    struct bytes part;
    bool is_awaited = true;
    TRY(compile_connector(compile, task->call_type, node, PLACE_TASK, &arguments));
    if (node_get(node, "await", &part))
        TRY(node_want_bool(compile, part, "run.await", &is_awaited));
    task->spec = arguments;
    task->keeps_input = task->keeps_input || !is_awaited;
    task->kind = is_awaited ? &task_call : &task_unawaited;
    return PAWL_OK;
}

static enum pawl_error workflow_read(struct compile *compile, struct bytes node, struct task *task)
{
    task->kind = &task_subflow;
    return task->kind->read(compile, node, task);
}

struct runnable {
    const char *key;
    /* Choose the kind of the task and read what is its own; node: all that stands under `run`. */
    enum pawl_error (*read)(struct compile *compile, struct bytes node, struct task *task);
};

static const struct runnable runnables[] = {
    {"container", program_read},
    {"script", program_read},
    {"shell", program_read},
    {"workflow", workflow_read},
};
enum { RUNNABLES = sizeof runnables / sizeof runnables[0] };

/* The one thing that stands there. */
static enum pawl_error runnable_find(const struct compile *compile, struct bytes node,
                                     const struct runnable **found_out)
{
    const struct runnable *found = NULL;
    struct bytes part;
    TRY(node_want_map(compile, node, "'run'"));
    for (const struct runnable *at = runnables; at < runnables + RUNNABLES; at++) {
        if (!node_get(node, at->key, &part))
            continue;
        if (found != NULL)
            return compile_fail(compile, node_key(node, at->key), PAWL_E_INVALID,
                                FINDING(compile, CONFLICTING_KEYS, named_string("key", at->key),
                                        named_string("otherKey", found->key)),
                                "'run' can run only one thing, this one has both '%s' and '%s'",
                                found->key, at->key);
        found = at;
    }
    if (found == NULL)
        return compile_fail(compile, node, PAWL_E_INVALID, REASON(MISSING_KEY),
                            "'run' must have one of container, script, shell, workflow");
    *found_out = found;
    return PAWL_OK;
}

static enum pawl_error run_read(struct compile *compile, struct bytes node, struct task *task)
{
    const struct runnable *found = NULL;
    TRY(runnable_find(compile, node, &found));
    task->call_type = bytes_string(found->key);
    return found->read(compile, node, task);
}

const struct task_kind task_run = {
    .effect = KIND_ACTS,
    .key = "run",
    .read = run_read,
};
