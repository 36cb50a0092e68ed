/* CMD_FINISH: completes or fails a step by its idempotency key.
 *
 * 1. A detached step has no lease, and is only in the header of its run or in one of its pages.
 * 2. The outcome may arrive before the worker has detached the step. It then revokes the
 *    assignment.
 * 3. A key is no secret. It counts only with the permission to serve the step's type, and only for
 *    a step that was dispatched to a worker: see key_admit.
 * 4. A completion leaves the sum of its output in TABLE_TAKEN, so that a repeat is recognised for
 *    as long as the run is kept.
 * 5. A step with a callback URL is finished only by a command with the verb CALLBACK. The node has
 *    checked its token, and put the callback_name in place of the key. Its sender has no request
 *    ID, so a failure leaves a sum too: its repeat is recognised until the next dispatch.
 */
#include "proto/reasons/reasons.h"
#include "proto/text/callback_token.h"
#include "proto/value/value_sum.h"
#include "workflow/run/attempts/report.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/members.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/paging/page_in.h"
#include "workflow/run/state/name.h"
#include "workflow/run/state/visit.h"

static const struct msg_finish *finish_of(const struct decide *decide)
{
    return &decide->command->finish;
}

static bool is_callback(const struct decide *decide)
{
    return decide->command->verb == VERB_CALLBACK;
}

static struct bytes output_of(const struct decide *decide)
{
    return finish_of(decide)->output.size > 0 ? finish_of(decide)->output : value_null;
}

static enum pawl_error finish_check(struct decide *decide)
{
    const struct msg_finish *finish = finish_of(decide);
    struct pawl_diag *diag = &decide->decision->diag;
    if (is_callback(decide) && finish->key.size == 0)
        return diag_fail(diag, PAWL_E_NOT_FOUND, "this cluster has not issued the callback token");
    if (id128_is_none(wf_key_run(finish->key)))
        return diag_fail(diag, PAWL_E_INVALID,
                         "invalid idempotency key; send the key of the step unchanged, as in "
                         "RUN/do/0/scan/0");
    if (finish->outcome != REPORT_COMPLETED && finish->outcome != REPORT_FAILED)
        return diag_fail(diag, PAWL_E_INVALID, "the outcome must be completed or failed");
    if (finish->output.size > VALUE_BYTES_MAX)
        return wf_reject(
            decide, PAWL_E_LIMIT,
            REASON_WITH(decide->arena, VALUE_TOO_LARGE, named_number("limit", VALUE_BYTES_MAX)),
            "an output can have at most %zu bytes", VALUE_BYTES_MAX);
    return PAWL_OK;
}

static enum pawl_error run_find(struct decide *decide, struct run *run)
{
    const struct msg_finish *finish = finish_of(decide);
    if (finish->namespace_name.size > 0)
        TRY(wf_permit(decide, finish->namespace_name));
    const enum pawl_error error = wf_run_load_header(decide, wf_key_run(finish->key), run);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);
    if (error == PAWL_OK && (finish->namespace_name.size == 0 ||
                             bytes_equal(finish->namespace_name, run->row.namespace_name)))
        return wf_permit(decide, run->row.namespace_name);
    return diag_fail(&decide->decision->diag, is_callback(decide) ? PAWL_E_STALE : PAWL_E_NOT_FOUND,
                     "there is no run %.36s in this namespace", (const char *)finish->key.data);
}

static enum pawl_error answer_make(struct decide *decide, const struct run *run, bool is_repeated)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    pack_map(out, 3);
    pack_pair_id(out, "run", run->id);
    pack_pair_string(out, "workflowId", run->row.workflow_id);
    pack_text(out, "repeated");
    pack_bool(out, is_repeated);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

static struct bytes completion_key(struct decide *decide, const struct run *run)
{
    const struct bytes key = finish_of(decide)->key;
    const uint64_t sum[2] = {wf_sum(0x64657461636831, key), wf_sum(0x64657461636832, key)};
    return key_taken(decide->arena, run->id, sum);
}

