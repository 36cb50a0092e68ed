/* Calls that ask many workflows for one thing. */
#include "client/lib/options.h"
#include "client/lib/published.h"
#include "client/lib/question.h"
#include "proto/text/json.h"

/* What it gives in JSON, as values. */
struct batch_values {
    struct buffer event, input, map;
};

static enum pawl_error values_read(const struct pawl_batch *batch, struct batch_values *values,
                                   struct pawl_diag *diag)
{
    struct pawl_publish event = {.size = sizeof event};
    if (batch->event != NULL && batch->event->size >= sizeof event)
        event = *batch->event;
    if (event.reply || event.definition != NULL)
        return diag_fail(diag, PAWL_E_INVALID,
                         "the signal of a batch cannot start a workflow or ask for a reply");
    if (batch->event != NULL)
        TRY(published_pack(batch->event, &values->event, diag));
    if (batch->input_json != NULL)
        TRY(json_read(bytes_string(batch->input_json), NULL, &values->input, diag));
    if (batch->map_json != NULL)
        TRY(json_read(bytes_string(batch->map_json), NULL, &values->map, diag));
    return PAWL_OK;
}

static enum pawl_error batch_read(const char *text, struct id128 *batch_out, struct pawl_diag *diag)
{
    if (text != NULL && !id128_parse(bytes_string(text), batch_out))
        return diag_fail(diag, PAWL_E_INVALID, "invalid batch id \"%s\"; expected a UUID", text);
    return PAWL_OK;
}

static enum pawl_error batch_ask(struct pawl *pawl, const struct pawl_batch *batch,
                                 const struct batch_values *values, struct pawl_answer **answer_out,
                                 struct pawl_diag *diag)
{
    struct msg_batch message = {.namespace_name = question_namespace(pawl),
                                .act = (uint8_t)batch->act,
                                .query = bytes_string(batch->query),
                                .control = {.act = (uint8_t)batch->asks,
                                            .version = bytes_string(batch->version),
                                            .input = buffer_bytes(&values->input),
                                            .map = buffer_bytes(&values->map),
                                            .reason = bytes_string(batch->reason),
                                            .by = bytes_string(batch->by),
                                            .lists_children = batch->asks == PAWL_ACT_DELETE},
                                .event = buffer_bytes(&values->event),
                                .rate = batch->rate,
                                .rate_s = batch->rate_s};
    TRY(batch_read(batch->batch, &message.batch, diag));
    const struct question question = {.kind = REQUEST_BATCH,
                                      .message = &message,
                                      .request_id = batch->request_id,
                                      .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

enum pawl_error pawl_batch(struct pawl *pawl, const struct pawl_batch *given,
                           struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct pawl_batch batch = {.size = sizeof batch};
    struct batch_values values = {.event = {0}};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&batch, sizeof batch, given, diag));
    TRY(text_given_check(batch.query, "the query", diag));
    TRY(text_given_check(batch.batch, "the batch", diag));
    enum pawl_error error = values_read(&batch, &values, diag);
    if (error == PAWL_OK)
        error = batch_ask(pawl, &batch, &values, answer_out, diag);
    buffer_done(&values.event);
    buffer_done(&values.input);
    buffer_done(&values.map);
    return error;
}

enum pawl_error pawl_batches(struct pawl *pawl, const char *batch, struct pawl_answer **answer_out,
                             struct pawl_diag *diag)
{
    struct msg_batch message = {.namespace_name = question_namespace(pawl)};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(batch_read(batch, &message.batch, diag));
    const struct question question = {
        .kind = REQUEST_BATCHES, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}
