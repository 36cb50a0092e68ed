/* Runs that do a step of another one, in the place of a worker.
 *
 * 1. Such a step is like any other: it has a fence, completes or fails once, is tried again, timed
 * out or withdrawn. Where others name the session of a worker it names the workflow id of its
 * child, which is drawn for each attempt that a definition makes.
 * 2. What one run wants of another is an errand: a timer that is due at once, and whose command
 * concerns that other run alone. It is decided in the same turn, so that a chain costs one quorum
 * round; and it is a row, so that whoever leads next finds it.
 * 3. A child whose parent waits no more is cancelled. What it has done counts as done by its step:
 * it stands among the compensations of the parent, until it has stopped (cancels/stopping.h).
 * 4. A workflow of another namespace is run only with its own consent: the version that is wanted
 * and the newest one both name the namespace that asks. So who gave it can take it back.
 * 5. In the past of a fork a child is what it was then, and so is a refusal. What begins anew there
 * is an errand like any other, and needs the consent of today.
 * 6. When a person has a run go on that has failed, its child goes on too: another one would do
 * again what that one has done. Only one that has undone its work has a successor, unless the
 * operator accepts the repetition (family.h).
 * 7. One whose step is skipped is terminated instead of cancelled: its work counts as done.
 */
#include "workflow/run/execute/child.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/document.h"
#include "workflow/definition/read/node.h"
#include "workflow/definition/read/version.h"
#include "workflow/rows/find.h"
#include "workflow/run/cancels/stopping.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/loop.h"
#include "workflow/run/decision/members.h"
#include "workflow/run/eval/undo.h"
#include "workflow/run/execute/family.h"
#include "workflow/run/paging/page_in.h"
#include "workflow/run/recovery/commit.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/slots/kept.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/outcome.h"
#include "workflow/run/state/value.h"
#include "workflow/run/storage/unknown.h"
#include "workflow/run/undo_pages/undo_pages.h"
#include "workflow/run/warnings/overdue.h"

/* ---- errands on their way ---- */

/* owner: the child, or the run that sends it when it goes the other way. */
static enum pawl_error errand_send_at(struct decide *decide, struct run *run, uint64_t due_us,
                                      struct id128 owner, const struct errand *errand)
{
    struct timer_row row = {.kind = TIMER_ERRAND, .errand = *errand};

    /* The run may be deleted before the errand arrives. */
    TRY(wf_members_pin(decide, run->row.namespace_name, errand_payload(errand)));

    /* The run may end before the steps of its child are even revoked. */
    if (errand->kind == ERRAND_TERMINATE && wf_places_are_kept(decide)) {
        row.errand.kept_run = run->id;
        TRY(wf_places_keep(decide, run));
    }
    return changes_put_row(&decide->changes, TABLE_TIMER,
                           key_timer(decide->arena, due_us, owner, ++run->row.timer_last),
                           &schema_timer_row, &row, true);
}

static enum pawl_error errand_send(struct decide *decide, struct run *run, struct id128 owner,
                                   const struct errand *errand)
{
    return errand_send_at(decide, run, decide->context->now_us, owner, errand);
}

static struct errand errand_of(const struct run *run, enum errand_kind kind, struct id128 child)
{
    struct errand errand = {
        .kind = (uint8_t)kind, .namespace_name = run->row.namespace_name, .child = child};
    if (kind == ERRAND_START || kind == ERRAND_RETRY) {
        errand.started_by = run->row.started_by;
        errand.starter_subject = run->row.starter_subject;
        errand.co_starters = run->row.co_starters;
        errand.baggage = run->row.baggage;
        errand.workflow_id = run->row.workflow_id;
    }
    return errand;
}

/* ---- what a parent does ---- */

