#include "workflow/tasks/foreach.h"

#include "proto/value/handle.h"
#include "workflow/definition/read/compile.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/state/value.h"
#include "workflow/run/storage/density.h"
#include "workflow/run/storage/sharing.h"

/* A shorter list is cheap to keep, and an operator who repairs the run can still see it. */
enum { UNREAD_BYTES_MAX = 4096 };

enum pawl_error foreach_read(struct compile *compile, struct bytes node, const struct task *task,
                             const char *pointer_part, struct foreach_spec *spec)
{
    static const struct key_rule rules[] = {{"item", NULL},   {"at", NULL},     {"do", NULL},
                                            {"output", NULL}, {"export", NULL}, {NULL, NULL}};
    const uint32_t variable_count = compile->variable_count;
    struct bytes item = {NULL, 0}, at = {NULL, 0}, part;
    struct task *round = ARENA_NEW(compile->arena, struct task);
    round->kind = task->kind;
    CHECK(compile, node_want_keys(compile, node, "'foreach'", rules));
    (void)node_get(node, "item", &item);
    (void)node_get(node, "at", &at);
    TRY(compile_variable(compile, item, "foreach.item", "item", &spec->item_slot));
    TRY(compile_variable(compile, at, "foreach.at", "index", &spec->round_slot));
    if (node_get(node, "do", &part))
        CHECK(compile, compile_list(compile, part, task->index, pointer_part, &spec->first));
    CHECK(compile, compile_data_flow(compile, node, round));
    compile->variable_count = variable_count;
    spec->round = round;
    return PAWL_OK;
}

bool condition_is(struct bytes text, const char *word)
{
    text = text_expression(text);
    while (text.size > 0 && (text.data[0] == ' ' || text.data[text.size - 1] == ' '))
        text = bytes_of(text.data + (text.data[0] == ' '), text.size - 1);
    return bytes_equal(text, bytes_string(word));
}

bool foreach_may_discard(const struct foreach_spec *spec, const struct expression *condition)
{
    return !spec->is_endless && (condition == NULL || !expression_reads_input(condition));
}

bool foreach_reads_input(const struct foreach_spec *spec, const struct expression *condition)
{
    const uint64_t slots = (uint64_t)1 << SLOT_INPUT | (uint64_t)1 << SLOT_TASK;
    return (spec->round != NULL && spec->round->keeps_input) ||
           (condition != NULL && (expression_slots_used(condition) & slots) != 0);
}

enum pawl_error foreach_begin(struct decide *decide, struct run *run, struct token *token)
{
    const size_t begin = decide->scratch->size;
    struct bytes nothing;
    pack_array(decide->scratch, 0);
    TRY(wf_scratch_take(decide, begin, &nothing));
    return wf_value_add(decide, run, nothing, &wf_token_top(token)->items);
}

/* Searches the record that is being replayed, and the later ones if its decision was continued. */
static bool was_discarded(const struct reliving *past)
{
    bool is_continued = false;
    for (const struct journal_record *record = past->record;
         record < past->records_end && (is_continued || record == past->record); record++) {
        const struct journal_event *events = record->events.elements;
        if (record->has_discarded)
            return true;
        for (size_t i = 0; i < record->events.count; i++)
            is_continued |= events[i].kind == EV_DECISION_CONTINUED;
    }
    return false;
}

/* Earlier releases kept every item, and a replay of their histories must do the same. */
static bool discards(struct run *run, const struct task_frame *frame, size_t bytes)
{
    if (!wf_run_task(run, frame)->may_discard || frame->round == 0)
        return false;
    if (!frame_has_discarded(frame) &&
        (bytes <= UNREAD_BYTES_MAX || (run->reliving != NULL && !was_discarded(run->reliving))))
        return false;
    run->has_discarded = true;
    return true;
}

static uint32_t nodes_count(const uint8_t *begin, const uint8_t *end)
{
    struct value_cursor cursor = {begin, end};
    struct value_head head;
    uint32_t count = 0;
    while (value_next(&cursor, &head) == PAWL_OK)
        count++;
    return count;
}

/* Finds the first `count` elements of the frame's list. */
static enum pawl_error elements_find(const struct task_frame *frame, struct bytes items,
                                     uint32_t count, struct bytes *elements_out)
{
    struct value_cursor cursor = value_cursor_of(items);
    struct value_head head = {.count = 0};
    TRY(value_next(&cursor, &head));
    const uint8_t *first = cursor.at;
    if (count > 0 && count == head.count)
        cursor.at = cursor.end;
    else if (count > 0 && count + 1 == head.count && frame->phase == PHASE_ROUND)
        cursor.at = items.data + frame->item_offset;
    else
        for (uint32_t i = 0; i < count; i++)
            TRY(value_skip(&cursor));
    *elements_out = bytes_of(first, (size_t)(cursor.at - first));
    return PAWL_OK;
}

