/* Errands: what one run wants of another (child.h), as a command of its own for that other one. */
#include "workflow/run/commands/errand.h"

#include "proto/messages/peer_messages.h"
#include "proto/reasons/legacy.h"
#include "workflow/rows/code/pages.h"
#include "workflow/rows/find.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/control/children.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/family.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/repetition/child_commit.h"
#include "workflow/run/reports/answer.h"
#include "workflow/run/reports/child_stop.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/retention.h"
#include "workflow/run/storage/unknown.h"

static const struct msg_fault cancelled = {.type = BYTES_INITIAL(PROBLEM_TYPE_CANCELLED),
                                           .status = 499,
                                           .title = BYTES_INITIAL("Cancelled"),
                                           .detail = BYTES_INITIAL("the workflow was cancelled"),
                                           .is_final = true};
static const struct bytes terminated = BYTES_INITIAL(LEGACY_TERMINATED);

/* These errors are final at every level above the child: a retry policy would repeat work that an
 * operator has ended, or an at-most-once step that may have run. */
static bool is_final_above(const struct problem *problem)
{
    return bytes_equal(problem->type, cancelled.type) ||
           problem_is(problem->type, PROBLEM_OUTCOME_UNKNOWN) ||
           (problem_is(problem->type, PROBLEM_RUNTIME) && legacy_is_termination(problem->detail));
}

static struct msg_fault fault_of(const struct errand *errand)
{
    struct problem problem;
    if (errand->status == RUN_FAULTED) {
        problem_unpack(errand->value, &problem);
        return (struct msg_fault){.type = problem.type,
                                  .status = (uint32_t)problem.status,
                                  .title = problem.title,
                                  .detail = problem.detail,
                                  .message = problem.message,
                                  .data = problem.data,
                                  .effect = (uint8_t)step_effect_parse(problem.effect),
                                  .is_final = is_final_above(&problem)};
    }
    if (errand->status == RUN_CANCELLED)
        return cancelled;
    if (errand->status == RUN_COMPLETED) /* the next attempt of the compensation recalls it */
        return (struct msg_fault){.type = problem_of(PROBLEM_RUNTIME).type,
                                  .detail = BYTES_LITERAL("the workflow has completed instead")};
    return (struct msg_fault){.type = problem_of(PROBLEM_RUNTIME).type,
                              .detail = errand->value.size > 0 ? errand->value : terminated,
                              .is_final = errand->status == RUN_TERMINATED};
}

/* step_out: NULL: the parent waits for it no more. */
static enum pawl_error awaited_find(struct decide *decide, const struct parent *parent,
                                    const struct step_row **step_out)
{
    struct run_row row;
    *step_out = NULL;
    const enum pawl_error error = find_header(&decide->changes, parent->run, &row);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    uint32_t number = parent->step;
    TRY(pages_merge(&decide->changes, parent->run, &row,
                    (struct stub_filter){stub_has_step, &number, .is_unique = true}));
    const struct step_row *step = awaited_step(&row, parent->step);
    if (step != NULL && step_is_out_under(step, &parent->fence))
        *step_out = step;
    return PAWL_OK;
}

/* Doubt about a repeatable step stays in the child: above it, an effect forbids every retry. */
static enum pawl_error doubt_drop(struct decide *decide, const struct errand *errand,
                                  struct msg_fault *fault)
{
    if (fault->effect != EFFECT_UNKNOWN)
        return PAWL_OK;

    struct run_row child;
    struct id128 id;
    const enum pawl_error error =
        find_child(&decide->changes, errand->parent.run, errand->child, &id, &child);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    if (wf_work_is_repeatable(&child))
        fault->effect = EFFECT_UNSTATED;
    return PAWL_OK;
}

/* A `catch` in the child may have replaced or handled the error of an unrepeatable step. */
static enum pawl_error effect_add(struct decide *decide, const struct errand *errand,
                                  struct msg_fault *fault)
{
    enum step_effect effect;
    TRY(wf_child_effect_find(decide, errand->parent.run, errand->child, &effect));
    if (effect > fault->effect)
        fault->effect = (uint8_t)effect;
    return PAWL_OK;
}

