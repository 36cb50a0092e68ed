/* What a person asks of one run: found, carried out, on the record with who asked and why, and
 * answered once for a request id. */
#include "workflow/run/control/control.h"

#include <stdio.h>

#include "proto/reasons/reasons.h"
#include "proto/repairs/repair_options.h"
#include "proto/value/counted.h"
#include "workflow/definition/analysis/counterpart.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/code/lineage.h"
#include "workflow/rows/derived/note.h"
#include "workflow/rows/find.h"
#include "workflow/rows/past.h"
#include "workflow/run/control/children.h"
#include "workflow/run/control/quarantine.h"
#include "workflow/run/control/settle.h"
#include "workflow/run/decision/audit.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/members.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/cancel_question.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/family.h"
#include "workflow/run/recovery/freeze.h"
#include "workflow/run/recovery/recovered.h"
#include "workflow/run/repair/consequences.h"
#include "workflow/run/repair/precondition.h"
#include "workflow/run/slots/slots.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/retention.h"
#include "workflow/run/throttle/id_queue.h"
#include "workflow/run/warnings/overdue.h"
#include "workflow/time/time.h"

static const struct act {
    const char *name;
    enum pawl_error (*carry_out)(struct decide *decide, struct run *run);
    uint8_t ends_as; /* enum run_status; 0: the run goes on */
    enum { FAILED_REFUSED, FAILED_GOES_ON, FAILED_STAYS } when_failed;
} acts[] = {
    [CONTROL_CANCEL] = {"cancel", wf_cancel, RUN_CANCELLED, FAILED_GOES_ON},
    [CONTROL_TERMINATE] = {"terminate", wf_terminate, RUN_TERMINATED, FAILED_REFUSED},
    [CONTROL_PAUSE] = {"pause", wf_pause, 0, FAILED_REFUSED},
    [CONTROL_RESUME] = {"resume", wf_unpause, 0, FAILED_REFUSED},
    [CONTROL_RETRY] = {"retry", wf_retry, 0, FAILED_GOES_ON},
    [CONTROL_SKIP] = {"skip", wf_skip, 0, FAILED_GOES_ON},
    [CONTROL_DELETE] = {"delete", NULL, RUN_FORGOTTEN, FAILED_REFUSED},
    [CONTROL_SET] = {"set", wf_set, 0, FAILED_STAYS},
    [CONTROL_MOVE] = {"move", wf_move, 0, FAILED_GOES_ON},
    [CONTROL_MIGRATE] = {"migrate", wf_migrate, 0, FAILED_STAYS},
    [CONTROL_GIVE_UP] = {"give up", wf_give_up, 0, FAILED_REFUSED},
    [CONTROL_DELETE_WITH_CHILDREN] = {"delete", NULL, RUN_FORGOTTEN, FAILED_REFUSED},
    [CONTROL_SKIP_SIGNALS] = {SKIP_SIGNALS_NAME, wf_skip_signals, 0, FAILED_STAYS},
    [CONTROL_SETTLE] = {"settle", wf_settle, 0, FAILED_STAYS},
    [CONTROL_WITHDRAW] = {"withdraw", wf_withdraw, 0, FAILED_REFUSED},
};

/* Finds whether the command continues a run that has failed. */
static enum pawl_error reopens(struct decide *decide, struct run *run, bool *reopens_out)
{
    const uint8_t act = decide->command->control.act;
    const bool has_failed = run->row.status == RUN_FAULTED;
    *reopens_out = has_failed && acts[act].when_failed == FAILED_GOES_ON;
    return has_failed && act == CONTROL_SETTLE ? wf_settle_reopens(decide, run, reopens_out)
                                               : PAWL_OK;
}

