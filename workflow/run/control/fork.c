/* A fork: a new run goes on from a step of another one, and has the past of that up to there. What
 * was done before the step counts as done.
 *
 * 1. The other run stays as it is, but lists a fork that relies on it (forks/forks.h). Its workflow
 * id names the new one, if it is free or no other is given.
 * 2. What the past has done is undone by one run at most: by the other one if that runs, or another
 * that ran it may want that; else by the new one, its heir. One that has failed keeps what it has
 * done behind the step, and can be cancelled for that.
 * 3. What is done anew is other work: idempotency keys begin with the run.
 * 4. If the other run has finished, the new one receives the signals that came after the step,
 * except those taken by the tasks that it is asked to redo.
 */
#include "proto/messages/peer_messages.h"
#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/code/lineage.h"
#include "workflow/rows/find.h"
#include "workflow/run/control/branch.h"
#include "workflow/run/control/control.h"
#include "workflow/run/control/replay.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/members.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/quota.h"
#include "workflow/run/decision/request.h"
#include "workflow/run/eval/starter.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/child.h"
#include "workflow/run/execute/look.h"
#include "workflow/run/execute/start.h"
#include "workflow/run/forks/forks.h"
#include "workflow/run/forms/submission.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/repetition/caught.h"
#include "workflow/run/slots/slots.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/retention.h"
#include "workflow/run/state/visit.h"

static const struct msg_control *control_of(const struct decide *decide)
{
    return &decide->command->control;
}

static enum pawl_error past_take(struct decide *decide, struct past *past_out)
{
    const struct command *command = decide->command;
    struct pawl_diag *diag = &decide->decision->diag;
    if (command->past.error != PAWL_OK)
        return wf_reject(decide, (enum pawl_error)command->past.error, command->past.reason, "%.*s",
                         (int)command->past.detail.size, (const char *)command->past.detail.data);
    return codec_decode(&schema_past, command->past.found, decide->arena, past_out, diag);
}

/* ---- what was done, and who undoes it ---- */

static bool is_undoing(const struct run_row *old)
{
    const struct token_row *tokens = old->tokens.elements;
    for (size_t i = 0; i < old->tokens.count; i++)
        if (tokens[i].undoing.is_on)
            return true;
    return false;
}

/* The same among those of the other run; NULL: it is not there. What was done again since has
 * another number, and under another version tasks have. */
static struct pending_undo *undo_find(const struct run *run, const struct pending_undo *undo,
                                      const struct run_row *old)
{
    struct pending_undo *undos = old->undos.elements;
    const bool is_same_version = bytes_equal(run->row.version, old->version);
    for (size_t i = 0; i < old->undos.count; i++)
        if (undos[i].number == undo->number ||
            (is_same_version && undos[i].number > run->row.undo_last &&
             undos[i].task == undo->task &&
             bytes_equal(wf_visit_original(undos[i].visit), wf_visit_original(undo->visit))))
            return &undos[i];
    return NULL;
}

/* Rejects the fork if the other run has started a compensation that the new run has as pending. */
static enum pawl_error pending_check(struct decide *decide, const struct run *run,
                                     const struct past *past)
{
    const struct bytes *undone = past->undone.elements;
    for (size_t i = 0; i < run->undo_count && past->undone.count > 0; i++) {
        struct undo_row undo;
        TRY(wf_undo_get(decide, run, run->undos[i].number, &undo));
        for (size_t k = 0; k < past->undone.count; k++)
            if (bytes_equal(undone[k], undo.pointer))
                return wf_reject(decide, PAWL_E_CONFLICT,
                                 REASON_WITH(decide->arena, FORK_WORK_COMPENSATED,
                                             named_text("task", undo.pointer)),
                                 "'%.*s' has been compensated since; choose an earlier step, or "
                                 "start a new workflow",
                                 TEXT_OF(undo.pointer));
    }
    return PAWL_OK;
}

