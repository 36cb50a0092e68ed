/* Calls that ask many workflows for one thing. */
#include <stdlib.h>

#include "client/lib/options.h"
#include "client/lib/published.h"
#include "client/lib/question.h"
#include "client/lib/receipts.h"
#include "proto/text/json.h"
#include "proto/text/json_quoting.h"

/* What it gives in JSON, as values. */
struct batch_values {
    struct buffer event, input, map, output, list, options;
};

struct entry {
    const char *text;
    size_t index;
};

static int by_index(const void *left, const void *right)
{
    const struct entry *a = left, *b = right;
    return a->index < b->index ? -1 : a->index > b->index;
}

static int by_text(const void *left, const void *right)
{
    const struct entry *a = left, *b = right;
    const int order = strcmp(a->text, b->text);
    return order != 0 ? order : by_index(left, right);
}

/* Writes the first occurrence of each text, because a second skip would reach another step. */
static enum pawl_error lines_write(const char *const *texts, size_t count, struct buffer *out)
{
    struct entry *entries = calloc(count, sizeof *entries);
    size_t kept = 0;
    if (entries == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < count; i++)
        entries[i] = (struct entry){texts[i], i};

    qsort(entries, count, sizeof *entries, by_text);
    for (size_t i = 0; i < count; i++)
        if (kept == 0 || strcmp(entries[kept - 1].text, entries[i].text) != 0)
            entries[kept++] = entries[i];
    qsort(entries, kept, sizeof *entries, by_index);

    for (size_t i = 0; i < kept; i++) {
        buffer_append(out, entries[i].text, strlen(entries[i].text));
        buffer_append(out, "\n", 1);
    }
    free(entries);
    return out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static enum pawl_error list_read(const struct pawl_batch *batch, struct buffer *out,
                                 struct pawl_diag *diag)
{
    const char *const *texts = batch->keys != NULL ? batch->keys : batch->ids;
    const size_t count = batch->keys != NULL ? batch->key_count : batch->id_count;
    if (batch->ids != NULL && batch->keys != NULL)
        return diag_fail(diag, PAWL_E_INVALID, "a batch takes either IDs or keys, not both");
    if (texts == NULL && batch->id_count == 0 && batch->key_count == 0)
        return PAWL_OK;
    if (texts == NULL ||
        count == 0) /* it must not fall back to everything that the query matches */
        return diag_fail(diag, PAWL_E_INVALID, "the list is empty; no batch was started");
    for (size_t i = 0; i < count; i++)
        if (texts[i] == NULL || texts[i][0] == '\0' || strchr(texts[i], '\n') != NULL)
            return diag_fail(
                diag, PAWL_E_INVALID,
                "entry %zu of the list is empty or has a line break; no batch was started", i + 1);

    TRY(lines_write(texts, count, out));
    if (out->size > BATCH_LIST_BYTES_MAX)
        return diag_fail(
            diag, PAWL_E_LIMIT,
            "the list has %zu bytes, and the limit is %d; no batch was started; split the list",
            out->size, BATCH_LIST_BYTES_MAX);
    return PAWL_OK;
}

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
        TRY(json_read_input(bytes_string(batch->input_json), NULL, &values->input, diag));
    if (batch->map_json != NULL)
        TRY(json_read(bytes_string(batch->map_json), NULL, &values->map, diag));
    if (batch->output_json != NULL)
        TRY(json_read(bytes_string(batch->output_json), NULL, &values->output, diag));
    return list_read(batch, &values->list, diag);
}

static enum pawl_error batch_read(const char *text, struct id128 *batch_out, struct pawl_diag *diag)
{
    if (text != NULL && !id128_parse(bytes_string(text), batch_out))
        return diag_fail(diag, PAWL_E_INVALID, "invalid batch id \"%s\"; expected a UUID", text);
    return PAWL_OK;
}

