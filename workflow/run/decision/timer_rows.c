#include "workflow/run/decision/timer_rows.h"

enum pawl_error wf_timer_put(struct decide *decide, enum timer_kind kind, uint64_t due_us,
                             struct id128 owner, uint32_t number)
{
    struct timer_row row = {.kind = (uint8_t)kind};
    return changes_put_row(&decide->changes, TABLE_TIMER,
                           key_timer(decide->arena, due_us, owner, number), &schema_timer_row, &row,
                           true);
}

enum pawl_error wf_timer_row_put(struct decide *decide, uint64_t due_us, struct id128 owner,
                                 uint32_t number, const struct timer_row *row)
{
    return changes_put_row(&decide->changes, TABLE_TIMER,
                           key_timer(decide->arena, due_us, owner, number), &schema_timer_row, row,
                           false);
}

enum pawl_error wf_timer_set(struct decide *decide, struct run *run, enum timer_kind kind,
                             uint64_t due_us, uint32_t *number_out)
{
    *number_out = ++run->row.timer_last;
    return wf_timer_put(decide, kind, due_us, run->id, *number_out);
}

enum pawl_error wf_timer_clear(struct decide *decide, const struct run *run, uint64_t *due_us,
                               uint32_t *number)
{
    if (*number == 0)
        return PAWL_OK;
    struct bytes key = key_timer(decide->arena, *due_us, run->id, *number);
    *due_us = 0;
    *number = 0;
    return changes_delete(&decide->changes, TABLE_TIMER, key);
}

enum pawl_error wf_look_later(struct decide *decide, const struct run *run)
{
    static const struct timer_row look = {.kind = TIMER_LISTEN};
    return wf_timer_row_put(decide, decide->context->now_us, run->id, LISTEN_TIMER_NUMBER, &look);
}
