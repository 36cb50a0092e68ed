#include "workflow/tasks/code/signal.h"

#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/events/backlog.h"
#include "workflow/run/events/event.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/look.h"
#include "workflow/run/recovery/effects.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"

static enum pawl_error undelivered(struct decide *decide, const struct code_operation *operation,
                                   int status, const char *why)
{
    (void)wf_fault(decide, PROBLEM_COMMUNICATION,
                   "the signal was not sent, because the workflow '%.*s' %s",
                   TEXT_OF(operation->workflow_id), why);
    decide->fault.problem.status = status;
    return PAWL_E_EXPRESSION;
}

static enum pawl_error event_make(struct decide *decide, struct run *run,
                                  const struct code_operation *operation, uint32_t data,
                                  struct bytes *event_out)
{
    struct buffer *out = decide->scratch;
    struct bytes value, given;
    struct pawl_diag diag;
    char id[37];
    TRY(wf_value_get(decide, run, data, &value));

    const size_t begin = out->size;
    pack_map(out, 2);
    pack_pair_string(out, "type", operation->type);
    pack_text(out, "data");
    pack_value(out, value);
    TRY(wf_scratch_take(decide, begin, &given));

    id128_format(run->id, id);
    const struct event_defaults defaults = {.id = wf_text(decide, "%s/%u", id, operation->id),
                                            .source = wf_text(decide, "/%.*s/%.*s",
                                                              TEXT_OF(run->row.namespace_name),
                                                              TEXT_OF(run->row.definition))};
    const enum pawl_error error = wf_event_make(decide, given, &defaults, event_out, &diag);
    return error == PAWL_OK || error == PAWL_E_NO_MEMORY
               ? error
               : wf_fault(decide, PROBLEM_VALIDATION, "%s", diag.text);
}

static enum pawl_error deliver(struct decide *decide, struct run *target,
                               const struct code_operation *operation, struct bytes event)
{
    static const struct journal_event nobody;
    bool is_known;

    /* Everything that could reject it is checked first, because nothing can be taken back. */
    if (!run_status_is_open(target->row.status))
        return undelivered(decide, operation, 409, "has ended");
    if (target->row.is_quarantined || wf_version_is_quarantined(decide, &target->row))
        return undelivered(decide, operation, 503, "is quarantined");
    if (wf_header_is_full(target) && !wf_backlog_has_room(decide, target, event, false))
        return undelivered(decide, operation, 429, "has too many unconsumed signals");

    if (target->definition == NULL)
        TRY(wf_run_define(decide, target));
    if (wf_header_is_full(target))
        return wf_event_postpone(decide, target, event, &nobody, false);
    return wf_event_receive_unbounded(decide, target, event, &nobody, &is_known);
}

static enum pawl_error other_signal(struct decide *decide, struct id128 id,
                                    const struct code_operation *operation, struct bytes event)
{
    struct run other;
    TRY(wf_run_load_header(decide, id, &other));
    TRY(deliver(decide, &other, operation, event));
    if (other.definition->is_code)
        TRY(wf_advance(decide, &other));
    return wf_run_finish(decide, &other);
}

static enum pawl_error signal_send(struct decide *decide, struct run *run,
                                   const struct code_operation *operation, struct bytes event)
{
    struct id128 id;
    enum pawl_error error =
        find_workflow(&decide->changes, run->row.namespace_name, operation->workflow_id, &id);
    if (error == PAWL_OK && id128_equal(id, run->id))
        return deliver(decide, run, operation, event);

    if (error == PAWL_OK)
        error = other_signal(decide, id, operation, event);
    wf_run_resume_work(decide, run);
    return error == PAWL_E_NOT_FOUND ? undelivered(decide, operation, 404, "does not exist")
                                     : error;
}

/* A replay sends nothing, and repeats the recorded outcome. A signal to the run itself is the
 * event just before that outcome. */
static enum pawl_error signal_recall(struct decide *decide, struct run *run,
                                     const struct code_operation *operation)
{
    const struct list *list = &run->reliving->record->events;
    const struct journal_event *events = list->elements;
    bool is_known;

    for (size_t i = 0; i < list->count; i++) {
        if (event_operation(events[i].items) != operation->id)
            continue;
        if (events[i].kind == EV_TASK_FAULTED)
            return undelivered(decide, operation, 409, "did not accept it in the original run");
        if (i > 0 && events[i - 1].kind == EV_EVENT_RECEIVED)
            return wf_event_receive_unbounded(decide, run, events[i - 1].value, &events[i - 1],
                                              &is_known);
    }
    return PAWL_OK;
}

static enum pawl_error signal_run(struct decide *decide, struct run *run, struct token *token,
                                  const struct task *task)
{
    const struct code_operation *operation =
        operation_find(run_code(&run->row), token->frames[1].round);
    struct bytes event;
    TRY(event_make(decide, run, operation, wf_token_top(token)->input, &event));
    TRY(run->reliving != NULL ? signal_recall(decide, run, operation)
                              : signal_send(decide, run, operation, event));

    wf_work_lasts(run);
    wf_token_leave(token, 0, task->flow);
    return wf_journal_task(decide, run, token, EV_TASK_COMPLETED, task,
                           wf_text(decide, "sent '%.*s' to '%.*s'", TEXT_OF(operation->type),
                                   TEXT_OF(operation->workflow_id)));
}

const struct task_kind task_code_signal = {.effect = KIND_ACTS, .key = "call", .run = signal_run};