/* It may have taken effect under a key of the other run, and the new run would use its own. */
static enum pawl_error interrupted_check(struct decide *decide, const struct run *run)
{
    for (size_t i = 0; i < run->undo_count; i++) {
        const struct bytes task = run->definition->tasks[run->undos[i].task]->pointer;
        if (run->undos[i].was_started)
            return wf_reject(
                decide, PAWL_E_CONFLICT,
                REASON_WITH(decide->arena, FORK_COMPENSATION_INTERRUPTED, named_text("task", task)),
                "the compensation of '%.*s' was interrupted before that step, and a "
                "fork would repeat it under another key; no workflow was started; "
                "choose an earlier step, or use retry or move",
                TEXT_OF(task));
    }
    return PAWL_OK;
}

static enum pawl_error undone_check(struct decide *decide, const struct run *run,
                                    const struct past *past, const struct run_row *old)
{
    char heir[37];
    TRY(pending_check(decide, run, past));
    if (wf_work_is_reversed(old))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(WORK_REVERSED),
                         "an operator has reversed work of the run by hand; no workflow was "
                         "started; choose a step before any compensation, or start a new workflow");
    for (const struct token *token = run->tokens; token != NULL; token = token->next)
        if (token->row.undoing.is_on)
            return wf_reject(
                decide, PAWL_E_CONFLICT,
                REASON_WITH(decide->arena, FORK_AMONG_BRANCHES, named_text("task", past->task)),
                "another branch was compensating when '%.*s' started; no workflow was "
                "started; choose a step before or after the branches",
                TEXT_OF(past->task));
    TRY(interrupted_check(decide, run));
    if (past->last_index != old->last_index || past->last_ordinal != old->last_ordinal)
        return wf_reject(decide, PAWL_E_BUSY, REASON(RUN_CHANGED),
                         "the run has changed meanwhile; try again");
    if (is_undoing(old))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(RUN_COMPENSATING),
                         "the run is compensating; wait until it has finished");
    if (id128_is_none(old->heir))
        return PAWL_OK;
    id128_format(old->heir, heir);
    return wf_reject(
        decide, PAWL_E_CONFLICT,
        REASON_WITH(decide->arena, RUN_REPLACED, named_string("run", heir)),
        "run %s has taken over this run's work and compensations; fork that run instead", heir);
}

/* A run that keeps compensations must know exactly which of them the new run takes over. */
static enum pawl_error inherited_mark(struct decide *decide, const struct run *run,
                                      const struct past *past, struct run_row *old)
{
    for (size_t i = 0; i < run->undo_count && old->undos.count > 0; i++) {
        struct pending_undo *same = undo_find(run, &run->undos[i], old);
        if (same == NULL)
            return wf_reject(decide, PAWL_E_CONFLICT,
                             REASON_WITH(decide->arena, FORK_COMPENSATION_UNASSIGNED,
                                         named_text("task", past->task)),
                             "a step before '%.*s' was later skipped, committed or repeated under "
                             "another version, so the two runs cannot divide its compensation; no "
                             "workflow was started; choose an earlier step, or use retry or move",
                             TEXT_OF(past->task));
        same->is_inherited = true;
    }
    return PAWL_OK;
}

/* The new run would take over compensations without the doubt that holds them back. */
static enum pawl_error commits_check(struct decide *decide, const struct run_row *old)
{
    const struct pending_undo *undos = old->undos.elements;
    for (size_t i = 0; i < old->undos.count; i++)
        if (undos[i].is_commit)
            return wf_reject(decide, PAWL_E_CONFLICT, REASON(OUTCOME_UNDECIDED),
                             "a committing step of the run may have taken effect; no workflow was "
                             "started; find out whether it happened, and settle it first");
    return PAWL_OK;
}