/* PAWL_E_NOT_FOUND: that version does not name the namespace that asks, or is not there. */
static enum pawl_error consent_find(struct decide *decide, struct bytes asker,
                                    struct child_name child)
{
    struct definition_row row;
    TRY(changes_get_row(
        &decide->changes, TABLE_DEFINITION,
        key_definition(decide->arena, child.namespace_name, child.name, child.version),
        &schema_definition_row, &row));
    return document_is_run_by(row.value, asker) ? PAWL_OK : PAWL_E_NOT_FOUND;
}

static enum pawl_error version_find(struct decide *decide, struct bytes asker,
                                    struct child_name child, struct bytes *version_out)
{
    const bool is_own = bytes_equal(child.namespace_name, asker);
    struct child_name newest = child;
    struct bytes row;
    *version_out = child.version;
    if (is_own && child.version.size > 0)
        return changes_get(&decide->changes, TABLE_DEFINITION,
                           key_definition(decide->arena, asker, child.name, child.version), &row);
    TRY(changes_get(&decide->changes, TABLE_LATEST,
                    key_name(decide->arena, child.namespace_name, child.name), &newest.version));
    if (!is_own)
        TRY(consent_find(decide, asker, newest));
    if (child.version.size > 0)
        return consent_find(decide, asker, child);
    *version_out = newest.version;
    return version_is_release(newest.version) ? PAWL_OK : PAWL_E_NOT_FOUND;
}

/* With its namespace, if that is another one. */
static struct bytes name_for(struct decide *decide, struct bytes asker, struct child_name child)
{
    if (bytes_equal(child.namespace_name, asker))
        return child.name;
    return wf_text(decide, "%.*s/%.*s", TEXT_OF(child.namespace_name), TEXT_OF(child.name));
}

static enum pawl_error refuse(struct decide *decide, struct bytes asker, struct child_name child)
{
    const bool is_own = bytes_equal(child.namespace_name, asker);
    const struct bytes name = name_for(decide, asker, child);
    return wf_fault(decide, PROBLEM_CONFIGURATION, "there is no workflow '%.*s'%s%.*s %s",
                    (int)name.size, (const char *)name.data,
                    child.version.size > 0 ? " of version " : "", (int)child.version.size,
                    (const char *)child.version.data,
                    is_own ? "to run" : "that names this namespace in metadata.pawl.runBy");
}

static void type_make(struct decide *decide, struct bytes asker, struct child_name child,
                      struct bytes *type_out)
{
    const struct bytes name = name_for(decide, asker, child);
    *type_out = wf_text(decide, "%.*s:%.*s", (int)name.size, (const char *)name.data,
                        (int)child.version.size, (const char *)child.version.data);
}

enum pawl_error wf_child_type(struct decide *decide, struct bytes asker, struct child_name child,
                              struct bytes *type_out)
{
    struct child_name found = child;
    const enum pawl_error error = version_find(decide, asker, child, &found.version);
    if (error == PAWL_E_NOT_FOUND)
        return refuse(decide, asker, child);
    TRY(error);
    type_make(decide, asker, found, type_out);
    return PAWL_OK;
}

/* Each time that the task is begun it leaves one of these; so it does when its child fails. */
static bool is_mark(const struct journal_event *event, struct bytes task)
{
    return ((event->kind == EV_STEP_SCHEDULED && event->detail.size == 0) ||
            (event->kind == EV_TASK_COMPLETED && event->type.size > 0) ||
            event->kind == EV_TASK_FAULTED) &&
           bytes_equal(event->task, task);
}

/* The first that the run has not come to again; NULL: the past ends before it. It may stand in a
 * later record, if a decision had stopped on the way. */
