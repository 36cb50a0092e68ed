#include "workflow/run/commands/signals.h"

#include "proto/reasons/reasons.h"
#include "workflow/definition/clauses/event_filter.h"
#include "workflow/definition/read/node.h"
#include "workflow/rows/find.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/eval/starter.h"
#include "workflow/run/events/backlog.h"
#include "workflow/run/events/reply.h"
#include "workflow/run/events/signal_ids.h"
#include "workflow/run/events/succession.h"
#include "workflow/run/execute/advance.h"
#include "workflow/run/execute/ending.h"
#include "workflow/run/execute/look.h"
#include "workflow/run/execute/start.h"
#include "workflow/run/slots/slots.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"
#include "workflow/run/throttle/id_queue.h"

enum pawl_error wf_signal_is_known(struct decide *decide, struct run *run, struct bytes event,
                                   bool *is_known_out)
{
    TRY(wf_event_is_had(decide, run, event, is_known_out)); /* also by one that has ended since */
    if (*is_known_out)
        return PAWL_OK;

    struct id128 recipient;
    const enum pawl_error error = wf_chain_signal_find(decide, run, event, &recipient);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    *run = (struct run){.id = recipient, .row.workflow_id = run->row.workflow_id};
    *is_known_out = true;
    return PAWL_OK;
}

/* The sender of such a signal needs the run itself to have it. */
static bool is_urgent(const struct decide *decide)
{
    const struct command *command = decide->command;
    return command->kind == CMD_PUBLISH &&
           (command->publish.wants_reply || command->publish.visit.size > 0);
}

static struct starter_id sender_of(const struct decide *decide)
{
    return wf_starter_to_keep(decide, wf_client_id(decide));
}

/* A signal that `is_starting` starts another run if this one leaves it unconsumed. */
static enum pawl_error signal_receive(struct decide *decide, struct run *run, struct bytes event,
                                      const struct journal_event *sent, bool is_starting,
                                      bool *is_known_out)
{
    if (!run_status_is_open(run->row.status))
        return wf_refuse_ended(decide, run);
    TRY(wf_id_queue_reject(decide, run, true));
    TRY(wf_run_define(decide, run));
    if (wf_header_is_full(run) && !is_urgent(decide) &&
        wf_backlog_has_room(decide, run, event, is_starting))
        return wf_event_postpone(decide, run, event, sent, is_starting);

    TRY(wf_event_receive_unbounded(decide, run, event, sent, is_known_out));
    if (is_starting)
        wf_signal_mark(run, event, SIGNAL_STARTING, sender_of(decide));
    return PAWL_OK;
}

enum pawl_error wf_signal(struct decide *decide, struct run *run, struct bytes event,
                          const struct journal_event *sent, bool *is_known_out)
{
    TRY(wf_signal_is_known(decide, run, event, is_known_out));
    if (*is_known_out)
        return PAWL_OK;

    TRY(signal_receive(decide, run, event, sent, false, is_known_out));
    return wf_chain_signal_keep(decide, run, event);
}

static bool may_listen_for(const struct definition *definition, struct bytes type)
{
    for (uint32_t i = 0; i < definition->task_count; i++) {
        const struct task *task = definition->tasks[i];
        for (uint32_t k = 0; k < task->filter_count; k++)
            if (task->filters[k].type.size == 0 || bytes_equal(task->filters[k].type, type))
                return true;
    }
    return definition->is_code;
}

static enum pawl_error continuation_check(struct decide *decide, const struct run *run)
{
    const size_t bytes = run_awaits_continuation(&run->row) ? wf_forwarded_bytes(run) : 0;
    if (bytes <= FORWARDED_BYTES_MAX)
        return PAWL_OK;
    return wf_reject(decide, PAWL_E_QUOTA,
                     REASON_WITH(decide->arena, MAILBOX_TOO_LARGE, named_number("bytes", bytes),
                                 named_number("limit", FORWARDED_BYTES_MAX)),
                     "the run is about to continue as a new one, which can receive %d bytes of "
                     "unconsumed signals; nothing was changed; send it again later",
                     FORWARDED_BYTES_MAX);
}

/* Returns whether the header has the signal of this decision, although it has no room for it. */
static bool has_excess(const struct decide *decide, const struct run *run)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    const size_t count = run->row.arrivals.count;
    return count > 0 && arrivals[count - 1].number.index == decide->context->index &&
           (count > ARRIVALS_MAX || run_backlog(&run->row) != NULL);
}