/* The other run is told who takes over. */
static enum pawl_error undos_settle(struct decide *decide, struct run *run, const struct past *past,
                                    struct run_row *old, struct branch *branch)
{
    bool is_needed;
    branch->undoes = true;
    if (run->undo_count == 0)
        return PAWL_OK;
    TRY(undone_check(decide, run, past, old));
    TRY(wf_child_is_needed(decide, past->run, old, &is_needed));

    /* Work that a later committing step has made final stays so. */
    const bool is_final = old->commit_count > run->row.commit_count;
    branch->undoes =
        !is_needed && !is_final && !run_status_is_open(old->status) && id128_is_none(past->keeper);
    if (!branch->undoes)
        return PAWL_OK;
    TRY(commits_check(decide, old));
    TRY(wf_children_adopt(decide, run));
    TRY(inherited_mark(decide, run, past, old));
    wf_forks_inherit(decide, old, run);
    old->heir = run->id;
    if (old->status == RUN_FAULTED)
        TRY(wf_expiry_renew(decide, past->run, old)); /* it may have nothing left to settle */
    return PAWL_OK;
}

static bool is_of_fork(const struct past *past)
{
    const struct journal_record *records = past->records.elements;
    for (size_t i = 0; i < past->records.count; i++) {
        const struct journal_event *events = records[i].events.elements;
        for (size_t k = 0; k < records[i].events.count; k++)
            if (events[k].kind == EV_CONTROLLED &&
                bytes_equal(events[k].type, BYTES_LITERAL("fork")))
                return true;
    }
    return past->origin.size > 0;
}

/* The original lists the new run if it keeps compensations or doubts of the copied work. A fork
 * lists any run that is made of it, because its own original may do so. */
static enum pawl_error original_update(struct decide *decide, const struct run *run,
                                       const struct past *past, struct run_row *old, bool undoes)
{
    struct run_fork fork = {.run = run->id};
    for (size_t i = 0; i < run->undo_count && !undoes; i++) {
        const struct pending_undo *same = undo_find(run, &run->undos[i], old);
        if (same != NULL && same->number > fork.undo_last)
            fork.undo_last = same->number;
    }

    const bool is_listed = decide->context->level >= LEVEL_DOUBTS &&
                           (fork.undo_last > 0 || run->row.caught_count > 0 || is_of_fork(past));
    if (is_listed)
        wf_fork_note(decide, old, fork);
    return is_listed || id128_equal(old->heir, run->id)
               ? wf_header_put(decide, past->run, old, false)
               : PAWL_OK;
}

/* ---- the new run ---- */

/* Without a workflow id of its own the request's serves as one, and so it does here. */
static struct bytes id_choose(const struct decide *decide, const struct run_row *old)
{
    if (control_of(decide)->new_id.size > 0)
        return control_of(decide)->new_id;
    return old->is_unnamed ? bytes_of(NULL, 0) : old->workflow_id;
}

/* Its past has seen a workflow id that it has no more (reopen.c). */
static enum pawl_error renamed_check(struct decide *decide, struct id128 id,
                                     const struct run_row *old)
{
    struct id128 named;
    if (!id128_parse(old->workflow_id, &named) || !id128_equal(named, id))
        return PAWL_OK;
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(RUN_REPLACED),
                     "the run was cancelled after another run took its workflow id; fork that run, "
                     "or start a new workflow");
}

static struct bytes version_first(const struct run_row *old)
{
    const struct past_version *past = old->past_versions.elements;
    return old->past_versions.count > 0 ? past[0].version : old->version;
}

static enum pawl_error run_new(struct decide *decide, const struct command *start, struct run *run)
{
    const struct command *asked = decide->command;
    decide->command = start;
    const enum pawl_error error = wf_run_new(decide, run);
    decide->command = asked;
    if (error != PAWL_E_EXISTS)
        return error;
    decide->decision->answer = value_null;
    return wf_reject(decide, error,
                     REASON_WITH(decide->arena, FORK_ID_IN_USE,
                                 named_text("workflowId", start->start.workflow_id)),
                     "the workflow '%.*s' is running; give the fork its own workflow ID, or end "
                     "that workflow first",
                     (int)start->start.workflow_id.size,
                     (const char *)start->start.workflow_id.data);
}

