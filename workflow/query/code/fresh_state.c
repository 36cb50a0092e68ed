/* Decides whether a function's state reflects the messages that were sent before a read.
 *
 * A signal is acknowledged when it is stored, but the state changes only with the turn that
 * consumes it. The state is *fresh* if no input that the function can take is older than the read.
 * Later inputs do not count, or a steady stream of signals would starve the reader.
 *
 * A run with such an input always has a turn step, unless it is paused or queued. The end of a turn
 * step wakes the waiting reads (tasks/code/code.c), so a read writes nothing and never polls.
 *
 * For example, a function waits for `deposit`, and runs a step. A read after a deposit waits for
 * one turn. A read after a `close`, which the function receives only after the step, does not wait.
 */
#include "workflow/query/code/fresh_state.h"

#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/derived/branch_state.h"
#include "workflow/rows/overflow/backlog.h"

enum pawl_error query_state_pack(struct query *query, const struct query_run *run)
{
    const struct code_row *code = run_code(&run->row);
    struct bytes state = {NULL, 0};
    if (code == NULL)
        return PAWL_OK;

    if (code->state != 0)
        TRY(query_value(query, run->id, &run->row.values, code->state, &state));
    pack_optional_unsigned(query->scratch, "oversizedState", code->oversized_state);
    pack_optional_value(query->scratch, "state", state);
    return PAWL_OK;
}

static bool has_pending_turn(const struct run_row *row)
{
    const struct code_row *code = run_code(row);
    const struct token_row *turn_lane = row->tokens.elements;
    return code != NULL && run_status_is_open(row->status) && code->phase != CODE_ENDED &&
           !branch_is_in_drain(turn_lane) && branch_place(turn_lane) != BRANCH_LISTENING;
}

static enum pawl_error input_find(struct query *query, const struct query_run *run,
                                  uint64_t until_us, bool *is_found_out)
{
    const struct code_row *code = run_code(&run->row);
    *is_found_out =
        code->turn_count == 0 || (code->cancelled_us != 0 && code->cancelled_us <= until_us);

    /* A recorded result counts too, because the function may wait for a signal behind it. */
    const struct code_operation *operations = code->operations.elements;
    for (size_t i = 0; i < code->operations.count && !*is_found_out; i++)
        *is_found_out =
            operations[i].state >= OPERATION_COMPLETED && operations[i].ended_us <= until_us;

    const struct pending_event *arrivals = run->row.arrivals.elements;
    for (size_t i = 0; i < run->row.arrivals.count && !*is_found_out; i++) {
        struct bytes event;
        if (arrivals[i].at_us > until_us)
            continue;
        TRY(query_value(query, run->id, &run->row.values, arrivals[i].value, &event));
        *is_found_out = code_awaits_signal(code, event);
    }

    const struct backlog *backlog = run_backlog(&run->row);
    for (size_t i = 0; backlog != NULL && i < backlog->queues.count && !*is_found_out; i++) {
        const struct backlog_queue *queue =
            (const struct backlog_queue *)backlog->queues.elements + i;
        struct waiting_signal oldest;
        if (!code_awaits_type(code, queue->type))
            continue;
        TRY(changes_get_row(&query->rows, TABLE_TAKEN,
                            key_waiting_signal(query->arena, queue, queue->head),
                            &schema_waiting_signal, &oldest));
        *is_found_out = oldest.at_us <= until_us;
    }
    return PAWL_OK;
}

struct obstacle {
    struct reason reason;
    const char *detail;
};

static struct obstacle obstacle_of(const struct run_row *row)
{
    const struct token_row *turn_lane = row->tokens.elements;
    if (row->is_quarantined || token_row_has_incident(turn_lane))
        return (struct obstacle){REASON(INCIDENT_OPEN),
                                 "the function takes no turn until its incident is resolved"};
    if (row->is_held)
        return (struct obstacle){REASON(RUN_PAUSED),
                                 "the function takes no turn until the run is resumed"};
    if (row->is_delayed)
        return (struct obstacle){REASON(RUN_QUEUED), "the run is waiting for its start time"};
    if (run_is_queued(row))
        return (struct obstacle){REASON(RUN_QUEUED), "the run is waiting for its workflow ID"};
    if (run_awaits_slot(row))
        return (struct obstacle){REASON(RUN_QUEUED), "the run is waiting for a slot of its limit"};
    if (step_state_of(&turn_lane->awaited) == STEP_OUT)
        return (struct obstacle){REASON(TURN_RUNNING),
                                 "a worker has the function's turn, but has not answered"};
    return (struct obstacle){REASON(WAIT_NO_WORKER),
                             "no worker has taken the function's turn; start one for its version"};
}

enum pawl_error query_fresh_state(struct query *query, const struct query_run *run,
                                  uint64_t asked_us, struct bytes *answer_out)
{
    /* A continuation gives the signals that it takes over a new time of arrival. */
    const uint64_t until_us = asked_us > run->row.started_us ? asked_us : UINT64_MAX;
    bool is_behind = false;
    if (has_pending_turn(&run->row))
        TRY(input_find(query, run, until_us, &is_behind));

    struct buffer *out = query->scratch;
    const struct counted answer = counted_map(out);
    pack_pair_id(out, "run", run->id);
    pack_text(out, "fresh");
    pack_bool(out, !is_behind);
    TRY(query_state_pack(query, run));
    if (is_behind) {
        const struct obstacle obstacle = obstacle_of(&run->row);
        pack_pair_string(out, "reason", obstacle.reason.name);
        pack_pair_string(out, "detail", bytes_string(obstacle.detail));
    }
    counted_close(answer);

    TRY(query_answer_take(query, answer.head, answer_out));
    return is_behind ? PAWL_E_NOT_READY : PAWL_OK;
}
