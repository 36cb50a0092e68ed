#include "programs/common/export/fork_position.h"

#include <stdio.h>

#include "proto/value/value.h"

static enum pawl_error page_follow(const struct pawl_answer *page, struct code_position *position)
{
    size_t size;
    const void *data = pawl_answer_msgpack(page, &size);
    struct value_cursor cursor =
        value_cursor_of(value_map_part(bytes_of(data, size), BYTES_LITERAL("events")));
    struct value_head events;
    TRY(value_next(&cursor, &events));
    for (uint32_t i = 0; i < events.count; i++) {
        struct bytes event;
        TRY(value_take(&cursor, &event));
        (void)code_position_follow(position, value_map_string(event, BYTES_LITERAL("event")),
                                   value_map_string(event, BYTES_LITERAL("task")),
                                   value_map_part(event, BYTES_LITERAL("value")));
    }
    return PAWL_OK;
}

enum pawl_error fork_position_fetch(struct pawl *pawl, struct id128 run, struct bytes event_id,
                                    struct code_position *position_out, struct pawl_diag *diag)
{
    char id[37], cursor[96];
    const struct pawl_target target = {.size = sizeof target, .run = id, .before = cursor};
    struct pawl_answer *page = NULL;
    id128_format(run, id);
    snprintf(cursor, sizeof cursor, "%.*s", (int)event_id.size, (const char *)event_id.data);
    *position_out = (struct code_position){0};
    enum pawl_error error = pawl_history(pawl, &target, &page, diag);
    if (error == PAWL_OK)
        error = page_follow(page, position_out);
    pawl_answer_free(page);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}
