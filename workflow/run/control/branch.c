#include "workflow/run/control/branch.h"

#include "proto/reasons/reasons.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/cancel_question.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/family.h"
#include "workflow/run/execute/limit.h"
#include "workflow/run/recovery/halt.h"
#include "workflow/run/slots/slots.h"
#include "workflow/run/state/correction.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"

/* ---- as a value ---- */

static void source_pack(struct buffer *out, const struct branch_source *source)
{
    pack_pair_id(out, "from", source->run);
    pack_pair_string(out, "workflowId", source->workflow_id);
}

static struct branch_source source_read(struct bytes value)
{
    struct branch_source source = {.workflow_id =
                                       value_map_string(value, BYTES_LITERAL("workflowId"))};
    (void)id128_parse(value_map_string(value, BYTES_LITERAL("from")), &source.run);
    return source;
}

static enum pawl_error branch_pack(struct decide *decide, const struct branch *branch,
                                   struct bytes *value_out)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    const bool has_origin = !id128_equal(branch->origin.run, branch->from.run);
    pack_map(out, 3u + has_origin + (branch->version.size > 0) + (branch->map.size > 0) +
                      (branch->input.size > 0));
    source_pack(out, &branch->from);
    if (has_origin) {
        pack_text(out, "origin");
        pack_map(out, 2);
        source_pack(out, &branch->origin);
    }
    pack_text(out, "undoes");
    pack_bool(out, branch->undoes);
    if (branch->version.size > 0)
        pack_pair_string(out, "to", branch->version);
    if (branch->map.size > 0) {
        pack_text(out, "map");
        pack_value(out, branch->map);
    }
    if (branch->input.size > 0) {
        pack_text(out, "input");
        pack_value(out, branch->input);
    }
    return wf_scratch_take(decide, begin, value_out);
}

void wf_branch_read(struct bytes value, struct branch *branch_out)
{
    const struct bytes origin = value_map_part(value, BYTES_LITERAL("origin"));
    *branch_out = (struct branch){.from = source_read(value),
                                  .origin = source_read(origin.size > 0 ? origin : value),
                                  .version = value_map_string(value, BYTES_LITERAL("to")),
                                  .map = value_map_part(value, BYTES_LITERAL("map")),
                                  .input = value_map_part(value, BYTES_LITERAL("input")),
                                  .undoes = value_map_is_true(value, BYTES_LITERAL("undoes"))};
}

struct branch_source wf_branch_origin(const struct past *past, const struct run_row *old)
{
    struct branch dropped = {.origin = {past->run, old->workflow_id}};
    if (past->origin.size > 0)
        wf_branch_read(past->origin, &dropped);
    return dropped.origin;
}

/* ---- going on ---- */

uint32_t wf_task_at(const struct run *run, struct bytes pointer)
{
    uint32_t task = run->definition->task_count;
    while (--task > 0 && !bytes_equal(run->definition->tasks[task]->pointer, pointer))
        continue;
    return task;
}

bool wf_is_before(const struct run *run, const struct token *token, struct bytes pointer)
{
    if (branch_parked_move(&token->row) != MOVE_ENTER || token->row.task == 0)
        return false;
    const struct task *task =
        wf_task_in(run->definition, &run->row, wf_token_top(token), token->row.task);
    return task->is_operation ? bytes_equal(task->pointer, pointer)
                              : task->index == wf_task_at(run, pointer);
}

static enum pawl_error version_take(struct decide *decide, struct run *run,
                                    const struct branch *branch)
{
    const struct command *asked = decide->command;
    const struct command migrate = {.kind = CMD_CONTROL,
                                    .control = {.act = CONTROL_MIGRATE,
                                                .version = branch->version,
                                                .map = branch->map,
                                                .ignores_blocks = true}};
    if (branch->version.size == 0)
        return PAWL_OK;
    decide->command = &migrate;
    const enum pawl_error error = wf_migrate(decide, run);
    decide->command = asked;
    return error;
}

/* Its limits begin now, and so do its retries. */
static enum pawl_error frame_renew(struct decide *decide, struct run *run,
                                   const struct token *token, struct task_frame *frame)
{
    const enum pawl_error error = wf_limits_renew(decide, run, token, frame);
    frame->forgiven = frame->retries;
    return error == PAWL_E_EXPRESSION
               ? wf_refuse_fault(decide, "a time limit of the run cannot begin anew")
               : error;
}

/* The fork starts the unfinished children of its original again, except those that it has adopted
 * with their compensations. A branch with an incident keeps its child, so a retry still asks. */