static const struct journal_event *mark_next(struct decide *decide, const struct run *run,
                                             struct bytes task)
{
    enum { LOOKS_PER_UNIT = 8 };
    const struct reliving *past = run->reliving;
    size_t passed_count = 0;
    for (size_t i = 0; i < run->event_count; i++)
        passed_count += is_mark(&run->events[i], task);
    decide->fuel_spent += run->event_count / LOOKS_PER_UNIT;
    for (const struct journal_record *record = past->record; record < past->records_end; record++) {
        const struct journal_event *events = record->events.elements;
        decide->fuel_spent += 1 + record->events.count / LOOKS_PER_UNIT;
        for (size_t i = 0; i < record->events.count; i++)
            if (is_mark(&events[i], task) && passed_count-- == 0)
                return &events[i];
    }
    return NULL;
}

enum pawl_error wf_child_choose(struct decide *decide, const struct run *run, struct bytes task,
                                struct child_name child, struct bytes *type_out)
{
    const struct bytes asker = run->row.namespace_name;
    const struct journal_event *mark = run->reliving != NULL ? mark_next(decide, run, task) : NULL;
    if (mark == NULL)
        return wf_child_type(decide, asker, child, type_out);
    if (mark->kind != EV_TASK_FAULTED) {
        *type_out = arena_copy(decide->arena, mark->type);
        return PAWL_OK;
    }
    if (mark->value.size > 0) /* past.h: it was refused */
        return refuse(decide, asker, child);
    type_make(decide, asker, child, type_out); /* its input fails again, whichever it is */
    return PAWL_OK;
}

struct child_name wf_child_name(const struct errand *errand)
{
    struct child_name child = {.namespace_name = errand->namespace_name};
    const struct bytes type = errand->type;
    for (size_t begin = 0, at = 0; at < type.size; at++) {
        if (type.data[at] == '/') {
            child.namespace_name = bytes_of(type.data, at);
            begin = at + 1;
        } else if (type.data[at] == ':') {
            child.name = bytes_of(type.data + begin, at - begin);
            child.version = bytes_of(type.data + at + 1, type.size - at - 1);
        }
    }
    return child;
}

/* Workflows may begin each other for ever, and each leaves a history: a chain that is long already
 * goes on in steps of a second, so that it cannot fill the disks before anybody sees it. */
static uint64_t link_due_us(const struct decide *decide, const struct run *run, uint32_t links)
{
    const uint64_t now_us = decide->context->now_us;
    const uint64_t next_us = run->row.started_us + CHILD_LINK_US;
    return links >= CHILD_LINKS_QUICK && next_us > now_us ? next_us : now_us;
}

/* Returns the workflow ID that a function has chosen for the token's child, or nothing. */
static struct bytes chosen_id(const struct run *run, const struct token *token)
{
    const struct code_row *code = run_code(&run->row);
    const struct code_operation *operation =
        code != NULL ? operation_find(code, token->frames[1].round) : NULL;
    return operation != NULL ? operation->child_id : bytes_of(NULL, 0);
}

static enum pawl_error id_is_taken(struct decide *decide, struct run *run,
                                   const struct token *token, bool *is_taken_out)
{
    const struct bytes id = chosen_id(run, token);
    if (run->reliving != NULL) {
        const struct journal_event *mark =
            mark_next(decide, run, wf_run_task(run, wf_token_top(token))->pointer);
        *is_taken_out = mark != NULL && mark->kind == EV_TASK_FAULTED;
        return PAWL_OK;
    }

    /* The children that this decision has started have no rows yet. */
    TRY(wf_page_in_name(decide, run, id));
    const struct list *list = &run_code(&run->row)->operations;
    const struct code_operation *operations = list->elements;
    *is_taken_out = false;
    for (size_t i = 0; i < list->count && operations[i].id < token->frames[1].round; i++)
        *is_taken_out |=
            bytes_equal(operations[i].child_id, id) &&
            (operations[i].state == OPERATION_OPEN ||
             (operations[i].is_detached && operations[i].ended_us == decide->context->now_us));

    struct id128 other;
    struct run_row row;
    const enum pawl_error error =
        find_workflow(&decide->changes, run->row.namespace_name, id, &other);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    TRY(find_run(&decide->changes, other, &row));
    *is_taken_out |= run_status_is_open(row.status);
    return PAWL_OK;
}

