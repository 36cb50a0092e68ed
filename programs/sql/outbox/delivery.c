#include "programs/sql/outbox/delivery.h"

#include "client/lib/answer.h"
#include "proto/reasons/reasons.h"
#include "runtime/clock.h"

enum { IN_FLIGHT_MAX = 64 };

static const char *workflow_of(const struct row *row)
{
    return row->state == ROW_REJECTED ? NULL : row->request.start.workflow_id;
}

static const struct row *previous_find(const struct row *first, const struct row *row)
{
    const char *workflow = workflow_of(row);
    while (workflow != NULL && row > first)
        if (workflow_of(--row) != NULL && strcmp(workflow_of(row), workflow) == 0)
            return row;
    return NULL;
}

void delivery_begin(struct delivery *delivery, struct row *rows, size_t count)
{
    const struct waiting *waiting = delivery->waiting, *end = waiting + delivery->waiting_count;
    delivery->rows = rows;
    delivery->count = count;
    for (struct row *row = rows; row < rows + count; row++) {
        row->previous = previous_find(rows, row);
        while (waiting < end && waiting->seq < row->seq)
            waiting++;
        if (waiting < end && waiting->seq == row->seq)
            row->waiting_since_ms = waiting->since_ms;
    }
}

/* Returns how long the signal has been waiting. */
static uint64_t waiting_note(struct row *row)
{
    const uint64_t now_ms = clock_monotonic_ms();
    if (row->waiting_since_ms == 0)
        row->waiting_since_ms = now_ms;
    return now_ms - row->waiting_since_ms;
}

static void outcome_take(struct row *row, enum pawl_error error, struct reason reason,
                         const char *detail)
{
    const char *doubt = request_doubt(&row->request, error, reason);

    switch (request_outcome(&row->request, error, reason)) {
    case OUTCOME_ACKNOWLEDGED:
        row->state = ROW_DELIVERED;
        break;
    case OUTCOME_REJECTED:
        row_fail(row, ROW_REJECTED, error, detail);
        break;
    case OUTCOME_RETRY:
        row_fail(row, ROW_HELD, error, doubt != NULL ? doubt : detail);
        break;
    case OUTCOME_WAIT:
        row_fail(row, waiting_note(row) < row->request.rule->wait_ms ? ROW_WAITING : ROW_REJECTED,
                 error, detail);
        break;
    }
}

/* Returns why a row had no effect although pawl accepts it, or NULL. A rule with a requestId
 * asks for that. In a namespace with `dedup`, an event that is sent again is also known. */
static const char *duplicate_of(const struct request *request, struct pawl_answer *answer)
{
    size_t size = 0;
    if (strcmp(request->id, request->request_id) != 0)
        return NULL;
    if (reason_is(answer_reason(answer), REASON_REQUEST_ID_REUSED))
        return "a different request had the same id, so the row had no effect; give it a new id, "
               "unless it was delivered before its rule changed";
    if (pawl_answer_error(answer) != PAWL_OK || request->rule->action == ACTION_START)
        return NULL;
    const void *data = pawl_answer_msgpack(answer, &size);
    const struct bytes result = bytes_of(data, size);
    if (!value_map_is_true(result, BYTES_LITERAL("known")) ||
        (request->rule->action == ACTION_EVENT &&
         bytes_equal(value_map_string(result, BYTES_LITERAL("id")), bytes_string(request->id))))
        return NULL;
    return "an earlier event had the same source and id, so the row had no effect; give the event "
           "and the row new ids, or the rule a requestId to drop such rows";
}

static void answered(struct pawl_answer *answer, void *user)
{
    struct row *row = user;
    const char *duplicate = duplicate_of(&row->request, answer);
    row->log_index = (int64_t)pawl_answer_index(answer);
    if (duplicate != NULL)
        row_fail(row, ROW_REJECTED, PAWL_E_CONFLICT, duplicate);
    else
        outcome_take(row, pawl_answer_error(answer), answer_reason(answer),
                     pawl_answer_detail(answer));
}

/* Only a start passes the signals that wait for it. */
static void row_advance(struct pawl *pawl, struct row *row)
{
    const struct row *previous = row->previous;
    if (previous != NULL && (previous->state == ROW_UNSENT || previous->state == ROW_SENT))
        return;
    if (previous != NULL && previous->state == ROW_HELD) {
        row->state = ROW_HELD;
        return;
    }
    row->follows_waiting =
        previous != NULL && (previous->state == ROW_WAITING || previous->follows_waiting);
    if (row->follows_waiting && row->request.rule->action == ACTION_SIGNAL) {
        row->state = ROW_WAITING;
        (void)waiting_note(row);
        return;
    }
    struct pawl_diag diag = {0};
    row->state = ROW_SENT;
    const enum pawl_error error = request_send(pawl, &row->request, answered, row, &diag);
    if (error != PAWL_OK)
        outcome_take(row, error, NO_REASON, diag.text);
}

bool delivery_advance(struct delivery *delivery, bool may_send)
{
    size_t in_flight = 0;
    for (size_t i = 0; i < delivery->count; i++)
        in_flight += delivery->rows[i].state == ROW_SENT;
    for (size_t i = 0; may_send && i < delivery->count && in_flight < IN_FLIGHT_MAX; i++) {
        struct row *row = &delivery->rows[i];
        if (row->state != ROW_UNSENT)
            continue;
        row_advance(delivery->pawl, row);
        in_flight += row->state == ROW_SENT;
    }
    return in_flight > 0;
}

void delivery_end(struct delivery *delivery)
{
    struct row *rows = delivery->rows;
    /* The time of a signal does not run while pawl holds back its start. */
    for (size_t i = delivery->count; i-- > 0;)
        if (rows[i].state == ROW_HELD)
            for (const struct row *at = &rows[i]; at != NULL; at = at->previous)
                rows[at - rows].waiting_since_ms = 0;
    delivery->waiting_count = 0;
    for (size_t i = 0; i < delivery->count; i++)
        if (rows[i].waiting_since_ms != 0 && rows[i].state != ROW_REJECTED)
            delivery->waiting[delivery->waiting_count++] =
                (struct waiting){rows[i].seq, rows[i].waiting_since_ms};
}