/* The earlier elements were valid, so the whole list is read only to explain a failure. */
static enum pawl_error list_check(struct decide *decide, struct bytes list, uint32_t node_count,
                                  struct bytes last)
{
    struct value_limits limits = wf_value_limits(decide);
    struct pawl_diag diag;
    limits.depth_max--;
    if (list.size <= limits.bytes_max && node_count <= limits.nodes_max &&
        value_check_stored(last, &limits, NULL) == PAWL_OK)
        return PAWL_OK;
    const enum pawl_error error = wf_value_check(decide, list, &diag);
    if (error == PAWL_E_LIMIT)
        return wf_fault(decide, PROBLEM_EXPRESSION,
                        "the task has gathered too much: %s; if its output is not needed, give it "
                        "\"output: { as: 'null' }\"",
                        diag.text);
    return error;
}

/* Behind those of earlier rounds; the frame knows where it begins. */
enum pawl_error foreach_put(struct decide *decide, struct run *run, struct token *token,
                            const struct foreach_spec *spec, struct bytes value)
{
    struct task_frame *frame = wf_token_top(token);
    const size_t begin = decide->scratch->size;
    struct bytes items, head, kept;
    uint32_t node_count;
    TRY(wf_value_get(decide, run, frame->items, &items));
    const bool is_alone = spec->is_endless || discards(run, frame, items.size + value.size);
    const uint32_t kept_count = is_alone ? 0 : frame->round;
    TRY(elements_find(frame, items, kept_count, &kept));
    TRY(wf_value_nodes_get(decide, run, frame->items, &node_count));
    if (node_count > 0)
        node_count -= nodes_count(kept.data + kept.size, items.data + items.size);
    else
        node_count = 1 + nodes_count(kept.data, kept.data + kept.size);
    node_count += nodes_count(value.data, value.data + value.size);

    pack_array(decide->scratch, kept_count + 1);
    TRY(wf_scratch_take(decide, begin, &head));
    frame->item_offset = (uint32_t)(head.size + kept.size);
    uint8_t *list = arena_room(decide->arena, frame->item_offset + value.size);
    memcpy(list, head.data, head.size);
    memcpy(list + head.size, kept.data, kept.size);
    memcpy(list + frame->item_offset, value.data, value.size);
    items = bytes_of(list, frame->item_offset + value.size);
    TRY(list_check(decide, items, node_count, value));
    TRY(wf_value_add(decide, run, items, &frame->items));
    wf_value_nodes_set(run, node_count);
    return PAWL_OK;
}

enum pawl_error foreach_end(struct decide *decide, struct run *run, struct token *token,
                            const struct foreach_spec *spec, uint32_t value)
{
    struct task_frame *frame = wf_token_top(token);
    const struct task *round = spec->round;
    struct place place = {.token = token, .frame = frame};
    struct bytes output, context;
    TRY(wf_value_get(decide, run, value, &output));
    place.dot = place.output = output;
    if (round->output_as != NULL)
        TRY(wf_render_data(decide, run, &place, round->output_as, &output));
    TRY(wf_schema_hold(decide, run, round->output_schema, output, "output of a round"));
    place.dot = place.output = output;
    if (round->export_as != NULL) {
        TRY(wf_render_data(decide, run, &place, round->export_as, &context));
        TRY(wf_schema_hold(decide, run, round->export_schema, context, "exported context"));
        TRY(wf_value_add(decide, run, context, wf_token_context(run, token, frame)));
    }
    return foreach_put(decide, run, token, spec, output);
}

enum pawl_error foreach_leave(struct decide *decide, struct run *run, struct token *token)
{
    const struct task_frame *frame = wf_token_top(token);
    uint32_t output = frame->items;
    if (wf_run_task(run, frame)->may_discard && frame_has_discarded(frame))
        TRY(wf_value_add(decide, run, value_null, &output));
    wf_token_leave(token, output, wf_run_task(run, frame)->flow);
    return PAWL_OK;
}

enum pawl_error foreach_resume(struct decide *decide, struct run *run, struct token *token,
                               uint32_t value, foreach_move move)
{
    struct task_frame *frame = wf_token_top(token);
    uint32_t *context = wf_token_context(run, token, frame);
    const struct task_frame frame_before = *frame;
    const uint32_t context_before = *context;
    const enum pawl_error error = move(decide, run, token, value);
    if (error != PAWL_OK) {
        *frame = frame_before;
        *context = context_before;
    } else if (*context != context_before) {
        wf_token_context_share(run, token, frame);
    }
    return error;
}

enum pawl_error foreach_variable(struct decide *decide, struct run *run,
                                 const struct task_frame *frame, uint32_t slot,
                                 struct bytes *value_out, bool *is_given_out)
{
    const struct foreach_spec *spec = wf_run_task(run, frame)->spec;
    *is_given_out =
        spec->round != NULL &&
        ((slot == spec->item_slot && frame->phase == PHASE_ROUND) || slot == spec->round_slot);
    if (!*is_given_out)
        return PAWL_OK;
    if (slot == spec->item_slot)
        return wf_value_element(decide, run, frame->items, frame->item_offset, value_out);
    const size_t begin = decide->scratch->size;
    pack_unsigned(decide->scratch, frame->round);
    return wf_scratch_take(decide, begin, value_out);
}
