/* CMD_TASK: a candidate claims, releases or completes a human task. A decision leaves the task's
 * candidates and its decider in TABLE_TAKEN, so that a later candidate learns who was first.
 * An operator, whose command has the verb `control`, releases or reassigns any task. A requester,
 * whose command has the verb `request`, completes a task of their own request that names them. */
#include <assert.h>

#include "proto/messages/issued.h"
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/blocks.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/attempts/report.h"
#include "workflow/run/commands/credential.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/execute/step.h"
#include "workflow/run/forms/claim.h"
#include "workflow/run/forms/comparison.h"
#include "workflow/run/forms/own_files.h"
#include "workflow/run/forms/past_decision.h"
#include "workflow/run/forms/revision.h"
#include "workflow/run/forms/submission.h"
#include "workflow/run/forms/task_form.h"
#include "workflow/run/paging/page_in.h"
#include "workflow/run/repair/variables.h"
#include "workflow/run/state/human.h"
#include "workflow/time/time.h"

enum { DATA_BYTES_MAX = 64 << 10 };

struct act {
    struct task_viewer viewer;
    struct run run;
    uint32_t number;
    struct token *token;
    struct human_task task;
};

static bool is_operator(const struct decide *decide)
{
    return decide->command->verb == VERB_CONTROL;
}

static enum pawl_error admit(struct decide *decide, const struct act *act)
{
    if (is_operator(decide))
        return PAWL_OK;

    const bool is_hidden = decide->command->verb == VERB_REQUEST &&
                           !wf_submission_asks(&act->run.row, &act->task, &act->viewer);
    return wf_human_admit(is_hidden ? HUMAN_STRANGER : wf_human_standing(&act->task, &act->viewer),
                          &decide->decision->reason, &decide->decision->diag);
}

static enum pawl_error closed_fail(struct decide *decide, struct act *act)
{
    struct pawl_diag *diag = &decide->decision->diag;
    char at[25];
    const enum pawl_error error = changes_get_row(
        &decide->changes, TABLE_TAKEN, wf_decision_key(decide->arena, act->run.id, act->number),
        &schema_human_task, &act->task);
    if (error == PAWL_E_NOT_FOUND)
        return wf_human_admit(HUMAN_STRANGER, &decide->decision->reason, diag);
    TRY(error);
    assert(act->task.number == act->number);
    TRY(admit(decide, act));
    time_format(act->task.decided_us, at);
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, TASK_COMPLETED, named_text("user", act->task.by),
                                 named_string("at", at)),
                     "the task was already completed by \"%.*s\" at %s; nothing was changed",
                     TEXT_OF(act->task.by), at);
}

static enum pawl_error task_find(struct decide *decide, struct act *act)
{
    const struct msg_task_act *asked = &decide->command->task;
    const struct bytes space =
        asked->namespace_name.size > 0 ? asked->namespace_name : BYTES_LITERAL("default");
    struct pawl_diag *diag = &decide->decision->diag;
    struct id128 run;
    const enum pawl_error error = wf_human_id_parse(asked->id, &run, &act->number)
                                      ? wf_run_load_header(decide, run, &act->run)
                                      : PAWL_E_NOT_FOUND;
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);
    if (error == PAWL_E_NOT_FOUND || !bytes_equal(act->run.row.namespace_name, space))
        return wf_human_admit(HUMAN_STRANGER, &decide->decision->reason, diag);
    TRY(wf_page_in_timer(decide, &act->run, act->number));
    for (act->token = act->run.tokens; act->token != NULL; act->token = act->token->next) {
        bool is_found;
        TRY(wf_human_match(decide->arena, &act->token->row.awaited, act->number, &act->task,
                           &is_found));
        if (is_found)
            return admit(decide, act);
    }
    return closed_fail(decide, act);
}

static enum pawl_error claimant_key_find(struct decide *decide, struct act *act)
{
    if (act->viewer.subject.size == 0)
        return wf_credential_key_find(decide, act->viewer.name, &act->task.claimant_key);

    act->task.claimant_key = issued_key(decide->arena, ISSUED_BY_NAME, act->viewer.name);
    return PAWL_OK;
}