/* Each signal gets a history record of its own, because a replay takes one input from a record. */
static enum pawl_error signals_receive(struct decide *decide, struct run *run,
                                       const struct past *past)
{
    const struct journal_event *signals = past->signals.events.elements;
    for (size_t i = past->signals.events.count; i-- > 0 && run_status_is_open(run->row.status);) {
        bool is_known;
        TRY(wf_run_tell(decide, run));
        TRY(wf_event_receive(decide, run, signals[i].value, &signals[i], &is_known));
    }
    return PAWL_OK;
}

/* Counts the steps and children that the replayed history leaves unfinished. The new run starts
 * them again under its own keys, although the original may have completed them since. */
static uint32_t restarted_count(const struct run *run)
{
    uint32_t count = 0;
    for (const struct token *token = run->tokens; token != NULL; token = token->next) {
        const struct step_row *step = &token->row.awaited;
        count += step_is_awaited(step) && !step_is_turn(&run->row, step) && !step->is_human &&
                 (step->nature == NATURE_WRITE || step->nature == NATURE_MAY_FAIL);
    }
    return count;
}

struct forked {
    bool undoes; /* the new run takes over the compensations */
    uint32_t restarted_count;
};

static enum pawl_error run_fork(struct decide *decide, const struct past *past, struct run_row *old,
                                struct run *run, struct forked *forked_out)
{
    const struct msg_control *control = control_of(decide);
    const struct command start = {.kind = CMD_START,
                                  .request = decide->command->request,
                                  .session = decide->command->session,
                                  .start = {.namespace_name = old->namespace_name,
                                            .definition = old->definition,
                                            .version = version_first(old),
                                            .workflow_id = id_choose(decide, old),
                                            .priority = old->priority,
                                            .baggage = old->baggage,
                                            .attributes = past->attributes}};
    struct branch branch = {
        .from = {past->run, old->workflow_id},
        .origin = wf_branch_origin(past, old),
        .version = control->version.size > 0 ? control->version : old->version,
        .map = control->map,
        .input = control->input,
    };
    struct journal_event event = {.kind = EV_CONTROLLED,
                                  .task = past->task,
                                  .type = BYTES_LITERAL("fork"),
                                  .by = wf_asker(decide, control->by),
                                  .session = decide->command->session,
                                  .detail = control->reason};
    if (control->version.size > 0)
        TRY(wf_version_resolve(decide, old->namespace_name, old->definition, &branch.version));
    TRY(run_new(decide, &start, run));
    run->row.since_index = old->since_index;
    run->row.begun_index = old->begun_index;
    wf_starters_fork(decide, old, &run->row);
    if (run_code(old) != NULL) /* it decides whether compensations overlap, and so the replay */
        run->row.keeps_notes = old->keeps_notes;
    TRY(wf_submission_add(decide, run, old->submission));
    TRY(wf_replay(decide, run, past, old, &start));
    if (run_code(old) != NULL && run_code(&run->row) != NULL) {
        run_code(&run->row)->accepted = run_code(old)->accepted;
        run_code(&run->row)->forked_lineage = run_lineage(past->run, old);
    }
    if (bytes_equal(branch.version, run->row.version))
        branch.version = bytes_of(NULL, 0);
    run->row.slot = (struct list){NULL, 0}; /* the replay has none of its own */
    TRY(wf_slot_copy(decide, run, old->slot.count > 0 ? old->slot.elements : NULL));
    TRY(undos_settle(decide, run, past, old, &branch));
    if (old->caught_count > 0)
        TRY(wf_caught_fork(decide, run, past->run));
    TRY(original_update(decide, run, past, old, branch.undoes));
    *forked_out = (struct forked){branch.undoes, restarted_count(run)};
    TRY(wf_branch(decide, run, &branch, &event));
    if (wf_has_fault(run))
        return wf_refuse_fault(decide, "the new run would fail immediately");
    TRY(signals_receive(decide, run, past));
    return wf_run_finish(decide, run);
}

