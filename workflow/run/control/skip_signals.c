/* Discards a run's unconsumed signals of one type. */
#include "proto/reasons/reasons.h"
#include "workflow/definition/read/node.h"
#include "workflow/run/control/control.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/sum.h"
#include "workflow/run/events/backlog.h"
#include "workflow/run/events/coming.h"
#include "workflow/run/events/event_ids.h"
#include "workflow/run/events/signal_ids.h"
#include "workflow/run/state/value.h"

static enum pawl_error request_check(struct decide *decide)
{
    const struct msg_control *control = &decide->command->control;
    struct pawl_diag *diag = &decide->decision->diag;
    if (control->task.size > 0 || control->output.size > 0 || control->incident != 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "skipping signals takes no task, item, output or incident; nothing was "
                         "changed; skip the task with another request");
    return PAWL_OK;
}

/* Lets the run receive the signal again. A published event that a busy task has buffered stays
 * marked as received, because the task would otherwise find it at its topic. */
static enum pawl_error receipt_delete(struct decide *decide, const struct run *run,
                                      struct bytes event, enum signal_mode mode)
{
    struct event_id_row id;
    struct bytes key;
    uint64_t sum[2];
    const enum pawl_error error =
        mode == SIGNAL_PLAIN
            ? wf_event_id_find(&decide->changes, run->row.namespace_name, event, &key, &id)
            : PAWL_E_NOT_FOUND;
    if (error != PAWL_E_NOT_FOUND)
        return error;
    wf_event_sum(event, sum);
    return changes_delete(&decide->changes, TABLE_TAKEN, key_taken(decide->arena, run->id, sum));
}

static enum pawl_error arrival_skip(struct decide *decide, struct run *run, size_t index,
                                    bool *is_skipped_out)
{
    const struct pending_event *arrivals = run->row.arrivals.elements;
    struct bytes event;
    TRY(wf_value_get(decide, run, arrivals[index].value, &event));
    *is_skipped_out = bytes_equal(value_map_string(event, BYTES_LITERAL("type")),
                                  decide->command->control.signals);
    if (!*is_skipped_out)
        return PAWL_OK;
    TRY(receipt_delete(decide, run, event, arrivals[index].mode));
    if (arrivals[index].mode < SIGNAL_STARTING)
        TRY(wf_chain_signal_delete(decide, run, event));
    return wf_signal_drop(decide, run, index);
}

enum pawl_error wf_skip_signals(struct decide *decide, struct run *run)
{
    struct pending_event *arrivals = run->row.arrivals.elements;
    bool is_loaded = true, has_waiter = false;
    size_t kept = 0;
    TRY(request_check(decide));
    for (size_t i = 0; i < run->row.arrivals.count; i++) {
        bool is_skipped = false;
        const enum pawl_error error = arrival_skip(decide, run, i, &is_skipped);
        if (error != PAWL_E_NOT_LOADED) /* otherwise continue, so that all rows load together */
            TRY(error);
        is_loaded &= error == PAWL_OK;
        has_waiter |= is_skipped && arrivals[i].mode == SIGNAL_REQUEST;
        if (!is_skipped)
            arrivals[kept++] = arrivals[i];
    }
    if (!is_loaded)
        return PAWL_E_NOT_LOADED;

    const uint32_t count_before = run_signal_count(&run->row);
    const struct queue_selection selection = {true, true, decide->command->control.signals};
    run->row.arrivals.count = kept;
    TRY(wf_backlog_drop(decide, run->id, &run->row, selection, BACKLOG_SKIPPED));
    run->discarded_signal_count = count_before - run_signal_count(&run->row);
    if (run->discarded_signal_count == 0 && run->reliving == NULL)
        return wf_reject(decide, PAWL_E_CONFLICT, REASON(SIGNAL_NOT_FOUND),
                         "the run has no unconsumed signal of the type '%.*s'; nothing was changed",
                         TEXT_OF(decide->command->control.signals));
    if (!run_status_is_open(run->row.status))
        return PAWL_OK;
    if (has_waiter)
        TRY(wf_decision_closed(decide, run->id)); /* wakes the clients that wait for a reply */
    return wf_coming_expect(decide, run);
}