/* An empty name releases the task. */
static enum pawl_error claim_set(struct decide *decide, struct act *act, struct bytes name,
                                 struct bytes reason)
{
    struct step_row *step = &act->token->row.awaited;
    const struct journal_event event = {.kind = name.size > 0 ? EV_HUMAN_TASK_CLAIMED
                                                              : EV_HUMAN_TASK_RELEASED,
                                        .task = step->pointer,
                                        .original_task = step->name.pointer,
                                        .step = act->token->row.step,
                                        .by = act->viewer.name,
                                        .detail = reason};
    if (bytes_equal(act->task.by, name))
        return PAWL_OK;
    assert(act->task.by.size == 0 || name.size == 0); /* a claim never replaces another */
    act->task.by = name;
    act->task.claimant_key = bytes_of(NULL, 0);
    if (name.size > 0 && decide->context->level >= LEVEL_FULL_TASKS)
        TRY(claimant_key_find(decide, act));
    step->human = wf_encode(decide, &schema_human_task, &act->task);
    return wf_journal(decide, &act->run, &event);
}

static enum pawl_error lapsed_claim_release(struct decide *decide, struct act *act)
{
    const struct bytes none = {NULL, 0};
    struct bytes claimant;
    TRY(claimant_find(&decide->changes, &act->task, decide->context->now_us, &claimant));
    if (bytes_equal(claimant, act->task.by))
        return PAWL_OK;
    return claim_set(
        decide, act, none,
        wf_text(decide, "the credential of %.*s is no longer valid", TEXT_OF(act->task.by)));
}

static enum pawl_error data_check(struct decide *decide, struct act *act, struct bytes data)
{
    const struct step_row *step = &act->token->row.awaited;
    struct pawl_diag *diag = &decide->decision->diag;
    struct bytes arguments = step->arguments;
    if (data.size > DATA_BYTES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT,
                         "the data has %zu bytes, and the limit is %d; the task is still open",
                         data.size, DATA_BYTES_MAX);
    TRY(wf_quota_payload(decide, act->run.row.namespace_name, "the data", data));
    if (step->arguments_value != 0)
        TRY(wf_value_get(decide, &act->run, step->arguments_value, &arguments));
    TRY(wf_own_files_check(decide, act->run.row.namespace_name, data, arguments,
                           "the task is still open"));
    struct bytes form;
    if (!node_get(arguments, "form", &form))
        return PAWL_OK;
    if (value_kind_of(data) != VALUE_MAP && wf_task_form_implies_object(form))
        return diag_fail(diag, PAWL_E_INVALID,
                         "the data must be an object with the form's required fields; the task is "
                         "still open");
    const size_t begin = decide->scratch->size;
    wf_task_form_pack(arguments, data, decide->scratch);
    TRY(wf_scratch_take(decide, begin, &form));
    const enum pawl_error error = wf_schema_hold(decide, &act->run, form, data, "data");
    if (error == PAWL_OK)
        return wf_comparisons_check(decide, form, data, "the task is still open");
    if (error != PAWL_E_EXPRESSION)
        return error;
    return wf_reject(decide, PAWL_E_INVALID, decide->fault.reason, "%.*s; the task is still open",
                     (int)decide->fault.problem.detail.size,
                     (const char *)decide->fault.problem.detail.data);
}

static enum pawl_error page_find(struct decide *decide, struct act *act, struct task_page *page_out)
{
    const struct step_row *step = &act->token->row.awaited;
    struct run *run = &act->run;
    struct request_form form;
    *page_out = (struct task_page){.arguments = step->arguments};
    if (step->arguments_value != 0)
        TRY(wf_value_get(decide, run, step->arguments_value, &page_out->arguments));
    if (run->row.submission.size == 0 || !request_form_read(run->definition->value, &form) ||
        form.fields.size == 0)
        return PAWL_OK;

    page_out->schemas = form.fields;
    if (form.record.size > 0) {
        struct bytes context;
        TRY(wf_value_get(decide, run, run->row.context, &context));
        page_out->record = value_map_part(context, form.record);
    }
    return page_out->record.size > 0 ? PAWL_OK
                                     : wf_value_get(decide, run, run->row.input, &page_out->record);
}