/* Returns the row's value for this outcome: 8 bytes for a completion, and 9 for a failure. */
static struct bytes outcome_sum(const struct decide *decide, uint8_t room[9])
{
    const struct msg_fault *fault = &finish_of(decide)->fault;
    if (finish_of(decide)->outcome == REPORT_COMPLETED) {
        be64_put(room, value_sum(output_of(decide)));
        return bytes_of(room, 8);
    }
    be64_put(room, wf_sum(wf_sum(wf_sum(fault->status, fault->type), fault->title), fault->detail));
    room[8] = REPORT_FAILED;
    return bytes_of(room, 9);
}

static enum pawl_error type_permit(struct decide *decide, const struct run *run, struct bytes type)
{
    const struct credential_row *by = decide->context->by;
    const struct bytes space = run->row.namespace_name;
    if (by == NULL || is_callback(decide) || rights_allow(&by->rights, VERB_SERVE, space, type))
        return PAWL_OK;
    return rights_refuse(by->name, VERB_SERVE, space, type, &decide->decision->diag);
}

/* ---- finding the step ---- */

static enum pawl_error key_compare(struct decide *decide, const struct run *run,
                                   const struct step_row *step, bool *is_equal_out)
{
    struct bytes key = {NULL, 0};
    char name[CALLBACK_NAME_BYTES];
    *is_equal_out = false;
    if (step_state_of(step) == STEP_NONE || (is_callback(decide) && !step->has_callback))
        return PAWL_OK;
    TRY(wf_idempotency_key(decide->arena, run->id, step, &key));
    if (is_callback(decide)) {
        callback_name(run->id, key, name);
        key = bytes_string(name);
    }
    *is_equal_out = bytes_equal(key, finish_of(decide)->key);
    return PAWL_OK;
}

/* Sets *token_out to NULL if no token awaits the step. */
static enum pawl_error token_find(struct decide *decide, const struct run *run,
                                  struct token **token_out)
{
    bool is_equal = false;
    for (*token_out = run->tokens; *token_out != NULL; *token_out = (*token_out)->next) {
        TRY(key_compare(decide, run, &(*token_out)->row.awaited, &is_equal));
        if (is_equal)
            break;
    }
    return PAWL_OK;
}

/* Sets *is_due_out if the frame is a `try` that can run the step again. */
static enum pawl_error retried_compare(struct decide *decide, struct run *run,
                                       const struct task_frame *frame, bool *is_due_out)
{
    struct step_row step;
    if (frame->retried_step == 0 || *is_due_out)
        return PAWL_OK;
    TRY(wf_step_get(decide, run, frame->retried_step, &step));
    if (step.task == 0 || step.task >= run->definition->task_count)
        return PAWL_OK;
    const struct task *task = run->definition->tasks[step.task];
    if (!task->is_operation) /* the row of an operation has its own pointer and type */
        step.pointer = task->pointer;
    TRY(wf_name_get(decide, run, task, &step.name));
    TRY(key_compare(decide, run, &step, is_due_out));
    const bool is_compensation = step.is_undo && task->compensation != NULL;
    const struct bytes type = is_compensation ? task->compensation->type : task->call_type;
    return *is_due_out ? type_permit(decide, run, task->is_operation ? step.type : type) : PAWL_OK;
}

/* Finds out whether a retry, by a `try` or by an operator, can still dispatch the step. */
static enum pawl_error attempt_find(struct decide *decide, struct run *run, bool *is_due_out)
{
    const struct token_row *failed = run->failed.elements;
    *is_due_out = false;
    for (size_t i = 0; i < run->failed.count; i++) {
        TRY(key_compare(decide, run, &failed[i].awaited, is_due_out));
        if (*is_due_out)
            return type_permit(decide, run, failed[i].awaited.type);
    }
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        for (uint32_t i = 0; i < token->frame_count; i++)
            TRY(retried_compare(decide, run, &token->frames[i], is_due_out));
    return PAWL_OK;
}