static enum pawl_error control_check(struct decide *decide)
{
    const struct msg_control *control = &decide->command->control;
    struct pawl_diag *diag = &decide->decision->diag;
    if (control->act >= sizeof acts / sizeof acts[0] || acts[control->act].name == NULL ||
        control->act == CONTROL_WITHDRAW)
        return diag_fail(diag, PAWL_E_INVALID, "unknown workflow operation");
    if (id128_is_none(control->run) && control->workflow_id.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "missing run id or workflow id");
    if (control->act == CONTROL_MIGRATE && control->version.size == 0)
        return diag_fail(diag, PAWL_E_INVALID, "missing target version");
    if (control->renews_compensations && control->act != CONTROL_MIGRATE)
        return diag_fail(diag, PAWL_E_INVALID, "only a migration can renew compensations");
    if (control->accepts_always && !control->accepts_doubt)
        return diag_fail(diag, PAWL_E_INVALID, "the option 'always' needs 'accept'");
    if (control->accepts_doubt && control->accepts_arguments)
        return diag_fail(diag, PAWL_E_INVALID, "a retry accepts a value or arguments, not both");
    if (control->keeps_approved && control->changes_approved)
        return diag_fail(diag, PAWL_E_INVALID, "approved values can be kept or changed, not both");
    if (control->visit.size > 0 && control_needs_descendants(control))
        return diag_fail(diag, PAWL_E_INVALID, "a deletion takes no visit");
    return PAWL_OK;
}

static enum pawl_error missed(struct decide *decide, struct bytes workflow_id, struct id128 id)
{
    char run[37];
    id128_format(id, run);
    if (!id128_is_none(id))
        return wf_reject(decide, PAWL_E_NOT_FOUND,
                         REASON_WITH(decide->arena, RUN_NOT_FOUND, named_string("run", run)),
                         "there is no run %s", run);
    return wf_reject(
        decide, PAWL_E_NOT_FOUND,
        REASON_WITH(decide->arena, WORKFLOW_NOT_FOUND, named_text("workflowId", workflow_id)),
        "there is no workflow \"%.*s\"", (int)workflow_id.size, (const char *)workflow_id.data);
}

enum pawl_error wf_run_find_header(struct decide *decide, struct bytes namespace_name,
                                   struct bytes workflow_id, struct id128 id, struct run *run_out)
{
    struct id128 found = id;
    enum pawl_error error = PAWL_OK;
    if (namespace_name.size == 0)
        namespace_name = BYTES_LITERAL("default");
    if (id128_is_none(id))
        error = find_addressed(&decide->changes, namespace_name, workflow_id, &found);
    else
        error = find_under_id(&decide->changes, id, workflow_id);
    if (error == PAWL_OK)
        error = wf_run_load_header(decide, found, run_out);
    if (error == PAWL_OK && !bytes_equal(run_out->row.namespace_name, namespace_name))
        error = PAWL_E_NOT_FOUND;
    return error == PAWL_E_NOT_FOUND ? missed(decide, workflow_id, id) : error;
}

enum pawl_error wf_run_find(struct decide *decide, struct bytes namespace_name,
                            struct bytes workflow_id, struct id128 id, struct run *run_out)
{
    TRY(wf_run_find_header(decide, namespace_name, workflow_id, id, run_out));
    return wf_run_load_pages(decide, run_out);
}

enum pawl_error wf_started_run_follow(struct decide *decide, struct bytes namespace_name,
                                      struct bytes workflow_id, struct id128 started,
                                      struct id128 *id)
{
    if (!id128_is_none(*id) || id128_is_none(started))
        return PAWL_OK;

    const enum pawl_error error =
        find_in_lineage(&decide->changes, namespace_name, workflow_id, started, id);
    return error == PAWL_E_NOT_FOUND ? missed(decide, workflow_id, started) : error;
}

/* A client that erases data must not take an archived run for one that is gone. */
static enum pawl_error missed_deletion_explain(struct decide *decide, struct bytes namespace_name)
{
    struct retention_row retention;
    TRY(wf_retention_get(decide, namespace_name, &retention));
    if (!wf_may_have_archived(&retention, 0))
        return PAWL_E_NOT_FOUND;

    const struct pawl_diag miss = decide->decision->diag;
    return wf_reject(
        decide, PAWL_E_NOT_FOUND,
        REASON_ADD(decide->arena, decide->decision->reason, named_flag("archiveNotSearched", true)),
        "%s in the cluster, but it may be in the namespace's archive", miss.text);
}

/* Finds the run that a client's command addresses. */
static enum pawl_error addressed_find(struct decide *decide, struct run *run_out)
{
    const struct msg_control *control = &decide->command->control;
    const struct bytes namespace_name =
        control->namespace_name.size > 0 ? control->namespace_name : BYTES_LITERAL("default");
    struct id128 started, id = control->run;
    TRY(control_started_run(control, &started, &decide->decision->diag));