static enum pawl_error revision_check(struct decide *decide, struct act *act)
{
    const struct bytes seen = decide->command->task.revision;
    struct task_page page;
    char revision[REVISION_BYTES];
    if (seen.size == 0)
        return PAWL_OK;

    TRY(page_find(decide, act, &page));
    TRY(wf_revision_compute(&page, decide->scratch, revision));
    if (bytes_equal(seen, bytes_string(revision)))
        return PAWL_OK;
    return wf_reject(
        decide, PAWL_E_CONFLICT, REASON(TASK_CHANGED),
        "the task shows other values than at revision \"%.*s\"; it is still open; read "
        "it again before you answer",
        TEXT_OF(seen));
}

/* Two approvals of a Parallel open together, when neither can name the other's approver yet. So a
 * designed task computes its `except` again for the answer. */
static enum pawl_error exclusion_check(struct decide *decide, struct act *act)
{
    struct run *run = &act->run;
    const struct template *with = wf_variables_reader(run, act->token, &act->token->row.awaited);
    if (with == NULL || !definition_is_designed(run->definition) ||
        wf_token_top(act->token)->input == 0)
        return PAWL_OK;

    const struct fault fault = decide->fault;
    struct human_task current;
    struct bytes arguments;
    struct place place;
    TRY(wf_place_of_input(decide, run, act->token, wf_token_top(act->token), &place));
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    enum pawl_error error = wf_render_data(decide, run, &place, with, &arguments);
    decide->fault = fault;
    if (error == PAWL_OK)
        error = wf_human_arguments_read(decide->arena, arguments, &current, NULL);
    if (error != PAWL_OK) /* the exclusions from its opening still hold */
        return error == PAWL_E_EXPRESSION || error == PAWL_E_INVALID ? PAWL_OK : error;

    struct human_task task = act->task;
    task.except = current.except;
    return wf_human_admit(wf_human_standing(&task, &act->viewer), &decide->decision->reason,
                          &decide->decision->diag);
}

static enum pawl_error complete(struct decide *decide, struct act *act)
{
    const struct command *asked = decide->command;
    const struct bytes data = asked->task.data.size > 0 ? asked->task.data : value_null;
    struct step_row step = act->token->row.awaited;
    struct command report = {
        .kind = CMD_STEP_REPORT,
        .report = {.run = act->run.id, .step = act->token->row.step, .outcome = REPORT_COMPLETED}};
    assert(wf_human_standing(&act->task, &act->viewer) == HUMAN_CANDIDATE);
    assert(act->task.by.size == 0 || bytes_equal(act->task.by, act->viewer.name));
    TRY(wf_run_define(decide, &act->run));
    TRY(exclusion_check(decide, act));
    TRY(revision_check(decide, act));
    TRY(data_check(decide, act, data));
    TRY(wf_human_output(decide, data, act->viewer.name, &report.report.output));
    act->task.by = decide->finished_by = act->viewer.name;
    act->task.decided_us = decide->context->now_us;
    TRY(wf_decision_put(decide, &act->run, &step, act->task, data));
    decide->command = &report;
    const enum pawl_error error = wf_report_take(decide, &act->run, act->token, &step);
    decide->command = asked;
    return error;
}

static enum pawl_error reassign(struct decide *decide, struct act *act)
{
    struct step_row *step = &act->token->row.awaited;
    struct journal_event event = {.kind = EV_HUMAN_TASK_REASSIGNED,
                                  .task = step->pointer,
                                  .original_task = step->name.pointer,
                                  .step = act->token->row.step,
                                  .by = act->viewer.name,
                                  .detail = decide->command->task.reason};
    TRY(wf_human_reassign(decide, &act->run, step, &act->task, &decide->command->task));
    const size_t begin = decide->scratch->size;
    pack_map(decide->scratch, 2);
    wf_human_names_pack(decide->scratch, "users", act->task.users);
    wf_human_names_pack(decide->scratch, "groups", act->task.groups);
    TRY(wf_scratch_take(decide, begin, &event.value));
    return wf_journal(decide, &act->run, &event);
}

