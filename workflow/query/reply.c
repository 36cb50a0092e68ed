/* The reply to a signal. */
#include "proto/reasons/reasons.h"
#include "proto/value/counted.h"
#include "workflow/query/scan/answer.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/sum.h"

static enum pawl_error state_get(struct query *query, struct id128 run,
                                 const struct msg_target *target, struct bytes *row_out)
{
    const size_t begin = query->scratch->size;
    struct bytes event;
    uint64_t sum[2];
    pack_map(query->scratch, 2);
    pack_pair_string(query->scratch, "id", target->event_id);
    pack_pair_string(query->scratch, "source", target->event_source);
    TRY(query_answer_take(query, begin, &event));
    wf_event_sum(event, sum);
    const enum pawl_error error =
        changes_get(&query->rows, TABLE_TAKEN, key_taken(query->arena, run, sum), row_out);
    if (error == PAWL_E_NOT_FOUND)
        return query_fail(
            query, error, REASON(SIGNAL_NOT_FOUND),
            "the run has received no signal with that ID, or an operator has discarded it");
    return error;
}

/* A function passes the signals that it has not consumed to its next run. */
static enum pawl_error holder_find(struct query *query, struct query_run *run,
                                   const struct msg_target *target, struct bytes *row)
{
    while (row->size > 0 && row->data[0] == REPLY_AWAITED && run->row.code.count > 0 &&
           !id128_is_none(run_code(&run->row)->next)) {
        struct query_run next = {.id = run_code(&run->row)->next};
        struct bytes passed;
        enum pawl_error error = find_run(&query->rows, next.id, &next.row);
        if (error == PAWL_OK)
            error = state_get(query, next.id, target, &passed);
        if (error != PAWL_OK)
            return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
        *run = next;
        *row = passed;
    }
    return PAWL_OK;
}

static enum pawl_error rejection_answer(struct query *query, struct bytes rejection)
{
    const struct bytes message = value_map_string(rejection, BYTES_LITERAL("message"));
    const struct error_data data = error_data_unpack(rejection);
    const struct reason_value value =
        data.is_omitted ? named_flag("dataOmitted", true) : named_packed("data", data.value);
    return query_fail(query, PAWL_E_CONFLICT, REASON_WITH(query->arena, SIGNAL_REJECTED, value),
                      "%.*s", (int)message.size, (const char *)message.data);
}

enum pawl_error query_reply(struct query *query, struct query_run *run,
                            const struct msg_target *target, struct bytes *answer_out)
{
    struct buffer *out = query->scratch;
    struct bytes row;
    TRY(state_get(query, run->id, target, &row));
    TRY(holder_find(query, run, target, &row));
    if (row.size == 0)
        return query_fail(query, PAWL_E_CONFLICT, REASON(REPLY_NOT_REQUESTED),
                          "the signal with that ID was first sent without asking for a reply");
    if (row.data[0] == REPLY_REFUSED_WITH_DATA)
        return rejection_answer(query, bytes_of(row.data + 1, row.size - 1));
    if (row.data[0] == REPLY_REFUSED)
        return query_fail(query, PAWL_E_CONFLICT, REASON(SIGNAL_REJECTED), "%.*s",
                          (int)row.size - 1, (const char *)row.data + 1);

    const bool has_reply = row.data[0] == REPLY_SENT;
    if (!has_reply && !run_status_is_open(run->row.status))
        return query_fail(query, PAWL_E_CONFLICT,
                          REASON_WITH(query->arena, FINISHED_WITHOUT_REPLY,
                                      named_string("status", query_status(&run->row))),
                          "the signal was delivered, but the run finished as %s without a reply",
                          query_status(&run->row));
    const size_t begin = out->size;
    const struct counted map = counted_map(out);
    pack_pair_id(out, "run", run->id);
    pack_text(out, "replied");
    pack_bool(out, has_reply);
    if (has_reply) {
        pack_text(out, "reply");
        pack_value(out, bytes_of(row.data + 1, row.size - 1));
    }
    counted_close(map);

    TRY(query_answer_take(query, begin, answer_out));
    return has_reply ? PAWL_OK : PAWL_E_NOT_READY;
}
