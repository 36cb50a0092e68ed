#include "client/worker/assignment.h"

#include "client/worker/task.h"

bool assignment_is_at_most_once(const struct pawl_task *task)
{
    return task->handout.is_at_most_once;
}