/* Equal operations share an audit record, so that a large hand-over does not displace the log. */
static enum pawl_error operate(struct decide *decide, struct act *act)
{
    const struct msg_task_act *asked = &decide->command->task;
    const struct bytes space = act->run.row.namespace_name, claimant = act->task.by;
    if (asked->act == TASK_RELEASE) {
        TRY(claim_set(decide, act, bytes_of(NULL, 0), asked->reason));
        return claimant.size > 0
                   ? wf_audit_counted(decide, space, "task-released",
                                      wf_text(decide, "claimed by %.*s", TEXT_OF(claimant)),
                                      asked->reason)
                   : PAWL_OK;
    }
    TRY(reassign(decide, act));
    const struct bytes *first =
        asked->users.count > 0 ? asked->users.elements : asked->groups.elements;
    const struct bytes detail =
        wf_text(decide, "to %.*s%s", TEXT_OF(*first),
                asked->users.count + asked->groups.count > 1 ? " and others" : "");
    return wf_audit_counted(decide, space, "task-reassigned", detail, asked->reason);
}

static enum pawl_error answer_keep(struct decide *decide, const struct act *act)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    pack_map(out, 3);
    pack_pair_string(out, "id", decide->command->task.id);
    pack_pair_string(out, "state",
                     bytes_string(act->task.decided_us != 0 ? "completed"
                                  : act->task.by.size > 0   ? "claimed"
                                                            : "open"));
    pack_pair_string(out, "actor", act->viewer.name);
    TRY(wf_scratch_take(decide, begin, &decide->decision->answer));
    return wf_request_answer_keep(decide);
}

/* Request IDs are shared by all credentials, and another user's answer would report success. */
static enum pawl_error replay_check(struct decide *decide, struct act *act)
{
    struct decision *decision = decide->decision;
    if (bytes_equal(value_map_string(decision->answer, BYTES_LITERAL("actor")), act->viewer.name))
        return PAWL_OK;
    decision->answer = bytes_of(NULL, 0);
    TRY(task_find(decide, act));
    return wf_request_reject(decide, false, BYTES_LITERAL("by another user; nothing was changed"));
}

static bool is_permitted_act(const struct decide *decide, uint8_t act)
{
    if (is_operator(decide))
        return act == TASK_RELEASE || act == TASK_REASSIGN;
    if (decide->command->verb == VERB_REQUEST)
        return act == TASK_COMPLETE;
    return act >= TASK_CLAIM && act <= TASK_COMPLETE;
}

enum pawl_error wf_task_act(struct decide *decide)
{
    const struct msg_task_act *asked = &decide->command->task;
    const struct credential_row *by = decide->context->by;
    /* Only a scenario has no credential. */
    struct act act = {.viewer = {.name = BYTES_LITERAL("approver"), .is_admin = true}};
    bool is_answered;
    if (by != NULL)
        act.viewer = task_viewer_of(by);
    if (!is_permitted_act(decide, asked->act))
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID, "unknown operation on a task");
    TRY(wf_permit(decide, asked->namespace_name));
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return replay_check(decide, &act);
    TRY(task_find(decide, &act));
    assert(act.token != NULL && act.task.decided_us == 0);
    assert(act.token->row.awaited.is_human &&
           step_state_of(&act.token->row.awaited) == STEP_DETACHED);
    if (!is_operator(decide))
        TRY(lapsed_claim_release(decide, &act));
    if (!is_operator(decide) && act.task.by.size > 0 &&
        !bytes_equal(act.task.by, act.viewer.name) &&
        !(asked->act == TASK_RELEASE && act.viewer.is_admin))
        return wf_reject(decide, PAWL_E_CONFLICT,
                         REASON_WITH(decide->arena, TASK_CLAIMED, named_text("user", act.task.by)),
                         "the task is claimed by \"%.*s\"; nothing was changed; that user or an "
                         "operator can release it",
                         TEXT_OF(act.task.by));
    if (is_operator(decide))
        TRY(operate(decide, &act));
    else if (asked->act == TASK_COMPLETE)
        TRY(complete(decide, &act));
    else
        TRY(claim_set(decide, &act, asked->act == TASK_CLAIM ? act.viewer.name : bytes_of(NULL, 0),
                      bytes_of(NULL, 0)));
    TRY(wf_run_finish(decide, &act.run));
    return answer_keep(decide, &act);
}