static struct reason full_reason(struct decide *decide, uint32_t count)
{
    return REASON_WITH(decide->arena, MAILBOX_FULL,
                       named_number("limit", count < SIGNALS_MAX ? ARRIVALS_MAX : SIGNALS_MAX),
                       named_flag("canSkip", true));
}

enum pawl_error wf_signal_settle(struct decide *decide, struct run *run, struct bytes event)
{
    TRY(continuation_check(decide, run));
    if (!has_excess(decide, run))
        return PAWL_OK;

    const uint32_t count = run_signal_count(&run->row) - 1;
    const struct bytes type = value_map_string(event, BYTES_LITERAL("type"));
    if (!may_listen_for(run->definition, type))
        return wf_reject(decide, PAWL_E_CONFLICT, full_reason(decide, count),
                         "the run already has %u unconsumed signals, and its definition never "
                         "listens for '%.*s'; nothing was changed; check the signal's type, and "
                         "skip unwanted signals by their type",
                         count, TEXT_OF(type));
    const enum pawl_error error = wf_event_offer_now(decide, run, NULL);
    if (error != PAWL_E_BUSY) /* an earlier event comes first */
        TRY(error);
    if (!has_excess(decide, run))
        return PAWL_OK;
    if (run->definition->is_code)
        return wf_reject(
            decide, PAWL_E_QUOTA, full_reason(decide, count),
            "the run already has %u unconsumed signals, and its function %s; nothing was "
            "changed; send it again later; to absorb bursts, let the function receive "
            "signals while its steps run, or put several items into one signal",
            count,
            code_awaits_signal(run_code(&run->row), event) ? "has yet to take its turn"
                                                           : "is not waiting for this type now");
    return wf_reject(decide, PAWL_E_QUOTA, full_reason(decide, count),
                     "the run already has %u unconsumed signals, and no task can consume this one "
                     "now; nothing was changed; send it again later, or skip unwanted signals "
                     "by their type",
                     count);
}

static struct command start_of(const struct decide *decide, struct bytes namespace_name)
{
    const struct command *signal = decide->command;
    return (struct command){.kind = CMD_START,
                            .verb = VERB_START,
                            .request = signal->request,
                            .session = signal->session,
                            .start = {.namespace_name = namespace_name,
                                      .workflow_id = signal->publish.workflow_id,
                                      .definition = signal->publish.definition,
                                      .version = signal->publish.version,
                                      .input = signal->publish.input,
                                      .baggage = signal->publish.baggage,
                                      .on_reuse = signal->publish.on_reuse}};
}

static enum pawl_error start_permit(struct decide *decide)
{
    return wf_permit(decide, decide->command->start.namespace_name);
}

enum pawl_error wf_signal_start_permit(struct decide *decide, struct bytes namespace_name)
{
    const struct command start = start_of(decide, namespace_name);
    return wf_decide_instead(decide, &start, start_permit);
}

static enum pawl_error listen_check(struct decide *decide, const struct run *run)
{
    for (uint32_t i = 0; i < run->definition->task_count; i++)
        if (run->definition->tasks[i]->filter_count > 0)
            return PAWL_OK;
    return wf_reject(decide, PAWL_E_CONFLICT, REASON(NEVER_LISTENS),
                     "version %.*s of '%.*s' has no 'listen' task to consume the signal; nothing "
                     "was changed",
                     TEXT_OF(run->row.version), TEXT_OF(run->row.definition));
}

static size_t starting_bytes(const struct run *run)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    size_t bytes = 0;
    for (size_t i = 0; i < run->row.arrivals.count; i++)
        for (size_t k = 0; arrivals[i].mode >= SIGNAL_STARTING && k < run->slot_count; k++)
            bytes += run->slots[k].number == arrivals[i].value ? run->slots[k].value.size : 0;
    return bytes;
}

