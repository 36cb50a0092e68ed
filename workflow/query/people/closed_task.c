#include "workflow/query/people/closed_task.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/query/people/history_visit.h"
#include "workflow/query/people/missed_deadlines.h"
#include "workflow/query/people/request_view.h"
#include "workflow/run/forms/past_decision.h"
#include "workflow/time/time.h"

enum cause {
    CAUSE_UNKNOWN,
    CAUSE_ANSWERED,
    CAUSE_OTHER_ANSWER,
    CAUSE_WITHDRAWN,
    CAUSE_CANCELLED,
    CAUSE_OPERATOR,
    CAUSE_DEADLINE,
    CAUSE_FAILED,
    CAUSE_UNNEEDED,
};

static const struct {
    const char *name, *text;
} causes[] = {
    [CAUSE_ANSWERED] = {"answered", "it was completed"},
    [CAUSE_OTHER_ANSWER] = {"other-answer", "the answer to another task made it unnecessary"},
    [CAUSE_WITHDRAWN] = {"withdrawn", "the requester withdrew the request"},
    [CAUSE_CANCELLED] = {"cancelled", "its workflow was cancelled"},
    [CAUSE_OPERATOR] = {"operator", "an operator skipped or replaced it"},
    [CAUSE_DEADLINE] = {"deadline", "its time ran out"},
    [CAUSE_FAILED] = {"failed", "its workflow failed"},
    [CAUSE_UNNEEDED] = {"unneeded", "its workflow continued without it"},
};

struct closure {
    const struct query_run *run;
    struct bytes id;
    uint32_t step;           /* 0: the history has no such task */
    struct bytes arguments;  /* with which it opened */
    struct bytes reassigned; /* its last {users, groups}; empty: those of the arguments */
    enum cause cause;
    uint64_t time_us;
};

static bool is_opening(const struct closure *closure, const struct journal_event *event)
{
    return event->kind == EV_HUMAN_TASK_OPENED && bytes_equal(event->detail, closure->id);
}

static enum pawl_error kept(struct query *query, struct bytes value, struct bytes *copy_out)
{
    *copy_out = arena_copy(query->arena, value);
    return PAWL_OK;
}

static enum pawl_error opening_note(struct query *query, const struct journal_record *record,
                                    struct history_visit *visit)
{
    struct closure *closure = visit->state;
    const struct journal_event *events = record->events.elements;
    for (size_t i = 0; i < record->events.count; i++)
        if (is_opening(closure, &events[i])) {
            visit->is_done = true;
            closure->step = events[i].step;
            return kept(query, events[i].value, &closure->arguments);
        }
    return PAWL_OK;
}

static enum cause cause_of_control(const struct run_row *row, const struct journal_event *event)
{
    const bool is_cancel = bytes_equal(event->type, BYTES_LITERAL("cancel"));
    const bool is_requester = row->submission.size > 0 && bytes_equal(event->by, row->started_by);
    if (bytes_equal(event->type, BYTES_LITERAL("withdraw")) || (is_cancel && is_requester))
        return CAUSE_WITHDRAWN;
    return is_cancel || bytes_equal(event->type, BYTES_LITERAL("terminate")) ? CAUSE_CANCELLED
                                                                             : CAUSE_OPERATOR;
}

/* The event at `end` has ended the task's step. */
static enum cause cause_of(const struct run_row *row, const struct journal_record *record,
                           size_t end)
{
    const struct journal_event *events = record->events.elements;
    for (size_t i = 0; i < end; i++) {
        if (events[i].kind == EV_CONTROLLED)
            return cause_of_control(row, &events[i]);
        if (events[i].kind == EV_STEP_COMPLETED &&
            bytes_equal(events[i].type, BYTES_LITERAL("pawl.human")))
            return CAUSE_OTHER_ANSWER;
    }
    if (deadline_is_missed(events, end))
        return CAUSE_DEADLINE;

    for (size_t i = end; i < record->events.count; i++)
        if (events[i].kind == EV_WORKFLOW_FAULTED)
            return CAUSE_FAILED;
    return CAUSE_UNNEEDED;
}

static bool is_ending(const struct journal_event *event)
{
    return event->kind == EV_STEP_ABANDONED || event->kind == EV_STEP_SKIPPED ||
           event->kind == EV_STEP_FAILED || event->kind == EV_STEP_COMPLETED;
}

/* A retry opens the same step again, so the oldest ending after the opening is that of the task. */
static enum pawl_error ending_note(struct query *query, const struct journal_record *record,
                                   struct history_visit *visit)
{
    struct closure *closure = visit->state;
    const struct journal_event *events = record->events.elements;
    for (size_t i = record->events.count; i-- > 0 && !visit->is_done;) {
        if (events[i].step != closure->step)
            continue;

        visit->is_done = is_opening(closure, &events[i]);
        if (events[i].kind == EV_HUMAN_TASK_REASSIGNED && closure->reassigned.size == 0)
            TRY(kept(query, events[i].value, &closure->reassigned));
        if (is_ending(&events[i])) {
            closure->cause = cause_of(&closure->run->row, record, i);
            closure->time_us = record->time_us;
            closure->reassigned = bytes_of(nullptr, 0);
        }
    }
    return PAWL_OK;
}

