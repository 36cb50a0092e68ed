/* call: pawl.commit: discards the pending compensations of a scope, whose work is final. */
#include "proto/messages/peer_messages.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/execute/compensate.h"
#include "workflow/tasks/kinds.h"

/* The innermost iteration or branch. Another branch may still need its compensations. */
static void scope_default(const struct compile *compile, struct task *task)
{
    for (const struct task *inner = task; inner->owner != 0; inner = compile->tasks[inner->owner]) {
        const struct task_kind *around = compile->tasks[inner->owner]->kind;
        if (!around->has_rounds && !around->has_branches)
            continue;
        task->has_scope = true;
        task->is_scope_a_round = around->has_rounds;
        task->scope = around->has_rounds ? inner->owner : inner->index;
        return;
    }
}

static enum pawl_error commit_read(struct compile *compile, struct bytes node, struct task *task)
{
    (void)node;
    static const struct key_rule rules[] = {{"scope", NULL}, {NULL, NULL}};
    struct bytes with, scope;
    compile_need_level(compile, LEVEL_COMMIT);
    task->is_commit = true;
    if (node_get(task->source, "with", &with)) {
        CHECK(compile, node_want_keys(compile, with, "the arguments of pawl.commit", rules));
        if (node_get(with, "scope", &scope))
            return task_scope_read(compile, scope, task);
    }
    scope_default(compile, task);
    return PAWL_OK;
}

const struct task_kind task_commit = {
    .read = commit_read,
    .run = wf_commit,
};
