/* call: pawl.compensate: undoes what steps have done. */
#include "workflow/run/execute/compensate.h"
#include "proto/reasons/details.h"
#include "proto/reasons/reasons.h"
#include <assert.h>

#include "workflow/definition/read/compile.h"
#include "workflow/run/commits/passed_commit.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/recovery/freeze.h"
#include "workflow/run/state/failure.h"
#include "workflow/tasks/kinds.h"

enum pawl_error task_scope_read(struct compile *compile, struct bytes node, struct task *task)
{
    struct bytes name;
    struct suggestion suggestion;
    suggestion_begin(&suggestion);
    TRY(node_want_string(compile, node,
                         task->is_commit ? "the scope of a commit" : "the scope of a compensation",
                         &name));
    for (uint32_t i = task->owner; i != 0; i = compile->tasks[i]->owner) {
        if (bytes_equal(compile->tasks[i]->name, name)) {
            const struct task *loop = compile_concurrent_loop(compile, task);
            if (loop != NULL && i <= loop->index)
                return compile_fail(
                    compile, node, PAWL_E_INVALID,
                    FINDING(compile, NOT_IN_CONCURRENT_LOOP, named_string("construct", "scope")),
                    "the scope '%.*s' includes other items of '%.*s', which run "
                    "concurrently; omit it, or name a task inside the loop",
                    TEXT_OF(name), TEXT_OF(loop->name));
            task->has_scope = true;
            task->is_scope_a_round = false;
            task->scope = i;
            return PAWL_OK;
        }
        suggestion_offer(&suggestion, name, compile->tasks[i]->name);
    }
    return compile_fail(compile, node, PAWL_E_INVALID,
                        FINDING(compile, UNKNOWN_TASK, named_text("name", name),
                                named_string("suggestion", suggestion.word)),
                        "the scope '%.*s' is not an enclosing task%s", TEXT_OF(name),
                        suggestion.text);
}

/* The try in whose catch this task stands: a try that is being read has its catch by then only.
 * An item of a concurrent loop is the widest default. */
static void scope_default(const struct compile *compile, struct task *task)
{
    for (uint32_t i = task->owner; i != 0 && !task->has_scope; i = compile->tasks[i]->owner) {
        task->is_scope_a_round = compile->tasks[i]->concurrency > 0;
        task->has_scope = task->is_scope_a_round || compile->tasks[i]->catch_spec != NULL;
        task->scope = task->has_scope ? i : 0;
    }
}

static enum pawl_error compensate_read(struct compile *compile, struct bytes node,
                                       struct task *task)
{
    (void)node; /* the name says it all */
    static const struct key_rule rules[] = {{"scope", NULL}, {"order", NULL}, {NULL, NULL}};
    task->keeps_input = true;
    scope_default(compile, task);
    struct bytes with, part, order;
    if (!node_get(task->source, "with", &with))
        return PAWL_OK;
    CHECK(compile, node_want_keys(compile, with, "the arguments of pawl.compensate", rules));
    if (node_get(with, "order", &part)) {
        TRY(node_want_string(compile, part, "the order of a compensation", &order));
        if (!bytes_equal(order, BYTES_LITERAL("reverse")))
            return compile_fail(compile, part, PAWL_E_UNSUPPORTED,
                                FINDING(compile, UNSUPPORTED, named_string("key", "order")),
                                "pawl compensates in reverse order of completion only");
    }
    if (node_get(with, "scope", &part))
        return task_scope_read(compile, part, task);
    return PAWL_OK;
}

static enum pawl_error compensate_run(struct decide *decide, struct run *run, struct token *token,
                                      const struct task *task)
{
    TRY(wf_passed_commit_check(decide, run, token));
    if (task->flow.kind == FLOW_END && run->tokens->next != NULL &&
        wf_undo_rule_applies(run, NULL, EV_DRAIN_STARTED)) {
        /* The other branches end anyway, and must not complete a step after the compensation. */
        wf_token_leave(token, wf_token_top(token)->input, task->flow);
        wf_move_park(token);
        wf_token_defer_move(token, SEQUEL_COMPENSATE);
        return wf_drain_start(decide, run, token, 1, DETAIL_DRAIN_END);
    }
    return wf_compensate_begin(decide, run, token, task, RUN_RUNNING);
}

static void compensate_check(const struct task *task, const struct token_row *token,
                             const struct task_frame *frame)
{
    (void)task;
    assert(token_row_top(token) == frame);
    assert(token->undoing.is_on);
}

const struct task_kind task_compensate = {
    .effect = KIND_CONTROLS,
    .read = compensate_read,
    .run = compensate_run,
    .check = compensate_check,
};
