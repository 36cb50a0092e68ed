/* An event of the journal as answers tell it. */
#include "workflow/query/scan/answer.h"
#include "workflow/rows/code/code_row.h"
#include "workflow/time/time.h"

enum pawl_error query_event_value(struct query *query, const struct query_run *run,
                                  struct journal_event *event)
{
    if (event->value_number == 0)
        return PAWL_OK;
    enum pawl_error error =
        query_value(query, run->id, &run->row.values, event->value_number, &event->value);
    return error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error;
}

enum pawl_error query_event_turn(struct query *query, const struct query_run *run,
                                 struct journal_event *event)
{
    if (event->kind != EV_TURN_ACCEPTED)
        return PAWL_OK;
    const enum pawl_error error =
        changes_get(&query->rows, TABLE_TAKEN, key_code_turn(query->arena, run->id, event->attempt),
                    &event->value);
    return error == PAWL_E_NOT_FOUND ? PAWL_E_CORRUPT : error;
}

/* Earlier releases deleted the result of a completed child when its parent compensated it. */
static bool may_lack_result(const struct query_run *run, const struct journal_event *event)
{
    const uint8_t status = run->row.status;
    const bool was_compensated =
        run->row.parent.depth > 0 && status != RUN_COMPLETED && status != RUN_FAULTED;
    return was_compensated &&
           (event->kind == EV_WORKFLOW_COMPLETED || event->kind == EV_STEP_COMPLETED);
}

enum pawl_error query_event_shown(struct query *query, const struct query_run *run,
                                  struct journal_event *event)
{
    if (event->value_number == 0 || !may_lack_result(run, event))
        return query_event_value(query, run, event);
    const enum pawl_error error =
        query_value(query, run->id, &run->row.values, event->value_number, &event->value);
    if (error != PAWL_E_NOT_FOUND)
        return error;
    event->detail = BYTES_LITERAL("an earlier release of pawl did not keep this value");
    return PAWL_OK;
}

/* Pairs that every event may have or not; counted by packing them only when they say something. */
static uint32_t optional_pack(struct buffer *out, const struct journal_event *event)
{
    uint32_t pairs = 0;
    const char *detail = event->kind == EV_WORKFLOW_STARTED ? "traceparent" : "detail";
    const struct {
        const char *key;
        struct bytes text;
    } texts[] = {
        {"task", event->task}, {"type", event->type}, {"by", event->by}, {detail, event->detail}};
    for (size_t i = 0; i < 4; i++) {
        if (texts[i].text.size == 0)
            continue;
        pack_pair_string(out, texts[i].key, texts[i].text);
        pairs++;
    }
    const struct {
        const char *key;
        uint64_t number;
    } numbers[] = {{"step", event->step},
                   {"attempt", event->attempt},
                   {"term", event->fence.term},
                   {"index", event->fence.index},
                   {"ordinal", event->fence.index != 0 ? event->fence.ordinal + (uint64_t)1 : 0}};
    for (size_t i = 0; i < 5; i++) {
        if (numbers[i].number == 0)
            continue;
        pack_pair_unsigned(out, numbers[i].key, numbers[i].number - (i == 4));
        pairs++;
    }
    return pairs;
}

static uint32_t more_optional_pack(struct buffer *out, const struct journal_event *event)
{
    uint32_t pairs = 0;
    if (step_effect_name(event->effect) != NULL) {
        pack_pair_string(out, "effect", bytes_string(step_effect_name(event->effect)));
        pack_text(out, "retryable");
        pack_bool(out, event->is_retryable);
        pack_text(out, "inferred");
        pack_bool(out, event->is_inferred);
        pairs += 3;
    }
    if (event->original_task.size > 0) {
        pack_pair_string(out, "originalTask", event->original_task);
        pairs++;
    }
    if (event->warning.size > 0) {
        pack_pair_string(out, "warning", event->warning);
        pairs++;
    }
    if (!id128_is_none(event->session)) {
        pack_pair_id(out, "session", event->session);
        pairs++;
    }
    if (event->items.size > 0) {
        pack_text(out, "items");
        pack_value(out, event->items);
        pairs++;
    }
    if (event->due_us != 0) {
        pack_text(out, "due");
        time_pack(event->due_us, out);
        pairs++;
    }
    if (event->value.size > 0) {
        pack_text(out, "value");
        pack_value(out, event->value);
        pairs++;
    }
    return pairs;
}

void query_event_begin(struct buffer *out, const struct journal_event *event, uint64_t time_us)
{
    pack_text(out, "event");
    pack_text(out, event_name(event->kind));
    pack_text(out, "time");
    time_pack(time_us, out);
}

enum pawl_error query_event_pairs(struct query *query, const struct journal_event *event,
                                  struct bytes *pairs_out, uint32_t *count_out)
{
    const size_t begin = query->scratch->size;
    *count_out = optional_pack(query->scratch, event) + more_optional_pack(query->scratch, event);
    *pairs_out = bytes_of(NULL, 0);
    return *count_out > 0 ? query_answer_take(query, begin, pairs_out) : PAWL_OK;
}