/* Checks that the signals which a new run has from a failed one leave room for another. */
static enum pawl_error room_check(struct decide *decide, const struct run *run, struct bytes event)
{
    if (run_signal_count(&run->row) == 0 ||
        (!wf_header_is_full(run) && starting_bytes(run) + event.size <= STARTING_BYTES_MAX))
        return PAWL_OK;
    return wf_reject(decide, PAWL_E_QUOTA,
                     REASON_WITH(decide->arena, MAILBOX_FULL, named_number("limit", ARRIVALS_MAX),
                                 named_flag("canSkip", true)),
                     "the failed workflow '%.*s' holds %u unconsumed signals with start, and has "
                     "no room for this one; nothing was changed; retry that workflow, or skip "
                     "unwanted signals by their type",
                     TEXT_OF(run->row.workflow_id), run_signal_count(&run->row));
}

/* decide->command is the start. `failed` is the failed run that has the ID, or none. */
static enum pawl_error new_run_signal(struct decide *decide, struct bytes event,
                                      const struct journal_event *sent, struct id128 failed,
                                      struct run *run)
{
    TRY(wf_run_new(decide, run));
    TRY(listen_check(decide, run));
    TRY(wf_run_enter(decide, run));
    TRY(wf_run_await_id(decide, run));
    TRY(wf_slot_claim(decide, run));
    if (!id128_is_none(failed))
        TRY(wf_initial_signals_inherit(decide, failed, run));
    TRY(room_check(decide, run, event));
    TRY(wf_initial_signal_give(decide, run, event, sent, sender_of(decide)));
    TRY(wf_signal_id_keep(decide, run, event));
    TRY(wf_advance(decide, run));
    if (wf_has_fault(run))
        return wf_refuse_fault(decide, "the new run would fail before it consumes the signal");
    if (!run_status_is_open(run->row.status))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(SIGNAL_NOT_CONSUMED),
                         "the new run would complete before it consumes the signal; nothing was "
                         "changed");
    return wf_start_input_check(decide, run);
}

/* Checks that the run can pass the signals on, which it does in one decision. */
static enum pawl_error open_run_check(struct decide *decide, struct run *run)
{
    const struct token *ending = wf_ending_token(run);
    const size_t bytes = starting_bytes(run);
    if (!bytes_equal(run->row.definition, decide->command->publish.definition))
        return wf_reject(decide, PAWL_E_CONFLICT,
                         REASON_WITH(decide->arena, OTHER_DEFINITION,
                                     named_text("definition", run->row.definition)),
                         "the open workflow '%.*s' has the definition '%.*s', not '%.*s'; nothing "
                         "was changed",
                         TEXT_OF(run->row.workflow_id), TEXT_OF(run->row.definition),
                         TEXT_OF(decide->command->publish.definition));
    if (run->row.is_unnamed || run->row.is_scheduled || !id128_is_none(run->row.parent.run))
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(PLAIN_SIGNAL_REQUIRED),
                         "a signal with start cannot go to a child, a scheduled run or a run with "
                         "a generated ID; nothing was changed; send a plain signal");
    if (run_is_being_cancelled(&run->row) || (ending != NULL && ending->row.undoing.is_for_cancel))
        return wf_reject(decide, PAWL_E_BUSY, REASON(RUN_CANCELLING),
                         "the run is being cancelled; nothing was changed; repeat the request");
    if (bytes > STARTING_BYTES_MAX)
        return wf_reject(decide, PAWL_E_QUOTA,
                         REASON_WITH(decide->arena, MAILBOX_TOO_LARGE, named_number("bytes", bytes),
                                     named_number("limit", STARTING_BYTES_MAX)),
                         "the run would have %zu bytes of unconsumed signals with start; the limit "
                         "is %zu; nothing was changed; repeat the request when it has consumed one",
                         bytes, STARTING_BYTES_MAX);
    return listen_check(decide, run);
}

static enum pawl_error open_run_signal(struct decide *decide, struct bytes event,
                                       const struct journal_event *sent, struct run *run,
                                       bool *is_known_out)
{
    TRY(wf_event_is_had(decide, run, event, is_known_out));
    if (*is_known_out)
        return PAWL_OK;

    /* Another run would reuse the ID. */
    const bool is_starting = decide->command->publish.on_reuse == ON_REUSE_ALLOW;
    TRY(signal_receive(decide, run, event, sent, is_starting, is_known_out));
    TRY(wf_signal_id_keep(decide, run, event));
    return open_run_check(decide, run);
}

