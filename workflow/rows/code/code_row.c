#include "workflow/rows/code/code_row.h"

static const struct field operation_fields[] = {
    FIELD(struct code_operation, id, 1, FIELD_U32),
    FIELD(struct code_operation, task, 2, FIELD_U32),
    FIELD(struct code_operation, state, 3, FIELD_U8),
    FIELD(struct code_operation, is_at_most_once, 4, FIELD_BOOL),
    FIELD(struct code_operation, compensates_unknown, 5, FIELD_BOOL),
    FIELD(struct code_operation, is_detached, 6, FIELD_BOOL),
    FIELD(struct code_operation, name, 7, FIELD_STRING),
    FIELD(struct code_operation, source, 8, FIELD_STRING),
    FIELD(struct code_operation, type, 9, FIELD_STRING),
    FIELD(struct code_operation, compensation, 10, FIELD_BINARY),
    FIELD(struct code_operation, timeout_us, 11, FIELD_U64),
    FIELD(struct code_operation, retry.is_given, 12, FIELD_BOOL),
    FIELD(struct code_operation, retry.has_count, 13, FIELD_BOOL),
    FIELD(struct code_operation, retry.count, 14, FIELD_U32),
    FIELD(struct code_operation, retry.factor_permille, 15, FIELD_U32),
    FIELD(struct code_operation, retry.delay_us, 16, FIELD_U64),
    FIELD(struct code_operation, retry.delay_us_max, 17, FIELD_U64),
    FIELD(struct code_operation, retry.jitter_us, 18, FIELD_U64),
    FIELD(struct code_operation, retry.total_us, 19, FIELD_U64),
    FIELD(struct code_operation, ended_us, 20, FIELD_U64),
    FIELD(struct code_operation, outcome, 21, FIELD_U32),
    FIELD(struct code_operation, place, 22, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_token),
};
static const struct schema schema_operation =
    SCHEMA("operation", struct code_operation, operation_fields);

static const struct field code_row_fields[] = {
    FIELD(struct code_row, phase, 1, FIELD_U8),
    FIELD(struct code_row, ending, 2, FIELD_U8),
    FIELD(struct code_row, ending_value, 3, FIELD_U32),
    FIELD(struct code_row, has_more, 4, FIELD_BOOL),
    FIELD(struct code_row, is_given_up, 5, FIELD_BOOL),
    FIELD(struct code_row, turn_count, 6, FIELD_U32),
    FIELD(struct code_row, offered_count, 7, FIELD_U32),
    FIELD(struct code_row, fence.partition, 8, FIELD_U32),
    FIELD(struct code_row, fence.term, 9, FIELD_U64),
    FIELD(struct code_row, fence.index, 10, FIELD_U64),
    FIELD(struct code_row, fence.ordinal, 11, FIELD_U32),
    FIELD(struct code_row, worker, 12, FIELD_ID),
    FIELD(struct code_row, operation_last, 13, FIELD_U32),
    FIELD(struct code_row, operations, 14, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_operation),
    FIELD(struct code_row, queue.count, 15, FIELD_U32),
    FIELD(struct code_row, queue.turn, 16, FIELD_U32),
    FIELD(struct code_row, queue.offset, 17, FIELD_U32),
    FIELD(struct code_row, queue.first_id, 18, FIELD_U32),
    FIELD(struct code_row, queue.cancelled, 19, FIELD_BINARY),
    FIELD(struct code_row, signals, 20, FIELD_BINARY),
    FIELD(struct code_row, state, 21, FIELD_U32),
    FIELD(struct code_row, cancelled_us, 22, FIELD_U64),
    FIELD(struct code_row, first, 23, FIELD_ID),
    FIELD(struct code_row, next, 24, FIELD_ID),
};
const struct schema schema_code_row = SCHEMA("code-row", struct code_row, code_row_fields);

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
