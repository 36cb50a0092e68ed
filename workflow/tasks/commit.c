/* call: pawl.commit: discards the pending compensations of a scope, whose work is final. The option
 * `commit` makes a step do the same (run/recovery/commit.h). */
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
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
    task->is_commit = true;
    if (node_get(task->source, "with", &with)) {
        CHECK(compile, node_want_keys(compile, with, "the arguments of pawl.commit", rules));
        if (node_get(with, "scope", &scope))
            return task_scope_read(compile, scope, task);
    }
    scope_default(compile, task);
    return PAWL_OK;
}

static enum pawl_error conflict_reject(struct compile *compile, struct bytes node, const char *key,
                                       const char *why)
{
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, CONFLICTING_KEYS, named_string("key", "commit"),
                                named_string("otherKey", key)),
                        "'commit' excludes '%s': %s", key, why);
}

static enum pawl_error value_read(struct compile *compile, struct bytes node, struct task *task,
                                  bool *commits_out)
{
    struct bytes word;
    if (!value_string(node, &word))
        return node_want_bool(compile, node, "commit", commits_out);
    if (!bytes_equal(word, BYTES_LITERAL("workflow")))
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "commit")),
                            "'commit' must be true, false or 'workflow'");

    *commits_out = task->commits_workflow = true;
    return PAWL_OK;
}

enum pawl_error commit_option_read(struct compile *compile, struct bytes options, bool is_step,
                                   struct task *task)
{
    struct bytes node, other;
    bool commits = false;
    if (!node_get(options, "commit", &node))
        return PAWL_OK;
    TRY(value_read(compile, node, task, &commits));
    if (!commits)
        return PAWL_OK;

    if (task->awaits_child && !task->commits_workflow)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, INVALID_VALUE, named_string("key", "commit")),
                            "the call of a child can have only 'commit: workflow'");
    if (!is_step && !task->awaits_child)
        return compile_fail(compile, node, PAWL_E_INVALID,
                            FINDING(compile, MISPLACED_KEY, named_string("key", "commit")),
                            "'commit' applies only to a step whose result a worker reports; set it "
                            "on such a step, or call pawl.commit after this task");
    if (compile->definition->is_standard) /* which the previous release does not compile */
        compile->definition->level = LEVEL_SAFE_BY_DEFAULT;

    if (node_get(options, "compensate", &other))
        return conflict_reject(compile, node, "compensate", "the step is never reversed");
    if (node_get(options, "callback", &other))
        return conflict_reject(compile, node, "callback", "a cancel does not wait for a callback");
    if (task->is_harmless)
        return conflict_reject(compile, node, "harmless", "compensations depend on its outcome");

    task->is_commit = task->is_committing_step = true;
    if (!task->commits_workflow)
        scope_default(compile, task);
    return PAWL_OK;
}

const struct task_kind task_commit = {
    .effect = KIND_CONTROLS,
    .read = commit_read,
    .run = wf_commit,
};
