#include "workflow/rows/code/code_row.h"

void code_row_clear(struct code_row *code)
{
    code->operations.count = 0; /* the array stays, because the loaded run knows its capacity */
    code_row_clear_open(code);
    code->is_holding = code->is_cancel_first = false;
    code->signals = bytes_of(NULL, 0);
    code->has_more = false;
    code->committed = bytes_of(NULL, 0);
    code->committed_from = 0;
    code->ending_value = 0;
    code->cancelled_us = 0;
}

void code_row_clear_open(struct code_row *code)
{
    struct code_operation *operations = code->operations.elements;
    size_t kept = 0;
    for (size_t i = 0; i < code->operations.count; i++)
        if (operations[i].state >= OPERATION_COMPLETED)
            operations[kept++] = operations[i];

    code->operations.count = kept;
    code->queue = (struct code_queue){.count = 0};
    code->queues = (struct list){NULL, 0};
}

bool code_holds_step(const struct run_row *row, const struct step_row *step)
{
    if (!run_has_rules_2(row) || step->is_undo || step_is_turn(row, step))
        return false;

    const struct code_operation *operation =
        operation_find(run_code(row), event_operation(step->items));
    return run_holds_operations(row) ||
           (operation != NULL && operation->state == OPERATION_CANCELLED);
}

bool code_awaits_signal(const struct code_row *code, struct bytes event)
{
    return code_awaits_type(code, value_map_string(event, BYTES_LITERAL("type")));
}

bool code_awaits_type(const struct code_row *code, struct bytes type)
{
    if (code == NULL || code->phase != CODE_RUNNING || code->signals.size == 0)
        return false;

    struct value_cursor cursor = value_cursor_of(code->signals);
    for (struct value_head head; value_next(&cursor, &head) == PAWL_OK;)
        if (head.kind == VALUE_STRING && bytes_equal(head.bytes, type))
            return true;
    return false;
}

struct bytes key_code_turn(struct arena *arena, struct id128 run, uint32_t number)
{
    const uint64_t sum[2] = {0x7475726e /* "turn" */, number};
    return key_taken(arena, run, sum);
}

uint32_t event_operation(struct bytes items)
{
    struct value_cursor cursor = value_cursor_of(items);
    struct value_head array, first;
    if (items.size == 0 || value_next(&cursor, &array) != PAWL_OK ||
        value_next(&cursor, &first) != PAWL_OK || first.kind != VALUE_INTEGER)
        return 0;
    return (uint32_t)first.integer;
}