static enum pawl_error answer_make(struct decide *decide, const struct run *run,
                                   const struct past *past, struct forked forked)
{
    const struct id128 keeper = id128_is_none(past->keeper) ? past->run : past->keeper;
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    pack_map(out, 7u + (forked.restarted_count > 0));
    pack_pair_id(out, "run", run->id);
    pack_pair_string(out, "workflowId", run->row.workflow_id);
    pack_text(out, "status");
    pack_text(out, run_status_name(run->row.status));
    pack_pair_string(out, "version", run->row.version);
    pack_pair_id(out, "from", past->run);
    pack_pair_string(out, "task", past->task);
    pack_pair_id(out, "undoneBy", forked.undoes ? run->id : keeper);
    pack_optional_unsigned(out, "restartedCount", forked.restarted_count);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

/* All that has happened becomes one entry, which has its limits. */
static enum pawl_error size_check(struct decide *decide)
{
    struct row_write *writes;
    size_t count;
    TRY(changes_writes(&decide->changes, &writes, &count));
    size_t bytes = 0;
    for (size_t i = 0; i < count; i++)
        bytes += writes[i].key.size + writes[i].value.size + 16;
    if (count < DECISION_WRITES_MAX && bytes < ENTRY_BYTES_MAX)
        return PAWL_OK;
    return wf_reject(decide, PAWL_E_LIMIT, REASON(FORK_TOO_LARGE),
                     "the history before that step is too large to fork; the limit is %d rows and "
                     "%zu KiB; choose an earlier step, or move the run",
                     DECISION_WRITES_MAX - 1, ENTRY_BYTES_MAX >> 10);
}

/* The fork may replace a run that has stopped, which must then not continue by itself. */
static enum pawl_error original_attend(struct decide *decide, struct id128 id)
{
    struct run original;
    TRY(wf_run_load(decide, id, &original));
    wf_incidents_attend(&original);
    return wf_run_finish(decide, &original);
}

/* The request's answer is kept as long as the run, as that of a start is. */
enum pawl_error wf_fork(struct decide *decide)
{
    struct past past;
    struct run_row old;
    struct run run;
    struct request_row request = {.answer = {NULL, 0}};
    struct forked forked;
    bool is_answered;
    TRY(wf_permit(decide, control_of(decide)->namespace_name));
    if (control_of(decide)->visit.size > 0)
        return diag_fail(&decide->decision->diag, PAWL_E_INVALID, "a fork takes no visit");
    TRY(wf_request_answered(decide, &is_answered));
    if (is_answered)
        return PAWL_OK;
    TRY(past_take(decide, &past));
    const enum pawl_error error = find_run(&decide->changes, past.run, &old);
    if (error == PAWL_E_NOT_FOUND)
        return wf_reject(decide, error, REASON(RUN_NOT_FOUND), "the run was deleted meanwhile");
    TRY(error);
    TRY(wf_quota_given(decide, old.namespace_name));
    TRY(wf_members_permit_repair(decide, old.namespace_name, past.run, control_of(decide)));
    TRY(renamed_check(decide, past.run, &old));
    TRY(run_fork(decide, &past, &old, &run, &forked));
    if (old.takes_answers && old.status == RUN_PAUSED)
        TRY(original_attend(decide, past.run));
    TRY(answer_make(decide, &run, &past, forked));
    request.answer = decide->decision->answer;
    TRY(wf_request_keep(decide, &request));
    TRY(size_check(decide));
    if (control_of(decide)->is_dry_run)
        wf_decision_forget(decide);
    return PAWL_OK;
}
