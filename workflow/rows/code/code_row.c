#include "workflow/rows/code/code_row.h"

void code_row_clear(struct code_row *code)
{
    code->operations = (struct list){NULL, 0};
    code->queue = (struct code_queue){.count = 0};
    code->signals = bytes_of(NULL, 0);
    code->has_more = false;
    code->ending_value = 0;
    code->cancelled_us = 0;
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