/* A detached child reports nothing, so its parent looks for a conflict before the start. */
static enum pawl_error chosen_id_check(struct decide *decide, struct run *run,
                                       const struct token *token)
{
    const struct bytes id = chosen_id(run, token);
    bool is_taken = false;
    if (id.size > 0)
        TRY(id_is_taken(decide, run, token, &is_taken));
    if (!is_taken)
        return PAWL_OK;

    (void)wf_fault(decide, PROBLEM_VALIDATION, "the workflow '%.*s' is running already",
                   TEXT_OF(id));
    decide->fault.problem.status = pawl_error_http(PAWL_E_EXISTS);
    return PAWL_E_EXPRESSION;
}

enum pawl_error wf_child_start(struct decide *decide, struct run *run, const struct token *token,
                               struct bytes type, struct bytes input, struct id128 *child_out)
{
    const uint32_t before = run->row.parent.links;
    const uint32_t links = before < CHILD_LINKS_QUICK ? before + 1 : before;
    TRY(chosen_id_check(decide, run, token));
    *child_out = wf_id_make(decide);
    wf_work_lasts(run);
    struct errand errand = errand_of(run, ERRAND_START, *child_out);
    errand.parent = (struct parent){.run = run->id, .links = links, .priority = run->row.priority};
    errand.type = type;
    errand.value = input;
    errand.child_id = chosen_id(run, token);
    errand.task = wf_run_task(run, wf_token_top(token))->pointer;
    return run->reliving != NULL
               ? PAWL_OK
               : errand_send_at(decide, run, link_due_us(decide, run, links), *child_out, &errand);
}

/* It ends when all that it has done is undone. */
static bool is_undoing(const struct run_row *child)
{
    const struct token_row *tokens = child->tokens.elements;
    for (size_t i = 0; i < child->tokens.count && run_status_is_open(child->status); i++)
        if (tokens[i].undoing.is_for_cancel || tokens[i].undoing.is_for_fault)
            return true;
    return run_is_being_cancelled(child);
}

static enum pawl_error refuse_child(struct decide *decide, const struct step_row *step,
                                    const char *why)
{
    char text[37];
    id128_format(step->session, text);
    return wf_reject(decide, PAWL_E_CONFLICT,
                     REASON_WITH(decide->arena, CHILD_CANNOT_CONTINUE, named_string("child", text)),
                     "the workflow %s, which it runs, %s", text, why);
}

/* Where the child has failed, a step may run at most once, and may have. */
static enum pawl_error doubt_check(struct decide *decide, const struct step_row *step,
                                   const struct run *child)
{
    const struct token_row *places = child->failed.elements;
    for (size_t i = 0; i < child->failed.count; i++) {
        bool needs_consent;
        TRY(wf_step_needs_consent(&decide->changes, child->id, &places[i], &needs_consent));
        if (needs_consent && !places[i].awaited.is_at_most_once)
            return refuse_child(decide, step,
                                "has a step that its service accepted: settle that step first, "
                                "then retry this workflow");
        if (needs_consent)
            return refuse_child(decide, step,
                                "has a step that may run at most once, and may have: help that "
                                "workflow on first, then retry this one");
    }
    return PAWL_OK;
}

/* Returns the input with which the child has started, before any continuation. Leaves `input` as it
 * is if that run was deleted. */
static enum pawl_error first_input_get(struct decide *decide, struct run *child,
                                       struct bytes *input)
{
    const struct code_row *code = run_code(&child->row);
    struct run first;
    if (code == NULL || id128_is_none(code->first))
        return wf_value_get(decide, child, child->row.input, input);

    const enum pawl_error error = wf_run_load(decide, code->first, &first);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    return wf_value_get(decide, &first, first.row.input, input);
}

static enum pawl_error going_on_check(struct decide *decide, struct run *run,
                                      const struct step_row *step, struct id128 id);