static enum pawl_error batch_ask(struct pawl *pawl, enum request_kind kind, const char *after,
                                 const struct pawl_batch *batch, struct batch_values *values,
                                 struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    struct msg_batch message = {.namespace_name = question_namespace(pawl),
                                .act = (uint8_t)batch->act,
                                .query = bytes_string(batch->query),
                                .control = {.act = (uint8_t)batch->asks,
                                            .version = bytes_string(batch->version),
                                            .input = buffer_bytes(&values->input),
                                            .map = buffer_bytes(&values->map),
                                            .task = bytes_string(batch->task),
                                            .output = buffer_bytes(&values->output),
                                            .effect = (uint8_t)batch->effect,
                                            .renews_compensations = batch->renew_compensations,
                                            .reason = bytes_string(batch->reason),
                                            .by = bytes_string(batch->by)},
                                .event = buffer_bytes(&values->event),
                                .list = buffer_bytes(&values->list),
                                .lists_keys = batch->keys != NULL,
                                .after = bytes_string(after),
                                .rate = batch->rate,
                                .rate_s = batch->rate_s};
    TRY(repair_complete(&message.control, REPAIR_OF_BATCH, batch->options_json, &values->options,
                        diag));
    if (message.act == BATCH_BEGIN && message.control.required_level != 0)
        message.act = BATCH_BEGIN_VERSIONED;
    if (message.act == BATCH_BEGIN &&
        (message.list.size > 0 || message.control.renews_compensations))
        message.act = BATCH_BEGIN_EXTENDED;
    TRY(batch_read(batch->batch, &message.batch, diag));
    const struct question question = {.kind = kind,
                                      .message = &message,
                                      .request_id =
                                          kind == REQUEST_BATCH ? batch->request_id : NULL,
                                      .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
}

static enum pawl_error batch_call(struct pawl *pawl, enum request_kind kind, const char *after,
                                  const struct pawl_batch *given, struct pawl_answer **answer_out,
                                  struct pawl_diag *diag)
{
    struct pawl_batch batch = {.size = sizeof batch};
    struct batch_values values = {.event = {0}};
    if (answer_out != NULL)
        *answer_out = NULL;
    TRY(options_take(&batch, sizeof batch, given, diag));
    TRY(text_given_check(batch.query, "the query", diag));
    TRY(text_given_check(batch.batch, "the batch", diag));
    TRY(text_given_check(batch.task, "the task", diag));
    enum pawl_error error = values_read(&batch, &values, diag);
    if (error == PAWL_OK)
        error = batch_ask(pawl, kind, after, &batch, &values, answer_out, diag);
    buffer_done(&values.event);
    buffer_done(&values.input);
    buffer_done(&values.map);
    buffer_done(&values.output);
    buffer_done(&values.list);
    buffer_done(&values.options);
    return error;
}

enum pawl_error pawl_batch(struct pawl *pawl, const struct pawl_batch *batch,
                           struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    return batch_call(pawl, REQUEST_BATCH, NULL, batch, answer_out, diag);
}

enum pawl_error pawl_batch_evaluate(struct pawl *pawl, const struct pawl_batch *batch,
                                    const char *after, struct pawl_answer **answer_out,
                                    struct pawl_diag *diag)
{
    return batch_call(pawl, REQUEST_EVALUATE, after, batch, answer_out, diag);
}

enum pawl_error archive_erasure_record_ask(struct pawl *pawl, const struct archive_erasure *erasure,
                                           struct pawl_answer **answer_out, struct pawl_diag *diag)
{
    const struct msg_batch message = {.namespace_name = bytes_string(erasure->namespace_name),
                                      .act = BATCH_OF_ARCHIVE,
                                      .query = bytes_string(erasure->query),
                                      .control = {.act = erasure->includes_children
                                                             ? CONTROL_DELETE_WITH_CHILDREN
                                                             : CONTROL_DELETE,
                                                  .reason = bytes_string(erasure->reason)}};
    const struct question question = {
        .kind = REQUEST_BATCH, .message = &message, .timeout_ms = pawl->timeout_ms};
    return question_wait(pawl, &question, answer_out, diag);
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