    enum pawl_error error =
        wf_started_run_follow(decide, namespace_name, control->workflow_id, started, &id);
    if (error == PAWL_OK)
        error = wf_run_find(decide, namespace_name, control->workflow_id, id, run_out);
    return error == PAWL_E_NOT_FOUND && acts[control->act].ends_as == RUN_FORGOTTEN
               ? missed_deletion_explain(decide, namespace_name)
               : error;
}

/* How many things are left to be undone before the run has ended. */
static size_t undoing_count(const struct run *run)
{
    size_t count = 0;
    for (size_t i = 0; i < run->undo_count; i++)
        count += !run->undos[i].is_commit;

    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        if (token->row.undoing.is_for_cancel || token->row.undoing.is_for_fault)
            return count;
    return run_is_being_cancelled(&run->row) ? count : 0;
}

/* Returns whether the run stays open only to finish its cancel. */
static bool is_cancelling(const struct run *run)
{
    bool is_so = run_is_being_cancelled(&run->row);
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        is_so |= token->row.undoing.is_for_cancel;
    return is_so && run_status_is_open(run->row.status);
}

/* Counts the compensations at which the cancel pauses to ask whether their step has happened. */
static size_t undecided_count(const struct run *run)
{
    size_t count = 0;
    for (size_t i = 0; i < run->undo_count; i++)
        count += run->undos[i].is_unknown && !run->undos[i].is_commit;
    return count;
}

/* When the first limit of a task, or of the workflow, ends; 0: there is none. */
static uint64_t limit_us(const struct run *run)
{
    uint64_t first_us = 0;
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        for (uint32_t i = 0; i < token->frame_count; i++)
            if (token->frames[i].timeout_timer != 0 &&
                (first_us == 0 || token->frames[i].timeout_us < first_us))
                first_us = token->frames[i].timeout_us;
    return first_us;
}

static void setting_pack(struct buffer *out, const char *key, const struct setting *setting)
{
    pack_text(out, key);
    pack_map(out, 2);
    pack_text(out, "before");
    pack_value(out, setting->before);
    pack_text(out, "after");
    pack_value(out, setting->after);
}

static void warning_pack(struct buffer *out, const struct run *run)
{
    pack_text(out, "warning");
    pack_map(out, 2);
    pack_pair_string(out, "reason", bytes_string(run->warning.reason));
    pack_pair_string(out, "message", run->warning.message);
}

static bool is_child_running(const struct token *token)
{
    return token->row.awaited.is_child && step_state_of(&token->row.awaited) == STEP_OUT;
}

/* Returns the number of awaited children that keep running although the run was just paused. */
static uint32_t unpaused_count(const struct decide *decide, const struct run *run)
{
    uint32_t count = 0;
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        count += is_child_running(token);
    return decide->command->control.act == CONTROL_PAUSE ? count : 0;
}

static void unpaused_pack(struct buffer *out, const struct run *run, uint32_t count)
{
    pack_text(out, "awaitedChildren");
    pack_array(out, count);
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        const struct step_row *step = &token->row.awaited;
        const struct errand child = {.namespace_name = run->row.namespace_name, .type = step->type};
        if (!is_child_running(token))
            continue;
        pack_map(out, 2);
        pack_pair_string(out, "namespace", wf_child_name(&child).namespace_name);
        pack_pair_id(out, "workflowId", step->session);
    }
}

static void counts_pack(struct buffer *out, const struct decide *decide, const struct run *run)
{
    pack_optional_unsigned(out, "discardedSignals", run->discarded_signal_count);
    pack_optional_unsigned(out, "discardedCompensations", run->discarded_compensation_count);
    if (decide->descendants != NULL)
        pack_optional_unsigned(out, "unsettledChildCount", decide->descendants->unsettled_count);
    if (!id128_is_none(run->release) && !decide->command->control.is_dry_run)
        pack_pair_id(out, "batch", run->release);
    pack_optional_unsigned(out, "renewedCompensations", run->renewed_count);
    pack_optional_unsigned(out, "outdatedCompensations", run->outdated_count);
}

/* Passes on what query/effects/lasting_work.h has found. A failed scan fails no dry run. */
static void lasting_work_pack(struct buffer *out, const struct command *command)
{
    const struct bytes found = command->past.found;
    if (command->past.error != PAWL_OK) {
        pack_optional_flag(out, "lastingWorkPartial", true);
    } else if (found.size > 0) {
        pack_optional_value(out, "lastingWork", value_map_part(found, BYTES_LITERAL("tasks")));
        pack_optional_flag(out, "lastingWorkPartial",
                           value_map_is_true(found, BYTES_LITERAL("isPartial")));
    }
}