/* A failed child would reject its retry if one of its own children cannot continue, and its parent
 * would fail again without learning why. */
static enum pawl_error grandchildren_check(struct decide *decide, struct run *child)
{
    const struct token_row *places = child->failed.elements;
    for (size_t i = 0; i < child->failed.count; i++) {
        struct run_row row;
        struct id128 id;
        const struct step_row *step = &places[i].awaited;
        const enum pawl_error error =
            wf_child_is_former(step)
                ? find_child(&decide->changes, child->id, step->session, &id, &row)
                : PAWL_E_NOT_FOUND;
        if (error == PAWL_E_NOT_FOUND)
            continue;

        TRY(error);
        if (is_undoing(&row))
            return refuse_child(decide, step, "is undoing what it has done: let that end first");
        if (!wf_child_is_undone(&row))
            TRY(going_on_check(decide, child, step, id));
    }
    return PAWL_OK;
}

static enum pawl_error going_on_check(struct decide *decide, struct run *run,
                                      const struct step_row *step, struct id128 id)
{
    struct run child;
    struct bytes given = step->arguments, taken;
    TRY(wf_run_load(decide, id, &child));
    if (child.row.status == RUN_TERMINATED)
        return refuse_child(decide, step,
                            "was terminated, and what it had done was not undone: skip goes on "
                            "without it, move to its task does all of it again");
    if (step->arguments_value != 0)
        TRY(wf_value_get(decide, run, step->arguments_value, &given));
    taken = given;
    TRY(first_input_get(decide, &child, &taken));
    if (!bytes_equal(given, taken))
        return refuse_child(decide, step,
                            "has begun with another input: cancel that workflow first, or move to "
                            "its task, which does all of it again");
    TRY(grandchildren_check(decide, &child));
    return doubt_check(decide, step, &child);
}

enum pawl_error wf_child_pick(struct decide *decide, struct run *run, const struct step_row *step,
                              struct id128 *child_out)
{
    struct run_row child;
    struct id128 id;
    *child_out = step->session;
    if (step->is_undo)
        return PAWL_OK;
    const enum pawl_error error =
        id128_is_none(step->session)
            ? PAWL_E_NOT_FOUND
            : find_child(&decide->changes, run->id, step->session, &id, &child);
    if (error == PAWL_E_NOT_FOUND || (error == PAWL_OK && wf_child_is_undone(&child))) {
        *child_out = wf_id_make(decide);
        return PAWL_OK;
    }
    TRY(error);
    if (is_undoing(&child)) /* it would undo what a new one has done again */
        return refuse_child(decide, step, "is undoing what it has done: let that end first");
    return going_on_check(decide, run, step, id);
}

/* The child that had the step when the run failed; a person may have helped it on since.
 * child_out->status 0: there is none, or the run only relives that. */