/* The step of its parent ends with it, if that still waits for it. */
static enum pawl_error report_take(struct decide *decide, const struct errand *errand)
{
    const struct parent *parent = &errand->parent;
    const struct step_row *step;
    TRY(awaited_find(decide, parent, &step));
    if (step == NULL || (errand->status == RUN_RUNNING && !step->is_undo))
        return PAWL_OK;

    /* There is nothing to compensate in an irrevocable child, however it continues. */
    const bool is_done = step->is_undo ? errand->status == RUN_CANCELLED || errand->is_irrevocable
                                       : errand->status == RUN_COMPLETED;
    struct command report = {.kind = CMD_STEP_REPORT,
                             .session = errand->child,
                             .leaves_undos = errand->leaves_undos,
                             .is_stopping = errand->is_stopping,
                             .leaves_work = errand->leaves_work,
                             .has_committed = errand->has_committed,
                             .is_irrevocable = errand->is_irrevocable,
                             .is_terminated = errand->status == RUN_TERMINATED,
                             .report = {.run = parent->run,
                                        .step = parent->step,
                                        .fence = parent->fence,
                                        .outcome = is_done ? REPORT_COMPLETED : REPORT_FAILED}};
    if (!is_done)
        report.report.fault = fault_of(errand);
    else if (!step->is_undo)
        report.report.output = errand->value;

    struct msg_fault *fault = &report.report.fault;
    TRY(doubt_drop(decide, errand, fault));
    if (!step->is_undo)
        TRY(effect_add(decide, errand, fault));
    fault->is_final |= fault->effect != EFFECT_UNSTATED || errand->is_irrevocable;
    return wf_decide_instead(decide, &report, wf_report);
}

/* The key is that of no step. It only gives an operator a name by which to settle the entry. */
static enum pawl_error unstarted_list(struct decide *decide, struct run *parent,
                                      const struct errand *errand)
{
    char run[37], child[37];
    id128_format(parent->id, run);
    id128_format(errand->child, child);
    const struct unknown_step entry = {.task = errand->task,
                                       .type = errand->type,
                                       .key = wf_text(decide, "%s/child/%s", run, child),
                                       .cause = LISTED_UNSTARTED};

    TRY(wf_unknown_add(decide, parent, &entry));
    return wf_unknowns_store(decide, parent);
}

/* Nobody waits for it, so its parent lists it, and records why it was rejected and its input. It
 * does not wait for a quota, because its parent may be what uses that up. */
static enum pawl_error refusal_note(struct decide *decide, const struct errand *errand)
{
    const struct journal_event event = {.kind = EV_START_REFUSED,
                                        .task = errand->task,
                                        .type = errand->type,
                                        .session = errand->child,
                                        .value = errand->value,
                                        .detail =
                                            wf_text(decide, "%s", decide->decision->diag.text)};
    struct run run;
    const enum pawl_error error = wf_run_load_header(decide, errand->parent.run, &run);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    TRY(wf_journal(decide, &run, &event));
    TRY(wf_journal_write(decide, &run));
    if (decide->context->level >= LEVEL_KEPT_STARTS)
        TRY(unstarted_list(decide, &run, errand));
    return wf_header_put(decide, run.id, &run.row, false);
}

/* A parent that has stopped waiting does not hear that its child never began, and may want it
 * undone: a request without a run says that there is nothing to undo. */
static enum pawl_error unbegun_note(struct decide *decide, struct id128 child)
{
    const struct request_row request = {.kind = CMD_TIMER_FIRE};
    TRY(changes_put_row(&decide->changes, TABLE_REQUEST, key_run(decide->arena, child),
                        &schema_request_row, &request, false));
    return wf_request_expire(decide, child);
}

/* It cannot begin with that input, or has no room: its parent hears why, as if it had failed of
 * that. */
static enum pawl_error start_refused(struct decide *decide, const struct errand *errand,
                                     enum pawl_error refusal)
{
    struct errand report = *errand;
    const struct step_row *step;
    if (refusal == PAWL_E_QUOTA)
        TRY(wf_quota_miss(decide, wf_child_name(errand).namespace_name));
    if (errand->parent.step == 0)
        return refusal_note(decide, errand);
    TRY(awaited_find(decide, &errand->parent, &step));
    if (step == NULL)
        return unbegun_note(decide, errand->child);
    (void)wf_fault(decide, refusal == PAWL_E_QUOTA ? PROBLEM_QUOTA : PROBLEM_VALIDATION, "%s",
                   decide->decision->diag.text);
    if (refusal == PAWL_E_EXISTS)
        decide->fault.problem.status = pawl_error_http(refusal);
    TRY(wf_fault_pack(decide, bytes_of(NULL, 0)));
    report.status = RUN_FAULTED;
    report.value = decide->fault.value;
    return report_take(decide, &report);
}

