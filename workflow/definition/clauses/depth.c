#include "workflow/definition/clauses/depth.h"

#include "proto/reasons/reasons.h"

static bool is_task(const struct compile *compile, const uint8_t *node)
{
    for (uint32_t i = 1; i < compile->task_count; i++)
        if (compile->tasks[i]->source.data == node)
            return true;
    return false;
}

/* Reads the value at the cursor, which lies `depth` levels below the nearest task. */
static enum pawl_error walk(struct compile *compile, struct value_cursor *cursor, uint32_t depth)
{
    const uint8_t *node = cursor->at;
    struct value_head head;
    TRY(value_next(cursor, &head));
    if (head.kind != VALUE_MAP && head.kind != VALUE_ARRAY)
        return PAWL_OK;
    if (head.kind == VALUE_MAP && is_task(compile, node))
        depth = 0;
    if (depth == VALUE_DEPTH_MAX)
        return compile_fail(compile, bytes_of(node, 1), PAWL_E_LIMIT,
                            FINDING(compile, TOO_DEEP, named_number("limit", VALUE_DEPTH_MAX)),
                            "the value has more than %d levels", VALUE_DEPTH_MAX);
    for (uint64_t left = (uint64_t)head.count << (head.kind == VALUE_MAP); left > 0; left--)
        TRY(walk(compile, cursor, depth + 1));
    return PAWL_OK;
}

enum pawl_error compile_depth_check(struct compile *compile)
{
    struct value_cursor cursor = value_cursor_of(compile->document);
    if (compile->findings != NULL && compile->findings->error_count > 0)
        return PAWL_OK; /* some tasks were not read */
    return walk(compile, &cursor, 0);
}