static enum pawl_error former_find(struct decide *decide, const struct run *run,
                                   const struct step_row *step, struct run_row *child_out)
{
    struct id128 id;
    *child_out = (struct run_row){.status = 0};
    if (!wf_child_is_former(step) || run->reliving != NULL)
        return PAWL_OK;
    const enum pawl_error error =
        find_child(&decide->changes, run->id, step->session, &id, child_out);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

enum pawl_error wf_child_has_begun(struct decide *decide, const struct run *run,
                                   const struct step_row *step, bool *has_begun_out)
{
    struct run_row child;
    TRY(former_find(decide, run, step, &child));
    struct repeated repeated = {.count = 0};
    if (run->reliving == NULL)
        TRY(wf_repeated_find(decide, run->id, step, &repeated));
    *has_begun_out = repeated.count > 0 || (child.status != 0 && !wf_child_is_undone(&child));
    return PAWL_OK;
}

enum pawl_error wf_child_restart_check(struct decide *decide, const struct run *run,
                                       const struct step_row *step)
{
    struct run_row child;
    struct id128 id;
    if (!step->is_child || id128_is_none(step->session))
        return PAWL_OK;
    const enum pawl_error error = find_child(&decide->changes, run->id, step->session, &id, &child);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    if (!run_status_is_open(child.status) || child.undos.count == 0)
        return PAWL_OK;
    return refuse_child(decide, step,
                        "would be compensated while a new child repeats its work; nothing was "
                        "changed; cancel that workflow and wait until it has finished");
}

/* What the record that is relived tells of the task of the step; NULL: nothing of that kind. */
static const struct journal_event *lived_find(const struct run *run, const struct step_row *step,
                                              enum event_kind kind)
{
    const struct list *list = &run->reliving->record->events;
    const struct journal_event *events = list->elements;
    for (size_t i = 0; i < list->count; i++)
        if (events[i].kind == kind && bytes_equal(events[i].task, step->pointer))
            return &events[i];
    return NULL;
}

/* Finds whether the replayed record has stored the compensation of this step. Other items of a loop
 * have the same path. History events from before cluster version 12 do not name their item. */
static enum pawl_error capture_recall(struct decide *decide, struct run *run,
                                      const struct token *token, const struct step_row *step,
                                      bool *was_captured_out)
{
    const struct list *list = &run->reliving->record->events;
    const struct journal_event *events = list->elements;
    struct bytes items = {NULL, 0};
    TRY(wf_loop_indices(decide, run, token, &items));

    *was_captured_out = false;
    for (size_t i = 0; i < list->count; i++)
        *was_captured_out |= events[i].kind == EV_COMPENSATION_CAPTURED &&
                             bytes_equal(events[i].task, step->pointer) &&
                             (events[i].items.size == 0 || bytes_equal(events[i].items, items));
    return PAWL_OK;
}

enum pawl_error wf_child_at_work(struct decide *decide, const struct run *run,
                                 const struct step_row *step, struct id128 *child_out)
{
    struct run_row child;
    TRY(former_find(decide, run, step, &child));
    const bool is_out = step->is_child && !step->is_undo && step_state_of(step) == STEP_OUT;
    *child_out = is_out || run_status_is_open(child.status) ? step->session : (struct id128){{0}};
    if (run->reliving == NULL || !wf_child_is_former(step))
        return PAWL_OK;
    const struct journal_event *skipped = lived_find(run, step, EV_STEP_SKIPPED);
    if (skipped != NULL)
        *child_out = skipped->session;
    return PAWL_OK;
}

/* The token still has the step as it was before this hand-out. */
static enum errand_kind kind_of(const struct token *token, const struct step_row *step)
{
    if (step->is_undo)
        return ERRAND_UNDO;
    return id128_equal(token->row.awaited.session, step->session) ? ERRAND_RETRY : ERRAND_START;
}

enum pawl_error wf_child_send(struct decide *decide, struct run *run, const struct token *token,
                              const struct step_row *step)
{
    struct errand errand = errand_of(run, kind_of(token, step), step->session);
    errand.parent = (struct parent){.run = run->id,
                                    .step = token->row.step,
                                    .fence = step->fence,
                                    .depth = run->row.parent.depth + 1,
                                    .links = run->row.parent.links,
                                    .priority = run->row.priority};
    errand.type = step->type;
    errand.repeats = errand.kind == ERRAND_RETRY &&
                     (step->may_repeat_child || wf_accepts_repetition(decide->command));
    if (errand.kind == ERRAND_RETRY)
        TRY(wf_child_overdue_check(decide, run, step));
    if (errand.kind == ERRAND_START) {
        errand.child_id = chosen_id(run, token);
        errand.value = step->arguments;
        if (step->arguments_value != 0)
            TRY(wf_value_get(decide, run, step->arguments_value, &errand.value));
    }
    return errand_send(decide, run, step->session, &errand);
}

enum pawl_error wf_child_withdraw(struct decide *decide, struct run *run,
                                  const struct step_row *step)
{
    const struct command *command = decide->command;
    if (command->kind == CMD_STEP_REPORT && fence_equal(&command->report.fence, &step->fence))
        return PAWL_OK; /* it has ended */
    if (step->is_undo && !run->is_terminated)
        return PAWL_OK; /* it goes on undoing */

    /* The run reports to its parent before it could learn what that child has done. */
    if (run->is_terminated)
        wf_work_lasts(run);

    struct errand errand =
        errand_of(run, run->is_terminated ? ERRAND_TERMINATE : ERRAND_CANCEL, step->session);
    errand.type = step->type;
    errand.is_stopping = wf_stop_is_awaited(decide, run);
    if (errand.is_stopping)
        errand.parent.run = run->id;
    run->told_count++;
    if (WF_MUTANT(CHILD_ORPHANED))
        return PAWL_OK;
    return errand_send(decide, run, step->session, &errand);
}

enum pawl_error wf_child_ask_to_cancel(struct decide *decide, struct run *run,
                                       const struct token *token)
{
    const struct step_row *step = &token->row.awaited;
    struct errand errand = errand_of(run, ERRAND_CANCEL, step->session);
    errand.type = step->type;
    errand.parent.step = token->row.step;
    return run->reliving != NULL ? PAWL_OK : errand_send(decide, run, step->session, &errand);
}

enum pawl_error wf_child_leave(struct decide *decide, struct run *run, const struct token *token,
                               const struct step_row *step)
{
    struct run_row child;
    TRY(former_find(decide, run, step, &child));
    if (child.status != 0 && wf_work_may_last(&child))
        wf_work_lasts(run);
    if (run_status_is_open(child.status))
        TRY(wf_child_withdraw(decide, run, step));
    struct token_row place = {.awaited = *step};
    bool leaves_undos;
    if (run->reliving != NULL)
        TRY(capture_recall(decide, run, token, step, &leaves_undos));
    else
        TRY(wf_children_have_work(decide, run->id, &(struct list){&place, 1}, &leaves_undos));
    if (wf_step_commits_workflow(run, step)) /* its compensation is the pending commit */
        leaves_undos |= run_commits_parent(&child) || run_status_is_open(child.status);
    TRY(wf_undos_merge_child(decide, run, step->session));
    return leaves_undos && wf_undo_of_child(run, step->session) == 0
               ? wf_child_capture(decide, run, token, step, run_status_is_open(child.status))
               : PAWL_OK;
}

enum pawl_error wf_child_incident_check(struct decide *decide, const struct run *run,
                                        const struct step_row *step)
{
    struct run_row child;
    struct id128 id;
    if (!step->is_child || step_state_of(step) != STEP_OUT || run->reliving != NULL)
        return PAWL_OK;
    const enum pawl_error error = find_child(&decide->changes, run->id, step->session, &id, &child);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    const struct token_row *tokens = child.tokens.elements;
    bool has_incident = child.question_incident != 0;
    for (size_t i = 0; i < child.tokens.count; i++)
        has_incident |= tokens[i].incident != 0;
    if (!has_incident)
        return PAWL_OK;
    return refuse_child(decide, step,
                        "has the incident; nothing was changed; send the command to that workflow");
}

enum pawl_error wf_child_skip(struct decide *decide, struct run *run, const struct step_row *step)
{
    struct errand errand = errand_of(run, ERRAND_TERMINATE, step->session);
    struct run_row child;
    struct id128 id;
    wf_work_lasts(run);
    TRY(wf_undos_merge_child(decide, run, step->session));
    TRY(wf_undo_drop(decide, run, wf_undo_of_child(run, step->session)));
    if (run->reliving != NULL)
        return PAWL_OK;
    const enum pawl_error error = find_child(&decide->changes, run->id, step->session, &id, &child);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);
    if (error == PAWL_OK && is_undoing(&child))
        return refuse_child(decide, step,
                            "is compensating; wait until it has finished, or terminate it");
    errand.type = step->type;
    run->told_count++;
    return errand_send(decide, run, step->session, &errand);
}