/* Answers for a step that no worker has and that is not detached. */
static enum pawl_error idle_answer(struct decide *decide, struct run *run, bool is_due)
{
    struct bytes sum = {NULL, 0};
    uint8_t room[9];
    if (!is_due)
        TRY(attempt_find(decide, run, &is_due));
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_TAKEN, completion_key(decide, run), &sum);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);
    if (error == PAWL_OK && sum.size > 9) {
        TRY(type_permit(decide, run, bytes_of(sum.data + 9, sum.size - 9)));
        sum.size = sum.data[8] == REPORT_COMPLETED ? 8 : 9;
    }
    const bool was_completed = error == PAWL_OK && sum.size == 8;
    if (error == PAWL_OK && !(is_due && was_completed) &&
        bytes_equal(sum, outcome_sum(decide, room)))
        return answer_make(decide, run, true);
    if (is_due)
        return PAWL_E_BETWEEN_ATTEMPTS;
    if (was_completed)
        return wf_reject(decide, PAWL_E_STALE, REASON(STEP_COMPLETED),
                         "the step was already completed with another result; nothing was changed");
    return wf_reject(decide, PAWL_E_STALE, REASON(STEP_NOT_AWAITED),
                     "the run awaits no step with this key: the step has finished, timed out "
                     "or was cancelled, or the key is wrong; nothing was changed");
}

/* ---- finishing it ---- */

/* The only way from a key to a step. A detached step that another authority must finish has to be
 * rejected here; one that no worker ever had is. */
static enum pawl_error key_admit(struct decide *decide, const struct run *run,
                                 const struct step_row *step)
{
    const char *obstacle = wf_detach_obstacle(run, step);
    TRY(type_permit(decide, run, step->type));
    if (step->has_callback && !is_callback(decide) && !WF_MUTANT(CALLBACK_BY_KEY))
        obstacle = "only its callback URL can finish this step, not its key";
    if (obstacle != NULL)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(KEY_NOT_ACCEPTED),
                         "%s; nothing was changed", obstacle);
    if (!step_is_running(step))
        return PAWL_E_BETWEEN_ATTEMPTS;
    return step_was_out(step) ? PAWL_OK : PAWL_E_FORBIDDEN;
}

/* From cluster version 12 on, the row has the sum, the outcome and then the step's type. */
static enum pawl_error completion_keep(struct decide *decide, const struct run *run,
                                       struct bytes type)
{
    uint8_t *room = arena_room(decide->arena, 9 + type.size);
    struct bytes row = outcome_sum(decide, room);
    room[8] = finish_of(decide)->outcome;
    memcpy(room + 9, type.data, type.size);
    row.size = 9 + type.size;
    return changes_put(&decide->changes, TABLE_TAKEN, completion_key(decide, run), row);
}

static enum pawl_error step_finish(struct decide *decide, struct run *run, struct token *token)
{
    const struct command *asked = decide->command;
    const struct msg_finish *finish = finish_of(decide);
    const struct command report = {.kind = CMD_STEP_REPORT,
                                   .report = {.run = run->id,
                                              .step = token->row.step,
                                              .outcome = finish->outcome,
                                              .output = finish->output,
                                              .fault = finish->fault}};
    struct step_row step = token->row.awaited;
    TRY(key_admit(decide, run, &step));
    TRY(wf_members_permit(decide, run->row.namespace_name, run->id, finish->output));
    if (finish->outcome == REPORT_COMPLETED)
        TRY(wf_quota_payload(decide, run->row.namespace_name, "the result", finish->output));
    if (finish->outcome == REPORT_COMPLETED || is_callback(decide))
        TRY(completion_keep(decide, run, step.type));
    step.is_finished_by_key = true;
    if (decide->context->by != NULL)
        decide->finished_by = decide->context->by->name;
    decide->command = &report;
    const enum pawl_error error = wf_report_take(decide, run, token, &step);
    decide->command = asked;
    return error;
}

enum pawl_error wf_finish(struct decide *decide)
{
    struct run run;
    struct token *token;
    bool is_answered;
    TRY(finish_check(decide));
    TRY(run_find(decide, &run));
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return PAWL_OK;
    if (run.tokens != NULL)
        TRY(wf_run_define(decide, &run));
    TRY(wf_page_in_name(decide, &run, finish_of(decide)->key));
    TRY(token_find(decide, &run, &token));
    if (token == NULL)
        return idle_answer(decide, &run, false);
    if (is_callback(decide) && !step_is_running(&token->row.awaited))
        return idle_answer(decide, &run, true);
    TRY(step_finish(decide, &run, token));
    TRY(wf_run_finish(decide, &run));
    TRY(answer_make(decide, &run, false));
    return wf_request_answer_keep(decide);
}