/* What a person has changed is only shown before it is: the answer is kept. */
static enum pawl_error answer_make(struct decide *decide, const struct run *run)
{
    struct buffer *out = decide->scratch;
    const bool is_shown = decide->command->control.is_dry_run;
    const uint32_t unpaused = unpaused_count(decide, run);
    const bool is_deleted = run->row.status == RUN_FORGOTTEN;
    const uint32_t unknown =
        is_deleted ? wf_owed_work(&run->row).counts[OWED_OUTCOMES] : run->row.unknown_count;

    const struct counted answer = counted_map(out);
    pack_pair_id(out, "run", run->id);
    pack_pair_string(out, "workflowId", run->row.workflow_id);
    pack_text(out, "status");
    pack_text(out, run_status_name(run->row.status));
    pack_pair_unsigned(out, "toUndo", undoing_count(run));
    time_pair_pack(out, "limitAt", limit_us(run));

    pack_optional_unsigned(out, "children", run->told_count);
    pack_optional_unsigned(out, "draining",
                           run->row.is_cancel_deferred ? 1 : wf_draining_count(run));
    pack_optional_flag(out, "committed",
                       decide->command->control.act == CONTROL_CANCEL && run->row.has_committed);
    pack_optional_flag(out, "kept",
                       decide->command->control.act == CONTROL_CANCEL && run->row.is_cancel_kept);
    if (decide->command->control.act == CONTROL_CANCEL && is_cancelling(run)) {
        pack_optional_flag(out, "cancelling", true);
        pack_optional_unsigned(out, "undecidedCompensations", undecided_count(run));
    }
    pack_optional_unsigned(out, "unknownOutcomes", unknown);
    if (!is_deleted)
        pack_optional_unsigned(out, "noteCount", run_note_count(&run->row));
    if (unpaused > 0)
        unpaused_pack(out, run, unpaused);
    if (decide->descendants != NULL)
        descendants_pack(out, decide->descendants);
    counts_pack(out, decide, run);

    if (is_shown && run->variables_set.after.size > 0)
        setting_pack(out, "variables", &run->variables_set);
    if (is_shown && run->input_set.after.size > 0)
        setting_pack(out, "input", &run->input_set);
    if (decide->command->control.act == CONTROL_MIGRATE)
        pack_pair_string(out, "version", run->row.version);
    if (is_shown)
        pack_optional_value(out, "tasks", run->mapping);
    pack_optional_value(out, "collected", run->collected);
    pack_optional_value(out, "outdatedSteps", run->outdated_steps);
    if (is_shown && decide->command->control.act == CONTROL_CANCEL)
        lasting_work_pack(out, decide->command);
    wf_consequences_pack(out, run->consequences);
    if (run->warning.reason != NULL)
        warning_pack(out, run);
    pack_optional_flag(out, "dataUnchecked", run->is_unchecked);

    counted_close(answer);
    return wf_scratch_take(decide, answer.head, &decide->decision->answer);
}

enum pawl_error wf_refuse_ended(struct decide *decide, const struct run *run)
{
    if (run->row.status == RUN_FAULTED)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(RUN_FAULTED),
                         "the run has failed; use retry, skip or move to continue it");
    static const char *const how[] = {[RUN_COMPLETED] = "has completed",
                                      [RUN_TERMINATED] = "was terminated",
                                      [RUN_CANCELLED] = "was cancelled"};
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, RUN_FINISHED,
                                 named_string("status", run_status_name(run->row.status))),
                     "the run %s and cannot be changed any more", how[run->row.status]);
}

/* Its history goes on behind what the asker has seen of it; places are index-ordinal-count. */
static bool has_gone_on(const struct msg_control *control, const struct run_row *row)
{
    char last[48];
    snprintf(last, sizeof last, "%llu-%u-", (unsigned long long)row->last_index, row->last_ordinal);
    return control->seen.size > 0 && !bytes_have_prefix(control->seen, bytes_string(last));
}