static void child_forget(const struct run *run, struct token *token)
{
    struct step_row *step = &token->row.awaited;
    if (wf_token_state(token).tag != BRANCH_CALLING || !wf_child_is_former(step) ||
        wf_undo_of_child(run, step->session) != 0)
        return;

    step->session = (struct id128){{0}};
    step->fence = (struct msg_fence){.index = 0};
}

static enum pawl_error token_renew(struct decide *decide, struct run *run, struct token *token)
{
    for (uint32_t i = 0; i < token->frame_count; i++) {
        const struct task_frame *shared = wf_frame_shared(run, token, i);
        if (shared == NULL) {
            TRY(frame_renew(decide, run, token, &token->frames[i]));
            continue;
        }
        wf_frame_adopt(run, &token->frames[i], shared);
    }
    /* who had it works for the other run */
    if (step_is_running(&token->row.awaited))
        wf_step_become(&token->row.awaited, STEP_HELD);
    if (!token->row.awaited.is_child) /* no worker has had it under the key of this run */
        token->row.awaited.fence = (struct msg_fence){.index = 0};
    child_forget(run, token);
    return PAWL_OK;
}

/* Such a step keeps its compensation in the original run. If an operator gave it a result in the
 * fork, the fork would store a second one, under a key that no service has seen. */
static enum pawl_error accepted_check(struct decide *decide, const struct run *run,
                                      struct bytes task)
{
    if (run->reliving != NULL)
        return PAWL_OK;

    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        const struct step_row *step = &token->row.awaited;
        if (step->has_compensation && step->outcome >= OUTCOME_RESULT_LOST && !step->is_child)
            return wf_reject(
                decide, PAWL_E_CONFLICT,
                REASON_WITH(decide->arena, FORK_AMONG_BRANCHES, named_text("task", task)),
                "another branch had failed after a service accepted its step when '%.*s' started; "
                "no workflow was started; choose a step before or after the branches",
                (int)task.size, (const char *)task.data);
    }
    return PAWL_OK;
}

enum pawl_error wf_branch(struct decide *decide, struct run *run, const struct branch *branch,
                          struct journal_event *event)
{
    struct token *token = run->tokens;
    while (token != NULL && !wf_is_before(run, token, event->task))
        token = token->next;
    if (token == NULL)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(HISTORY_NOT_REPLAYABLE),
                         "replaying the history does not reach '%.*s', because an earlier release "
                         "of pawl behaved differently; choose an earlier step",
                         (int)event->task.size, (const char *)event->task.data);
    for (const struct token *other = run->tokens; other != NULL; other = other->next)
        if (branch_is_in_drain(&other->row))
            return wf_reject(
                decide, PAWL_E_CONFLICT,
                REASON_WITH(decide->arena, FORK_AMONG_BRANCHES, named_text("task", event->task)),
                "other branches were waiting for their running steps when '%.*s' started; no "
                "workflow was started; choose a step before or after the branches",
                (int)event->task.size, (const char *)event->task.data);
    TRY(accepted_check(decide, run, event->task));
    run->failed = (struct list){NULL, 0}; /* of an error that the replay has just caught */
    TRY(wf_children_load(decide, run));
    TRY(branch_pack(decide, branch, &event->value));
    TRY(wf_journal(decide, run, event));
    TRY(branch->undoes && !WF_MUTANT(HEIR_EMPTY) ? wf_undos_detach(decide, run, branch->origin.run)
                                                 : wf_undos_drop(decide, run));
    if (branch->input.size > 0) /* first, because the migration checks it */
        TRY(wf_value_add(decide, run, branch->input, &token->row.value));
    TRY(version_take(decide, run, branch));
    if (branch->input.size > 0) {
        const struct task_at at = {token->frames, token->frame_count, token->row.task};
        TRY(wf_correction_replace(decide, run, at, branch->input));
    }
    for (token = run->tokens; token != NULL; token = token->next)
        TRY(token_renew(decide, run, token));
    /* Another version has restarted the timeouts of stopped branches. */
    for (token = run->tokens; token != NULL; token = token->next)
        if (branch_place(&token->row) == BRANCH_STOPPED)
            TRY(wf_timeouts_stop(decide, run, token));
        else if (wf_token_state(token).tag == BRANCH_FAILED)
            TRY(wf_halt_timeout_stop(decide, run, token));
    TRY(wf_slot_reclaim(decide, run));
    run->row.is_held = true;
    TRY(wf_deferred_cancel_drop(decide, run)); /* it was a cancel of the original run */
    run->row.is_cancel_kept = false;
    TRY(wf_stopping_clear(decide, run)); /* and the original has cancelled those children */
    TRY(wf_unpause(decide, run));
    return wf_advance(decide, run);
}
