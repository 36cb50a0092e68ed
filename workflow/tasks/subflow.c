/* run: workflow: another workflow, as a step of this one or beside it. */
#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/definition/document.h"
#include "workflow/definition/read/compile.h"
#include "workflow/definition/read/version.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/recovery/capture.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"
#include "workflow/run/warnings/fallback.h"
#include "workflow/run/warnings/large_member.h"
#include "workflow/tasks/kinds.h"
#include "workflow/tasks/specs.h"

static enum pawl_error version_read(struct compile *compile, struct bytes node,
                                    struct bytes *version_out)
{
    TRY(node_want_string(compile, node, "the version of a workflow", version_out));
    if (bytes_equal(*version_out, BYTES_LITERAL("latest")))
        *version_out = bytes_of(NULL, 0);
    else if (!version_is_valid(*version_out))
        return compile_fail(
            compile, node, PAWL_E_INVALID,
            FINDING(compile, INVALID_VERSION, named_string("key", "version")),
            "the version of a workflow must be 'latest' or a semantic version such as 1.0.0");
    return PAWL_OK;
}

static enum pawl_error workflow_read(struct compile *compile, struct bytes node,
                                     struct subflow *subflow)
{
    static const struct key_rule rules[] = {
        {"namespace", NULL}, {"name", NULL}, {"version", NULL}, {"input", NULL}, {NULL, NULL}};
    const char *what = "the workflow to run";
    struct bytes part;
    TRY(node_want_keys(compile, node, what, rules));
    TRY(node_want(compile, node, what, "namespace", &part));
    TRY(compile_document_name(compile, part, "namespace", &subflow->child.namespace_name));
    TRY(node_want(compile, node, what, "name", &part));
    TRY(node_want_string(compile, part, "the name of a workflow", &subflow->child.name));
    TRY(node_want(compile, node, what, "version", &part));
    TRY(version_read(compile, part, &subflow->child.version));
    if (!node_get(node, "input", &part))
        return PAWL_OK;
    TRY(node_want_map(compile, part, "the input of a workflow"));
    return compile_template(compile, part, PLACE_TASK, &subflow->input);
}

static enum pawl_error return_read(struct compile *compile, struct bytes node,
                                   struct subflow *subflow)
{
    struct bytes word;
    if (!value_string(node, &word) || !bytes_equal(word, BYTES_LITERAL("none")))
        return compile_fail(compile, node, PAWL_E_UNSUPPORTED,
                            FINDING(compile, UNSUPPORTED, named_string("key", "return")),
                            "'return' of a workflow can only be 'none'");
    subflow->is_output_dropped = true;
    return PAWL_OK;
}

static enum pawl_error subflow_read(struct compile *compile, struct bytes node, struct task *task)
{
    static const struct key_rule rules[] = {
        {"workflow", NULL}, {"await", NULL}, {"return", NULL}, {NULL, NULL}};
    struct subflow *subflow = ARENA_NEW(compile->arena, struct subflow);
    struct bytes part;
    subflow->is_awaited = true;
    TRY(node_want_keys(compile, node, "'run'", rules));
    TRY(node_want(compile, node, "'run'", "workflow", &part));
    TRY(workflow_read(compile, part, subflow));
    if (node_get(node, "await", &part))
        TRY(node_want_bool(compile, part, "'await'", &subflow->is_awaited));
    if (node_get(node, "return", &part))
        TRY(return_read(compile, part, subflow));
    task->keeps_input |= !subflow->is_awaited;
    task->awaits_child = subflow->is_awaited;
    task->spec = subflow;
    return PAWL_OK;
}

static enum pawl_error metadata_read(struct compile *compile, struct bytes node, struct task *task)
{
    static const struct key_rule rules[] = {{"commit", NULL}, {NULL, NULL}};
    TRY(node_want_keys(compile, node, "metadata.pawl of a child's call", rules));
    return commit_option_read(compile, node, false, task);
}

/* It goes its own way. */
static enum pawl_error subflow_detach(struct decide *decide, struct run *run, struct token *token,
                                      const struct task *task, struct bytes type,
                                      struct bytes input)
{
    struct journal_event event = {.kind = EV_TASK_COMPLETED, .task = task->pointer, .type = type};
    TRY(wf_child_start(decide, run, token, type, input, &event.session));
    TRY(wf_journal_at(decide, run, token, &event));
    wf_token_leave(token, wf_token_top(token)->input, task->flow);
    return PAWL_OK;
}

/* It is a step of this run. */
static enum pawl_error subflow_await(struct decide *decide, struct run *run, struct token *token,
                                     struct step_row *step, struct bytes input)
{
    if (run->row.parent.depth >= CHILD_DEPTH_MAX)
        return wf_fault(decide, PROBLEM_RUNTIME,
                        "workflows can wait for each other %d deep at most", CHILD_DEPTH_MAX);
    return wf_step_schedule(decide, run, token, input, step);
}

static enum pawl_error subflow_run(struct decide *decide, struct run *run, struct token *token,
                                   const struct task *task)
{
    const struct subflow *subflow = task->spec;
    struct step_row step = {.is_child = true,
                            .commits_workflow = task->is_operation && task->commits_workflow};
    struct place place;
    struct bytes input;
    bool is_stopped = false;
    if (subflow->is_awaited)
        TRY(wf_capture_prepare(decide, run, token, &is_stopped));
    if (is_stopped)
        return PAWL_OK;
    TRY(wf_child_choose(decide, run, task->pointer, subflow->child, &step.type));
    TRY(wf_place_of_input(decide, run, token, wf_token_top(token), &place));
    TRY(subflow->input != NULL ? wf_render_data(decide, run, &place, subflow->input, &input)
                               : wf_value_get(decide, run, place.frame->input, &input));
    TRY(wf_whole_size_check(decide, input, "input of the child"));
    TRY(wf_fallback_check(decide, run, token));
    return subflow->is_awaited ? subflow_await(decide, run, token, &step, input)
                               : subflow_detach(decide, run, token, task, step.type, input);
}

static enum pawl_error subflow_resume(struct decide *decide, struct run *run, struct token *token,
                                      uint32_t value)
{
    const struct task *task = wf_run_task(run, wf_token_top(token));
    const struct subflow *subflow = task->spec;
    const bool is_settled = token->move.is_settled;
    if (subflow->is_output_dropped)
        TRY(wf_value_add(decide, run, value_null, &value));
    wf_token_leave(token, value, task->flow);
    token->move.is_settled = is_settled;
    return PAWL_OK;
}

static void subflow_check(const struct task *task, const struct token_row *token,
                          const struct task_frame *frame)
{
    assert(token_row_top(token) == frame);
    assert(branch_place(token) == BRANCH_CALLING);
    assert(token->awaited.task == task->index && token->awaited.is_child);
}

const struct task_kind task_subflow = {
    .effect = KIND_ACTS,
    .read = subflow_read,
    .read_metadata = metadata_read,
    .run = subflow_run,
    .resume = subflow_resume,
    .check = subflow_check,
};