/* Another namespace may have taken its consent back by now: then the decision's diag says so. */
static enum pawl_error consent_check(struct decide *decide, const struct errand *errand,
                                     enum pawl_error *refusal_out)
{
    const struct child_name child = wf_child_name(errand);
    struct bytes type;
    *refusal_out = PAWL_OK;
    if (bytes_equal(child.namespace_name, errand->namespace_name))
        return PAWL_OK;
    const enum pawl_error error = wf_child_type(decide, errand->namespace_name, child, &type);
    if (error != PAWL_E_EXPRESSION)
        return error;
    const struct bytes why = decide->fault.problem.detail;
    *refusal_out =
        diag_fail(&decide->decision->diag, error, "%.*s", (int)why.size, (const char *)why.data);
    return PAWL_OK;
}

static enum pawl_error start_take(struct decide *decide, const struct errand *errand)
{
    enum pawl_error refusal;
    const struct child_name child = wf_child_name(errand);
    struct parent parent = errand->parent;
    if (child.name.size == 0)
        return PAWL_E_CORRUPT;
    TRY(consent_check(decide, errand, &refusal));
    if (refusal != PAWL_OK)
        return start_refused(decide, errand, refusal);
    struct bytes baggage = errand->baggage;
    if (!bytes_equal(child.namespace_name, errand->namespace_name)) {
        parent.priority = 0;         /* who goes first there is not for others to say */
        baggage = bytes_of(NULL, 0); /* that namespace has other readers */
    }
    const struct command start = {
        .kind = CMD_START,
        .request = errand->child,
        .parent = parent,
        .started_by = &(struct run_starter){errand->started_by, errand->starter_subject,
                                            errand->workflow_id, errand->co_starters},
        .start = {.namespace_name = child.namespace_name,
                  .definition = child.name,
                  .version = child.version,
                  .workflow_id = errand->child_id,
                  .baggage = baggage,
                  .input = errand->value}};
    TRY(wf_decide_if_allowed(decide, &start, wf_start, &refusal));
    return refusal != PAWL_OK ? start_refused(decide, errand, refusal) : PAWL_OK;
}

/* The child, if it has ever begun and is still known. Its workflow id may name another run by now;
 * its request is kept as long as it is. */
static enum pawl_error child_load(struct decide *decide, const struct errand *errand,
                                  struct run *run)
{
    struct request_row request;
    TRY(changes_get_row(&decide->changes, TABLE_REQUEST, key_run(decide->arena, errand->child),
                        &schema_request_row, &request));
    if (id128_is_none(request.run))
        return PAWL_E_NOT_FOUND;
    TRY(wf_run_load(decide, request.run, run));
    return bytes_equal(run->row.namespace_name, wf_child_name(errand).namespace_name)
               ? PAWL_OK
               : PAWL_E_NOT_FOUND;
}

/* A fork cannot adopt a child whose start is still on its way (wf_children_adopt). It becomes the
 * parent here, when it asks for the compensation. */
static enum pawl_error parent_set(struct decide *decide, struct run *run, struct parent parent)
{
    if (!id128_equal(run->row.parent.run, parent.run))
        TRY(wf_unknowns_transfer(decide, run->id, &run->row, parent.run));
    run->row.parent = parent;
    return PAWL_OK;
}

/* End it as a person would. is_refused_out: it goes on as it is, and only its parent has changed;
 * the decision's diag says why. */