/* The task has no candidates if the history does not tell them. */
static enum pawl_error closure_read(struct query *query, struct closure *closure,
                                    struct human_task *task_out)
{
    struct history_visit opening = {.visit = opening_note, .state = closure};
    struct history_visit ending = {.visit = ending_note, .state = closure};
    *task_out = (struct human_task){.number = 0};
    TRY(history_visit_run(query, closure->run, &opening));
    if (closure->step == 0)
        return PAWL_OK;

    TRY(history_visit_run(query, closure->run, &ending));
    if (wf_human_arguments_read(query->arena, closure->arguments, task_out, nullptr) == PAWL_OK &&
        closure->reassigned.size > 0)
        (void)!wf_human_candidates_read(query->arena, closure->reassigned, task_out, nullptr);
    return PAWL_OK;
}

/* Finds the decision of that time, if the request's page shows decisions. */
static enum pawl_error decision_find(struct query *query, const struct query_run *run,
                                     const char *at, struct bytes *decision_out)
{
    struct bytes decisions, each;
    TRY(request_decisions_find(query, run, &decisions));
    for (struct node_elements all = node_elements_of(decisions); node_element_next(&all, &each);)
        if (bytes_equal(value_map_string(each, BYTES_LITERAL("decidedAt")), bytes_string(at)))
            *decision_out = each;
    return PAWL_OK;
}

struct last_task {
    const struct task_viewer *viewer;
    uint32_t number; /* 0: none */
};

static enum pawl_error last_task_note(struct query *query, const struct journal_record *record,
                                      struct history_visit *visit)
{
    struct last_task *last = visit->state;
    const struct journal_event *events = record->events.elements;
    for (size_t i = record->events.count; i-- > 0 && !visit->is_done;) {
        struct human_task task;
        struct id128 run;
        if (events[i].kind != EV_HUMAN_TASK_OPENED)
            continue;

        const enum pawl_error error =
            wf_human_arguments_read(query->arena, events[i].value, &task, nullptr);
        visit->is_done = error == PAWL_OK &&
                         wf_human_standing(&task, last->viewer) == HUMAN_CANDIDATE &&
                         wf_human_id_parse(events[i].detail, &run, &last->number);
    }
    return PAWL_OK;
}

enum pawl_error last_task_find(struct query *query, const struct query_run *run,
                               const struct task_viewer *viewer, uint32_t *number_out)
{
    struct last_task last = {.viewer = viewer};
    struct history_visit visit = {.visit = last_task_note, .state = &last};
    TRY(history_visit_run(query, run, &visit));
    *number_out = last.number;
    return PAWL_OK;
}

enum pawl_error closed_task_fail(struct query *query, const struct query_run *run, uint32_t number,
                                 const struct task_viewer *viewer)
{
    char id[HUMAN_ID_BYTES], at[25];
    struct human_task task;
    wf_human_id_format(run->id, number, id);
    struct closure closure = {.run = run, .id = bytes_string(id)};

    const enum pawl_error error =
        changes_get_row(&query->rows, TABLE_TAKEN, wf_decision_key(query->arena, run->id, number),
                        &schema_human_task, &task);
    TRY(error == PAWL_E_NOT_FOUND ? closure_read(query, &closure, &task) : error);
    if (error == PAWL_OK) {
        closure.cause = CAUSE_ANSWERED;
        closure.time_us = task.decided_us;
    }
    if (closure.cause == CAUSE_UNKNOWN || wf_human_standing(&task, viewer) != HUMAN_CANDIDATE)
        return wf_human_admit(HUMAN_STRANGER, &query->reason, query->diag);

    struct bytes other = {nullptr, 0};
    time_format(closure.time_us, at);
    if (closure.cause == CAUSE_OTHER_ANSWER)
        TRY(decision_find(query, run, at, &other));

    const struct bytes user =
        other.size > 0 ? value_map_string(other, BYTES_LITERAL("actor")) : task.by;
    const struct reason reason =
        REASON_WITH(query->arena, TASK_NOT_FOUND, named_string("cause", causes[closure.cause].name),
                    named_string("at", at), named_text("user", user),
                    named_packed("answer", value_map_part(other, BYTES_LITERAL("answer"))),
                    named_text("label", value_map_string(other, BYTES_LITERAL("label"))));
    return query_fail(query, PAWL_E_NOT_FOUND, reason, "the task was closed at %s, because %s", at,
                      causes[closure.cause].text);
}
