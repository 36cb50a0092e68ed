#include "workflow/run/events/reply.h"

#include "proto/value/counted.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/journal.h"
#include "workflow/run/decision/sum.h"

/* A token's request: the log index at which it was consumed, and the two sums of its key. */
enum { REQUEST_BYTES = 24 };

static enum pawl_error state_put(struct decide *decide, struct bytes key, enum reply_state state,
                                 struct bytes rest)
{
    uint8_t *row = arena_room(decide->arena, 1 + rest.size);
    row[0] = (uint8_t)state;
    if (rest.size > 0)
        memcpy(row + 1, rest.data, rest.size);
    return changes_put(&decide->changes, TABLE_TAKEN, key, bytes_of(row, 1 + rest.size));
}

enum pawl_error wf_reply_expect(struct decide *decide, struct run *run, struct bytes event)
{
    struct pending_event *arrivals = run->row.arrivals.elements;
    uint64_t sum[2];
    wf_event_sum(event, sum);

    struct pending_event *newest = &arrivals[run->row.arrivals.count - 1];
    if (newest->mode >= SIGNAL_STARTING)
        newest->wants_reply = true;
    else
        newest->mode = SIGNAL_REQUEST;
    return state_put(decide, key_taken(decide->arena, run->id, sum), REPLY_AWAITED,
                     value_map_string(event, BYTES_LITERAL("id")));
}

enum pawl_error wf_reply_owe(struct decide *decide, struct token *token, struct bytes event)
{
    uint8_t *request = arena_room(decide->arena, REQUEST_BYTES);
    uint64_t sum[2];
    wf_event_sum(event, sum);
    be64_put(request, decide->context->index);
    be64_put(request + 8, sum[0]);
    be64_put(request + 16, sum[1]);
    token->row.request = bytes_of(request, REQUEST_BYTES);
    return PAWL_OK;
}

static uint64_t consumed_index(const struct token *token)
{
    return token->row.request.size == REQUEST_BYTES ? be64_get(token->row.request.data) : 0;
}

void wf_reply_join(struct token *token, const struct token *other)
{
    if (consumed_index(other) > consumed_index(token))
        token->row.request = other->row.request;
}

/* Finds the event ID of a request that has no answer yet. Its data is NULL if there is none. */
static enum pawl_error awaited_find(struct decide *decide, struct bytes key, struct bytes *id_out)
{
    struct bytes row;
    *id_out = bytes_of(NULL, 0);
    const enum pawl_error error = changes_get(&decide->changes, TABLE_TAKEN, key, &row);
    if (error == PAWL_OK && row.size > 0 && row.data[0] == REPLY_AWAITED)
        *id_out = bytes_of(row.data + 1, row.size - 1);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

static enum pawl_error answer_put(struct decide *decide, struct run *run, struct bytes key,
                                  enum reply_state state, struct bytes answer)
{
    TRY(state_put(decide, key, state, answer));
    run->row.stored_bytes += answer.size;
    return wf_decision_closed(decide, run->id); /* wakes the clients that wait on the run */
}

enum pawl_error wf_reply_answer(struct decide *decide, struct run *run, const struct token *token,
                                const uint64_t sum[2], struct bytes reply)
{
    const struct bytes key = key_taken(decide->arena, run->id, sum);
    struct journal_event sent = {.kind = EV_REPLY_SENT,
                                 .task = wf_run_task(run, wf_token_top(token))->pointer,
                                 .value = reply};
    TRY(awaited_find(decide, key, &sent.detail));
    if (sent.detail.data == NULL)
        return PAWL_OK;

    TRY(wf_journal_at(decide, run, token, &sent));
    return answer_put(decide, run, key, REPLY_SENT, reply);
}

enum pawl_error wf_reply_refuse(struct decide *decide, struct run *run, struct bytes pointer,
                                const uint64_t sum[2], struct bytes message, struct error_data data)
{
    const struct bytes key = key_taken(decide->arena, run->id, sum);
    const struct journal_event refused = {
        .kind = EV_SIGNAL_REJECTED, .task = pointer, .detail = message, .value = data.value};
    struct bytes id;
    TRY(awaited_find(decide, key, &id));
    TRY(wf_journal(decide, run, &refused));
    if (id.data == NULL)
        return PAWL_OK;
    if (data.value.size == 0 && !data.is_omitted)
        return answer_put(decide, run, key, REPLY_REFUSED, message);

    struct bytes rejection;
    const struct counted members = counted_map(decide->scratch);
    pack_pair_string(decide->scratch, "message", message);
    error_data_pack(decide->scratch, data);
    counted_close(members);
    TRY(wf_scratch_take(decide, members.head, &rejection));
    return answer_put(decide, run, key, REPLY_REFUSED_WITH_DATA, rejection);
}

enum pawl_error wf_reply_send(struct decide *decide, struct run *run, struct token *token,
                              struct bytes reply)
{
    const struct bytes request = token->row.request;
    if (request.size != REQUEST_BYTES)
        return PAWL_OK;

    const uint64_t sum[2] = {be64_get(request.data + 8), be64_get(request.data + 16)};
    for (struct token *each = run->tokens; each != NULL; each = each->next)
        if (bytes_equal(each->row.request, request))
            each->row.request = bytes_of(NULL, 0);
    return wf_reply_answer(decide, run, token, sum, reply);
}