static enum pawl_error child_end(struct decide *decide, struct run *run, enum control_act act,
                                 bool *is_refused_out)
{
    const struct command *asked = decide->command;
    const struct parent parent = run->row.parent;
    const bool is_stop_awaited = run->row.is_stop_awaited;
    const bool is_given_up = wf_work_is_given_up(&run->row);
    const struct command command = {
        .kind = CMD_CONTROL,
        .parent.run = parent.run,
        .control = {.act = (uint8_t)act,
                    .run = run->id,
                    .namespace_name = run->row.namespace_name,
                    .reason = BYTES_LITERAL("the workflow that runs this one ends it")}};
    decide->command = &command;
    const enum pawl_error error = wf_control_carry_out(decide, run);
    decide->command = asked;
    *is_refused_out = error == PAWL_E_CONFLICT;
    if (!*is_refused_out)
        return error;
    wf_decision_forget(decide);
    TRY(wf_run_load(decide, run->id, run));
    TRY(parent_set(decide, run, parent));
    run->row.is_stop_awaited = is_stop_awaited;
    wf_work_give_up(&run->row, is_given_up);
    return wf_header_put(decide, run->id, &run->row, false);
}

static enum pawl_error end_take(struct decide *decide, const struct errand *errand)
{
    struct run run;
    bool is_refused;
    const enum pawl_error error = child_load(decide, errand, &run);
    if (error == PAWL_E_NOT_FOUND || (error == PAWL_OK && wf_has_stopped(&run.row)))
        return errand->is_stopping ? wf_child_stop(decide, errand) : PAWL_OK;
    TRY(error);
    run.row.is_stop_awaited |= errand->is_stopping;
    wf_work_give_up(&run.row, errand->is_stopping);
    if (!run_status_is_open(run.row.status))
        return wf_header_put(decide, run.id, &run.row, false);
    if (errand->parent.step == 0) /* else the parent's own cancel is deferred until the report */
        run.row.parent.step = 0;
    return child_end(decide, &run,
                     errand->kind == ERRAND_TERMINATE ? CONTROL_TERMINATE : CONTROL_CANCEL,
                     &is_refused);
}

/* It has nothing to undo, or cannot: status is as how it would end otherwise. */
static enum pawl_error undo_answer(struct decide *decide, struct run *run, enum run_status status,
                                   const char *why)
{
    TRY(wf_child_report(decide, run, status,
                        why == NULL ? bytes_of(NULL, 0)
                                    : wf_text(decide, "nothing of it was undone: %s", why)));
    if (run->undo_count == 0)
        run->row.parent.step = 0;
    return wf_header_put(decide, run->id, &run->row, false);
}

static enum pawl_error undo_closed(struct decide *decide, struct run *run)
{
    bool is_refused, have_work;
    if (run->row.status == RUN_TERMINATED)
        return undo_answer(decide, run, RUN_TERMINATED, "the workflow was terminated");
    TRY(wf_children_have_work(decide, run->id, &run->failed, &have_work));
    if (run->undo_count == 0 && !have_work)
        return undo_answer(decide, run, RUN_CANCELLED, NULL);
    if (run->row.status == RUN_COMPLETED)
        TRY(wf_run_recall(decide, run, &is_refused));
    else
        TRY(child_end(decide, run, CONTROL_CANCEL, &is_refused));
    return is_refused ? undo_answer(decide, run, RUN_TERMINATED, decide->decision->diag.text)
                      : PAWL_OK;
}

/* There is no such run: its parent alone is left to be told. */
static enum pawl_error undo_missed(struct decide *decide, const struct errand *errand)
{
    struct errand report = *errand;
    struct request_row request;
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_REQUEST, key_run(decide->arena, errand->child),
                        &schema_request_row, &request);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);
    const bool is_unbegun = error == PAWL_OK && id128_is_none(request.run);
    report.status = is_unbegun ? RUN_CANCELLED : RUN_TERMINATED;
    report.value = BYTES_LITERAL("nothing of it was undone: the workflow was deleted");
    return report_take(decide, &report);
}

static enum pawl_error undo_take(struct decide *decide, const struct errand *errand)
{
    struct run run;
    bool is_refused;
    const enum pawl_error error = child_load(decide, errand, &run);
    if (error == PAWL_E_NOT_FOUND)
        return undo_missed(decide, errand);
    TRY(error);
    TRY(parent_set(decide, &run, errand->parent));
    if (run_status_is_open(run.row.status) && run_is_irrevocable(&run.row))
        return undo_answer(decide, &run, RUN_RUNNING, NULL);
    return run_status_is_open(run.row.status) ? child_end(decide, &run, CONTROL_CANCEL, &is_refused)
                                              : undo_closed(decide, &run);
}

