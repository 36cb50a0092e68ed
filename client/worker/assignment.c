#include "client/worker/assignment.h"

#include "client/worker/task.h"

bool assignment_is_at_most_once(const struct pawl_task *task)
{
    return task->handout.is_at_most_once;
}

bool assignment_has_compensation(const struct pawl_task *task)
{
    return task->handout.has_compensation;
}

bool assignment_is_compensation(const struct pawl_task *task)
{
    return task->handout.is_compensation;
}

bool assignment_is_in_doubt(const struct pawl_task *task)
{
    return task->handout.is_in_doubt;
}

const char *assignment_output_filter(const struct pawl_task *task)
{
    return (const char *)task->handout.output_filter.data;
}

uint64_t assignment_left_ms(const struct pawl_task *task)
{
    const uint64_t now_ms = handle_now_ms();

    if (task->late_at_ms == UINT64_MAX)
        return UINT64_MAX;
    return task->late_at_ms > now_ms ? task->late_at_ms - now_ms : 0;
}

const char *assignment_callback_token(const struct pawl_task *task)
{
    const struct bytes token = task->handout.callback_token;
    return token.size > 0 ? (const char *)token.data : NULL;
}