/* Names the open run if the signal was forwarded to it, and otherwise the first recipient. */
static enum pawl_error recipient_find(struct decide *decide, struct bytes event, struct id128 first,
                                      struct run *run)
{
    bool is_received = false;
    if (run_status_is_open(run->row.status))
        TRY(wf_event_is_had(decide, run, event, &is_received));
    if (!is_received)
        *run = (struct run){.id = first, .row.workflow_id = decide->command->publish.workflow_id};
    return PAWL_OK;
}

enum pawl_error wf_signal_start(struct decide *decide, struct bytes namespace_name,
                                struct bytes event, const struct journal_event *sent,
                                struct run *run_out, struct id128 *replaced_out, bool *is_known_out)
{
    const struct command *signal = decide->command;
    const struct command start = start_of(decide, namespace_name);
    const struct bytes workflow_id = signal->publish.workflow_id;
    struct id128 id, first;
    const enum pawl_error lookup =
        wf_signal_id_find(decide, namespace_name, workflow_id, event, &first);
    *run_out = (struct run){.row.status = RUN_FORGOTTEN};
    *is_known_out = lookup == PAWL_OK;
    enum pawl_error error = find_workflow(&decide->changes, namespace_name, workflow_id, &id);
    if (error == PAWL_OK)
        error = wf_run_load_header(decide, id, run_out);
    if (error != PAWL_E_NOT_FOUND)
        TRY(error);
    if (lookup != PAWL_E_NOT_FOUND) /* only now, so that the rows load together */
        return lookup == PAWL_OK ? recipient_find(decide, event, first, run_out) : lookup;
    if (run_status_is_open(run_out->row.status))
        return open_run_signal(decide, event, sent, run_out, is_known_out);
    *replaced_out = run_out->row.status == RUN_FAULTED ? run_out->id : (struct id128){{0}};
    decide->command = &start;
    error = new_run_signal(decide, event, sent, *replaced_out, run_out);
    decide->command = signal;
    return error;
}

static enum pawl_error signal_pass(struct decide *decide, const struct succession *succession,
                                   size_t index, struct run *run)
{
    const struct pending_event *before = &succession->arrivals[index];
    TRY(wf_initial_signal_give(decide, run, succession->signals[index], NULL, before->sender));
    wf_backlog_keep_order(decide, succession->backlog, before->number, run);

    struct pending_event *arrivals = run->row.arrivals.elements;
    struct pending_event *newest = &arrivals[run->row.arrivals.count - 1];
    if (succession->continued != NULL) {
        newest->mode = before->mode;
        newest->digest = before->digest;
    }
    return before->mode == SIGNAL_REQUEST || before->wants_reply
               ? wf_reply_expect(decide, run, succession->signals[index])
               : PAWL_OK;
}

static enum pawl_error successor_start(struct decide *decide)
{
    const struct succession *succession = decide->successions;
    struct run run;
    decide->successions = succession->next;
    decide->fault = (struct fault){.step = 0};
    decide->fuel_end = decide->fuel_spent + MOVE_FUEL;
    TRY(wf_run_succeed(decide, succession, &run));
    for (size_t i = 0; i < succession->count; i++)
        TRY(signal_pass(decide, succession, i, &run));
    wf_backlog_inherit(decide, &run, succession->backlog);
    TRY(wf_backlog_expect(decide, &run));
    TRY(wf_advance(decide, &run));
    return wf_run_finish(decide, &run);
}

/* The oldest signal would have started the run if it had come a little later. The client whose
 * request has ended the last run is no starter, and a continuation inherits its own. */
static enum pawl_error successor_starter_find(struct decide *decide,
                                              const struct succession *succession,
                                              struct run_starter *starter_out)
{
    struct starter_id sender = {};
    if (succession->continued == NULL && succession->count > 0)
        sender = succession->arrivals[0].sender;
    else if (succession->continued == NULL && succession->backlog != NULL)
        TRY(wf_backlog_first_sender(decide, succession->backlog, &sender));

    *starter_out = (struct run_starter){.name = sender.name, .subject = sender.subject};
    return PAWL_OK;
}

enum pawl_error wf_successors_start(struct decide *decide)
{
    while (decide->successions != NULL) {
        struct run_starter starter;
        TRY(successor_starter_find(decide, decide->successions, &starter));
        const struct command start = {.kind = CMD_START,
                                      .request = wf_id_make(decide),
                                      .started_by = &starter,
                                      .start = decide->successions->start};
        TRY(wf_decide_instead(decide, &start, successor_start));
    }
    return PAWL_OK;
}