/* Its rows go as soon as they are found (query/scan/expired.c). */
static enum pawl_error run_delete(struct decide *decide, struct run *run)
{
    bool is_needed;
    if (run_status_is_open(run->row.status))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(RUN_OPEN),
                         "the run has not finished; cancel or terminate it first");
    if (has_gone_on(&decide->command->control, &run->row))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(RUN_CHANGED),
                         "the run has changed since it was read; it was not deleted");
    TRY(wf_child_is_needed(decide, run->id, &run->row, &is_needed));
    if (is_needed)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(NEEDED_BY_PARENT),
                         "its parent workflow may still compensate it; delete the parent first");
    if (decide->command->control.is_archived) {
        TRY(wf_audit_hourly(decide, run->row.namespace_name, "workflows-archived"));
        TRY(wf_retention_note_archiving(decide, run->row.namespace_name));
    } else {
        TRY(wf_audit_with_reason(decide, run->row.namespace_name, "workflow-deleted",
                                 run->row.workflow_id,
                                 decide->command->control.reason)); /* its history goes with it */
    }
    const struct owed_work owed = wf_owed_work(&run->row);
    run->discarded_signal_count = owed.counts[OWED_SIGNALS];
    run->discarded_compensation_count = owed.counts[OWED_COMPENSATIONS];
    return wf_run_delete(decide, run);
}

bool wf_has_fault(const struct run *run)
{
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        if (token->row.undoing.is_for_fault)
            return true;
    return run->row.status == RUN_FAULTED;
}

/* A run that has failed goes on, if that comes to anything. */
static enum pawl_error failed_mend(struct decide *decide, struct run *run, const struct act *act)
{
    TRY(wf_run_reopen(decide, run));
    if (act != &acts[CONTROL_CANCEL])
        TRY(wf_slot_reclaim(decide, run));
    const struct bytes link_warning = run->warning.message;
    TRY(act->carry_out(decide, run));

    /* An answer has only one warning, and the command's own must not hide that of the link. */
    if (link_warning.size > 0 && !bytes_equal(run->warning.message, link_warning))
        run->warning.message =
            wf_text(decide, "%.*s; %.*s", TEXT_OF(run->warning.message), TEXT_OF(link_warning));

    for (const struct token *token = run->tokens; token != NULL && run->row.is_held;
         token = token->next)
        if (token->may_have_run && branch_place(&token->row) == BRANCH_CALLING)
            return wf_reject(decide, PAWL_E_CONFLICT, REASON(OUTCOME_UNDECIDED),
                             "'%.*s' %s: skip it first, or have it tried again by its name",
                             TEXT_OF(token->row.awaited.pointer),
                             token->row.awaited.is_at_most_once
                                 ? "may run at most once, and may have"
                                 : "has taken effect");
    if (run->row.is_held) {
        TRY(wf_repeated_stop(decide, run));
        TRY(wf_unpause(decide, run));
    }
    TRY(wf_advance(decide, run));
    return wf_has_fault(run) ? wf_refuse_fault(decide, "the run would fail again at once")
                             : PAWL_OK;
}

/* Else it would have to be helped on again, and again. */
static enum pawl_error refuse_again(struct decide *decide, const struct run *run)
{
    return wf_reject(
        decide, PAWL_E_CONFLICT, REASON(WOULD_FAIL),
        "it would stop again immediately: %.*s; fix that first, or use skip or give-up",
        (int)run->stopped_by.size, (const char *)run->stopped_by.data);
}

/* The data that a person gives is on the record, the incident that is meant, and from which
 * version the run comes. */
static enum pawl_error given_pack(struct decide *decide, const struct run *run,
                                  struct bytes *value_out)
{
    const struct msg_control *control = &decide->command->control;
    struct buffer *out = decide->scratch;
    const struct counted given = counted_map(out);
    if (control->act == CONTROL_MIGRATE) {
        pack_pair_string(out, "from", run->row.version);
        pack_pair_string(out, "to", control->version);
        pack_optional_flag(out, "byBlock", definition_is_designed(run->definition));
    }
    pack_optional_unsigned(out, "incident", control->incident);
    pack_optional_string(out, "signals", control->signals);
    pack_optional_value(out, "variables", control->variables);
    pack_optional_value(out, "input", control->input);
    pack_optional_value(out, "map", control->map);
    pack_optional_value(out, "recovered", wf_recovered(decide));
    pack_optional_flag(out, "renewCompensations", control->renews_compensations);
    pack_optional_flag(out, "renewDeadlines", control->renews_deadlines);
    pack_optional_flag(out, "renewDeadline", control->continues_overdue);
    pack_optional_flag(out, "keepApproved", control->keeps_approved);
    pack_optional_flag(out, "changeApproved", control->changes_approved);
    pack_optional_flag(out, "leaveEmpty", control->leaves_empty);
    pack_optional_flag(out, "skipApprovals", control->skips_approvals);
    pack_optional_flag(out, "newKey", control->renews_key);
    pack_optional_flag(out, "acceptArguments", control->accepts_arguments);
    pack_optional_flag(out, "accept", control->accepts_doubt);
    pack_optional_flag(out, "always", control->accepts_always);
    pack_optional_string(out, "cause", control->cause);
    pack_optional_flag(out, "sparesUnknown", wf_retry_spares_unknown(decide, run));
    pack_optional_flag(out, "repeat", control->repeats);