/* ---- what a child does ---- */

enum pawl_error wf_child_report(struct decide *decide, struct run *run, enum run_status status,
                                struct bytes value)
{
    struct errand errand = errand_of(run, ERRAND_REPORT, run->row.request);
    errand.parent = run->row.parent;
    errand.status = (uint8_t)status;
    errand.value = value;
    errand.leaves_work = wf_work_may_last(&run->row);
    errand.has_committed = run->row.has_committed;
    errand.is_irrevocable = run_commits_parent(&run->row);
    errand.is_stopping = wf_is_only_stopping(run);
    run->row.is_stop_awaited |= errand.is_stopping;
    errand.leaves_undos = run->undo_count > 0;
    if (!errand.leaves_undos)
        TRY(wf_children_have_work(decide, run->id, &run->failed, &errand.leaves_undos));
    return errand_send(decide, run, run->id, &errand);
}

enum pawl_error wf_child_ended(struct decide *decide, struct run *run)
{
    struct bytes result = {NULL, 0};
    if (run->row.parent.step == 0)
        return PAWL_OK;
    if (run->row.result != 0)
        TRY(wf_value_get(decide, run, run->row.result, &result));
    TRY(wf_child_report(decide, run, (enum run_status)run->row.status, result));
    /* Else its parent may have it undone, whatever a person has it do first. */
    if (run->undo_count == 0 && run->failed.count == 0)
        run->row.parent.step = 0;
    return PAWL_OK;
}

