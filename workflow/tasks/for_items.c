#include "workflow/tasks/for_items.h"

#include "proto/value/handle.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/eval/evaluate.h"
#include "workflow/run/state/fault.h"
#include "workflow/run/warnings/large_member.h"

static enum pawl_error list_stop(struct decide *decide, struct run *run, const struct token *token,
                                 const struct template *items)
{
    struct doubt doubt = {.check = DOUBT_LARGE_LIST};
    if (items->kind == TEMPLATE_EXPRESSION)
        doubt.expression = expression_quote(items->expression, decide->arena);
    return wf_large_stop(decide, run, token, doubt);
}

enum pawl_error for_items_open(struct decide *decide, struct run *run, struct token *token)
{
    struct task_frame *frame = wf_token_top(token);
    struct place place;
    struct bytes items;
    struct value_head head;
    TRY(wf_place_of_input(decide, run, token, frame, &place));
    TRY(wf_render_data(decide, run, &place, wf_run_task(run, frame)->items, &items));
    struct value_cursor cursor = value_cursor_of(items);
    TRY(value_next(&cursor, &head));
    struct value_handle large;
    if (value_handle(items, &large) && large.kind == VALUE_ARRAY)
        return list_stop(decide, run, token, wf_run_task(run, frame)->items);
    if (head.kind != VALUE_ARRAY)
        return wf_fault(decide, PROBLEM_EXPRESSION, "for.in gave %s; it must give an array",
                        head.kind == VALUE_NULL ? "null" : "something else");
    TRY(wf_value_add(decide, run, items, &frame->items));
    frame->item_offset = (uint32_t)(cursor.at - items.data);
    return PAWL_OK;
}

enum pawl_error for_continues(struct decide *decide, struct run *run, const struct token *token,
                              uint32_t value, bool *continues_out)
{
    const struct task_frame *frame = wf_token_top(token);
    const struct task *task = wf_run_task(run, frame);
    const struct for_spec *spec = task->spec;
    struct place place = {.token = token, .frame = frame};
    struct bytes items;
    TRY(wf_value_get_lazily(decide, run, frame->items, &items));
    *continues_out = frame->item_offset < items.size && task->first != 0;
    if (!*continues_out || spec->condition == NULL)
        return PAWL_OK;
    TRY(wf_place_dot(decide, run, value, &place));
    return wf_evaluate_truth(decide, run, &place, spec->condition, continues_out);
}

enum pawl_error for_item_next(struct decide *decide, struct run *run, const struct task_frame *last,
                              struct task_frame *frame)
{
    struct bytes item;
    TRY(wf_value_element(decide, run, last->items, last->item_offset, &item));
    frame->item_offset = last->item_offset + (uint32_t)item.size;
    frame->round = last->round + 1;
    frame->round_mark = run->row.undo_last;
    frame->loops = 0;
    return PAWL_OK;
}

enum pawl_error for_item_is_last(struct decide *decide, struct run *run,
                                 const struct task_frame *frame, bool *is_last_out)
{
    struct task_frame next = *frame;
    struct bytes items;
    TRY(wf_value_get_lazily(decide, run, frame->items, &items));
    if (frame->item_offset < items.size)
        TRY(for_item_next(decide, run, frame, &next));
    *is_last_out = next.item_offset >= items.size;
    return PAWL_OK;
}

enum pawl_error for_variable(struct decide *decide, struct run *run, const struct task_frame *frame,
                             uint32_t slot, struct bytes *value_out, bool *is_given_out)
{
    const struct for_spec *spec = wf_run_task(run, frame)->spec;
    *is_given_out = slot == spec->item_slot || slot == spec->round_slot;
    if (slot == spec->item_slot)
        return wf_value_element(decide, run, frame->items, frame->item_offset, value_out);
    if (slot != spec->round_slot)
        return PAWL_OK;
    const size_t begin = decide->scratch->size;
    pack_unsigned(decide->scratch, frame->round);
    return wf_scratch_take(decide, begin, value_out);
}