/* decide->command is a retry of a child that has failed, in the name of its parent. */
static enum pawl_error child_retry(struct decide *decide)
{
    struct run run;
    TRY(wf_run_load(decide, decide->command->control.run, &run));
    run.row.parent = decide->command->parent;
    wf_work_give_up(&run.row, false);
    return wf_control_carry_out(decide, &run);
}

/* refusal_out: PAWL_OK, or the decision's diag says why it does not go on. */
static enum pawl_error failed_retry(struct decide *decide, const struct errand *errand,
                                    const struct run *run, enum pawl_error *refusal_out)
{
    const struct command command = {
        .kind = CMD_CONTROL,
        .parent = run->row.parent,
        .control = {.act = CONTROL_RETRY,
                    .repeats = errand->repeats,
                    .run = run->id,
                    .namespace_name = run->row.namespace_name,
                    .reason = BYTES_LITERAL("the workflow that runs this one goes on")}};
    TRY(consent_check(decide, errand, refusal_out));
    if (*refusal_out != PAWL_OK)
        return PAWL_OK;
    return wf_decide_if_allowed(decide, &command, child_retry, refusal_out);
}

/* Its parent waits for it again. If it cannot go on, the step fails for good: a try must not begin
 * another child in its place. */
static enum pawl_error retry_take(struct decide *decide, const struct errand *errand)
{
    struct run run;
    struct id128 id;
    enum pawl_error refusal;
    char text[37];
    const enum pawl_error error =
        find_child(&decide->changes, errand->parent.run, errand->child, &id, &run.row);
    if (error == PAWL_E_NOT_FOUND) {
        struct errand report = *errand;
        report.status = RUN_TERMINATED;
        report.value = BYTES_LITERAL("the workflow was deleted");
        report.leaves_work = true;
        return report_take(decide, &report);
    }
    TRY(error);
    TRY(wf_run_load(decide, id, &run));
    /* This parks the errand. It must not overtake a parked cancel, which would unlink the child. */
    if (run.row.is_quarantined)
        return wf_run_define(decide, &run);

    const uint8_t priority = run.row.parent.priority;
    run.row.parent = errand->parent;
    run.row.parent.priority = priority;
    wf_work_give_up(&run.row, false);
    if (run.failed.count > 0) {
        TRY(failed_retry(decide, errand, &run, &refusal));
        if (refusal == PAWL_OK)
            return PAWL_OK;
        id128_format(errand->child, text);
        TRY(wf_child_report(decide, &run, RUN_TERMINATED,
                            wf_text(decide, "the workflow %s cannot go on: %s", text,
                                    decide->decision->diag.text)));
    } else if (!run_status_is_open(run.row.status)) {
        TRY(wf_child_ended(decide, &run));
    }
    return wf_header_put(decide, id, &run.row, false);
}

static enum pawl_error outcomes_take(struct decide *decide, const struct errand *errand)
{
    struct run parent;
    const enum pawl_error error = wf_run_load_header(decide, errand->parent.run, &parent);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    if (errand->leaves_work)
        wf_work_lasts(&parent);
    TRY(wf_unknown_of_child(decide, &parent, errand));
    TRY(wf_unknowns_store(decide, &parent));
    TRY(wf_expiry_renew(decide, parent.id, &parent.row));
    return wf_header_put(decide, parent.id, &parent.row, false);
}

enum pawl_error wf_errand(struct decide *decide, const struct errand *errand)
{
    switch ((enum errand_kind)errand->kind) {
    case ERRAND_START:
        return start_take(decide, errand);
    case ERRAND_CANCEL:
    case ERRAND_TERMINATE:
        return end_take(decide, errand);
    case ERRAND_UNDO:
        return undo_take(decide, errand);
    case ERRAND_RETRY:
        return retry_take(decide, errand);
    case ERRAND_REPORT:
        return report_take(decide, errand);
    case ERRAND_STOPPED:
        return wf_child_stop(decide, errand);
    case ERRAND_OUTCOMES:
        return outcomes_take(decide, errand);
    case ERRAND_ANSWER:
        return wf_answer(decide, errand);
    case ERRAND_DELETE:
        return wf_children_delete(decide, errand->value);
    }
    return PAWL_OK;
}