enum pawl_error wf_child_is_needed(struct decide *decide, struct id128 id,
                                   const struct run_row *row, bool *is_needed_out)
{
    struct run_row parent;
    bool has_work = wf_child_is_counted_on(row);
    *is_needed_out = false;
    if (!has_work && row->parent.step != 0 && row->status == RUN_FAULTED)
        TRY(wf_children_have_work(decide, id, &row->tokens, &has_work));
    if (!has_work)
        return PAWL_OK;

    const enum pawl_error error = find_header(&decide->changes, row->parent.run, &parent);
    if (error == PAWL_E_NOT_FOUND)
        return PAWL_OK;
    TRY(error);
    *is_needed_out = parent.tokens.count > 0 || parent.undos.count > 0; /* it may go on, or undo */
    return PAWL_OK;
}

/* Also one with nothing left to undo: its failed children find their ancestors through it
 * (family.h). PAWL_E_NOT_FOUND: it was deleted before. */
static enum pawl_error child_adopt(struct decide *decide, const struct run *run, uint32_t number)
{
    struct undo_row undo;
    struct run_row row;
    struct request_row request;
    TRY(wf_undo_get(decide, run, number, &undo));
    if (id128_is_none(undo.child))
        return PAWL_OK;
    /* Its workflow id may name a fork of it by now. */
    TRY(changes_get_row(&decide->changes, TABLE_REQUEST, key_run(decide->arena, undo.child),
                        &schema_request_row, &request));
    TRY(find_run(&decide->changes, request.run, &row));
    TRY(wf_unknowns_transfer(decide, request.run, &row, run->id));
    row.parent.run = run->id;
    return wf_header_put(decide, request.run, &row, false);
}

/* All are looked at, so that what is not in memory is loaded at once. */
enum pawl_error wf_children_adopt(struct decide *decide, const struct run *run)
{
    enum pawl_error result = PAWL_OK;
    for (size_t i = 0; i < run->undo_count; i++) {
        const enum pawl_error error = child_adopt(decide, run, run->undos[i].number);
        if (error == PAWL_E_NOT_LOADED)
            result = error;
        else if (error != PAWL_E_NOT_FOUND)
            TRY(error);
    }
    return result;
}