    const uint32_t count = counted_close(given);
    TRY(wf_scratch_take(decide, given.head, value_out));
    if (count == 0)
        *value_out = bytes_of(NULL, 0);
    return PAWL_OK;
}

static enum pawl_error drain_check(struct decide *decide, const struct run *run,
                                   const struct act *act)
{
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        if (branch_is_in_drain(&token->row) &&
            (act == &acts[CONTROL_MOVE] || act == &acts[CONTROL_MIGRATE]))
            return wf_reject(decide, PAWL_E_CONFLICT, REASON(RUN_DRAINING),
                             "cannot %s the run while it waits for running steps or compensations "
                             "to finish; nothing was changed; wait, or skip them",
                             act->name);
    return PAWL_OK;
}

/* These repairs mean the question of a deferred cancel, unless they name something else. */
static enum pawl_error question_check(struct decide *decide, const struct run *run)
{
    const struct msg_control *control = &decide->command->control;
    const bool is_repair = control->act == CONTROL_RETRY || control->act == CONTROL_SKIP ||
                           control->act == CONTROL_GIVE_UP;
    const bool means_question = control->incident != 0
                                    ? control->incident == run->row.question_incident
                                    : control->task.size == 0;
    return is_repair && means_question ? wf_cancel_question_check(decide, run) : PAWL_OK;
}

enum pawl_error wf_control_again(struct decide *decide, struct run *run)
{
    const struct act *act = &acts[decide->command->control.act];
    bool goes_on;
    TRY(reopens(decide, run, &goes_on));
    TRY(drain_check(decide, run, act));
    TRY(goes_on ? failed_mend(decide, run, act) : act->carry_out(decide, run));
    return wf_advance(decide, run);
}

uint8_t wf_control_named(struct bytes name)
{
    uint8_t act = sizeof acts / sizeof acts[0];
    while (--act > 0)
        if (acts[act].carry_out != NULL && bytes_equal(bytes_string(acts[act].name), name))
            break;
    return act;
}

/* A queued run can also leave a quarantine. */
static enum pawl_error queued_check(struct decide *decide, const struct run *run,
                                    const struct act *act)
{
    const bool is_pause = act == &acts[CONTROL_PAUSE];
    if (act->ends_as != 0 || act == &acts[CONTROL_MIGRATE] ||
        (run->row.is_quarantined && !is_pause))
        return PAWL_OK;
    return wf_id_queue_reject(decide, run, is_pause || act == &acts[CONTROL_RESUME]);
}

/* The state of a function is in its code, where the engine can neither see nor change it. */
static enum pawl_error function_check(struct decide *decide, const struct run *run,
                                      const struct act *act)
{
    const struct msg_control *control = &decide->command->control;
    const bool is_affected = control->act == CONTROL_MOVE || control->variables.size > 0;
    if (!run->definition->is_code || !is_affected)
        return PAWL_OK;
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(FOLLOWS_FUNCTION),
                     "cannot %s a run that follows a function; nothing was changed; retry or skip "
                     "its step, or correct the code",
                     control->variables.size > 0 ? "set the variables of" : act->name);
}

enum pawl_error wf_control_carry_out(struct decide *decide, struct run *run)
{
    const struct msg_control *control = &decide->command->control;
    const struct act *act = &acts[control->act];
    struct journal_event event = {.kind = EV_CONTROLLED,
                                  .task = control->task,
                                  .type = bytes_string(act->name),
                                  .by = wf_asker(decide, control->by),
                                  .session = decide->command->session,
                                  .detail = control->reason};
    if (act->ends_as == RUN_FORGOTTEN)
        return run_delete(decide, run);
    TRY(queued_check(decide, run, act));
    if (control->act == CONTROL_TERMINATE || control->act == CONTROL_PAUSE)
        TRY(wf_quarantine_with_version(decide, run));
    if (run->row.is_quarantined)
        return wf_quarantine_control(decide, run, &event);
    TRY(wf_members_permit_repair(decide, run->row.namespace_name, run->id, control));
    if (control->act == CONTROL_SETTLE && !run_status_is_open(run->row.status) &&
        run->failed.count == 0)
        return wf_settle_finished(decide, run, &event);
    const bool has_failed = run->row.status == RUN_FAULTED &&
                            (run->failed.count > 0 || control->act == CONTROL_SKIP_SIGNALS);
    bool goes_on = run->row.status == RUN_FAULTED && act->when_failed == FAILED_GOES_ON;
    if (!run_status_is_open(run->row.status) && !goes_on &&
        !(has_failed && act->when_failed == FAILED_STAYS))
        return wf_refuse_ended(decide, run);
    TRY(wf_run_define(decide, run));
    TRY(reopens(decide, run, &goes_on)); /* a settlement needs the definition for that */
    TRY(function_check(decide, run, act));
    TRY(question_check(decide, run));
    TRY(wf_quota_given(decide, run->row.namespace_name));
    const bool had_fault = wf_has_fault(run);
    const uint64_t overdue_us = wf_overdue_us(&run->row, run->definition);
    TRY(given_pack(decide, run, &event.value));
    if (goes_on && control->act == CONTROL_CANCEL)
        TRY(wf_run_rename(decide, run, &event.value));
    TRY(wf_journal(decide, run, &event));
    TRY(wf_control_again(decide, run));
    if (control->act == CONTROL_RETRY && run->stopped_by.size > 0)
        return refuse_again(decide, run);
    if (control->act == CONTROL_MIGRATE && wf_has_fault(run) && !had_fault)
        return wf_refuse_fault(decide, "the run would fail immediately under that version");
    TRY(wf_overdue_check(decide, run, overdue_us)); /* last, because a renewal cures only this */
    if (goes_on && control->act != CONTROL_CANCEL && run_status_is_open(run->row.status))
        TRY(wf_quota_reopen(decide, run->row.namespace_name));
    return wf_run_finish(decide, run);
}

/* What is asked for is so already. */
static bool is_so(const struct decide *decide, const struct run *run, const struct act *act)
{
    const struct msg_control *control = &decide->command->control;
    return run->row.status == act->ends_as ||
           (control->act == CONTROL_MIGRATE && bytes_equal(control->version, run->row.version) &&
            !(control->renews_compensations && run->undo_count > 0) &&
            !(control->renews_deadlines && run->row.past_versions.count > 0 &&
              run_status_is_open(run->row.status)));
}

void wf_incidents_attend(struct run *run)
{
    for (struct token *token = run->tokens; token != NULL; token = token->next)
        token->row.is_attended = run->row.takes_answers && token_row_has_incident(&token->row);
    run->row.is_question_attended = run->row.question_incident != 0;
}

/* Carries out the command, unless the run is as requested. The command itself keeps the version
 * that the client has named, by which a repeated request is recognised. */
static enum pawl_error control_apply(struct decide *decide, struct run *run, bool *is_applied_out)
{
    const struct command *asked = decide->command;
    struct command resolved = *asked;
    if (asked->control.act == CONTROL_MIGRATE)
        TRY(wf_version_resolve(decide, run->row.namespace_name, run->row.definition,
                               &resolved.control.version));

    wf_incidents_attend(run);
    decide->command = &resolved;
    *is_applied_out = !is_so(decide, run, &acts[asked->control.act]);
    const enum pawl_error error = *is_applied_out ? wf_control_carry_out(decide, run) : PAWL_OK;
    decide->command = asked;
    return error;
}

enum pawl_error wf_control_once(struct decide *decide)
{
    const struct msg_control *control = &decide->command->control;
    struct run run;
    TRY(control_check(decide));
    TRY(wf_run_find(decide, control->namespace_name, control->workflow_id, control->run, &run));
    run.is_in_batch = true;
    bool is_applied;
    TRY(control_apply(decide, &run, &is_applied));
    const bool is_shown = decide->context->evaluated != NULL && control->act == CONTROL_MIGRATE;
    return is_shown ? answer_make(decide, &run) : PAWL_OK;
}

static bool names_incident(const struct msg_control *control)
{
    return control->incident != 0 &&
           (control->act == CONTROL_GIVE_UP || control->act == CONTROL_RETRY ||
            control->act == CONTROL_SKIP || control->act == CONTROL_SETTLE);
}

/* Records a termination, and the resolution of an incident by its number, which is how clients
 * resolve all incidents of a cause. A batch has one record of its own. */
static enum pawl_error control_audit(struct decide *decide, const struct run *run)
{
    const struct msg_control *control = &decide->command->control;
    const struct run_row *row = &run->row;
    const bool is_give_up = control->act == CONTROL_GIVE_UP;
    if (names_incident(control)) {
        struct incident_row incident;
        TRY(changes_get_row(&decide->changes, TABLE_INCIDENT,
                            key_run_number(decide->arena, run->id, control->incident),
                            &schema_incident_row, &incident));
        const struct bytes detail =
            wf_text(decide, "%s: %.*s %.*s", acts[control->act].name, TEXT_OF(row->definition),
                    TEXT_OF(incident.pointer.size > 0 ? incident.pointer : incident.kind));
        return wf_audit_counted(decide, row->namespace_name, "incidents-resolved", detail,
                                control->reason);
    }
    if (control->act == CONTROL_TERMINATE || (is_give_up && row->status == RUN_TERMINATED))
        return wf_audit_with_reason(decide, row->namespace_name, "workflow-terminated",
                                    row->workflow_id, control->reason);
    return PAWL_OK;
}

/* Clients resolve all incidents of a run under one request ID. The ID covers those that were open
 * at its first use, so a repeated request spares a task that has stopped again. */
static enum pawl_error is_unresolved(struct decide *decide, const struct request_row *request,
                                     bool *is_unresolved_out)
{
    const struct msg_control *control = &decide->command->control;
    struct incident_row incident;
    *is_unresolved_out = false;
    if (!names_incident(control) || control->incident > request->incident_last)
        return PAWL_OK;
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_INCIDENT,
                        key_run_number(decide->arena, control->run, control->incident),
                        &schema_incident_row, &incident);
    *is_unresolved_out = error == PAWL_OK && incident.resolved_us == 0;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* Repeats the first answer, which does not apply to an incident that was raised after it. */
static enum pawl_error answer_again(struct decide *decide, const struct request_row *request)
{
    const struct msg_control *control = &decide->command->control;
    const size_t begin = decide->scratch->size;
    const bool is_newer = names_incident(control) && request->incident_last != 0 &&
                          control->incident > request->incident_last &&
                          !value_map_is_true(request->answer, BYTES_LITERAL("incidentLeftOpen"));
    struct value_cursor cursor = value_cursor_of(request->answer);
    struct value_head head;
    TRY(value_next(&cursor, &head));
    pack_map(decide->scratch, head.count + is_newer);
    buffer_append(decide->scratch, cursor.at, (size_t)(cursor.end - cursor.at));
    if (is_newer) {
        pack_text(decide->scratch, "incidentLeftOpen");
        pack_bool(decide->scratch, true);
    }
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

enum pawl_error wf_control(struct decide *decide)
{
    const struct msg_control *control = &decide->command->control;
    struct run run;
    struct request_row request;
    bool is_known, has_work = true;
    TRY(control_check(decide));
    TRY(wf_permit(decide, control->namespace_name));
    TRY(wf_request_find(decide, &request, &is_known));
    if (is_known)
        TRY(is_unresolved(decide, &request, &has_work));
    if (!has_work)
        return answer_again(decide, &request);
    TRY(addressed_find(decide, &run));
    if (control->act == CONTROL_SETTLE && control->key.size > 0)
        TRY(wf_settle_owner_find(decide, &run));
    const uint32_t incident_last = names_incident(control) ? run.row.incident_last : 0;
    struct token *token;
    if (control->visit.size > 0)
        TRY(wf_precondition_check(decide, &run, control->visit, &token));
    bool is_applied;
    TRY(control_apply(decide, &run, &is_applied));
    if (is_applied) /* else it is kept all the same: later it may not be so */
        TRY(control_audit(decide, &run));
    TRY(answer_make(decide, &run));
    if (control->is_dry_run)
        wf_decision_forget(decide);
    if (control->is_dry_run || is_known)
        return PAWL_OK;
    request =
        (struct request_row){.answer = decide->decision->answer, .incident_last = incident_last};
    TRY(wf_request_keep(decide, &request));
    return wf_request_expire(decide, decide->command->request);
}
