#include "workflow/definition/calls/repetition.h"

#include "proto/reasons/argument_notes.h"
#include "workflow/definition/read/node.h"

bool task_states_repetition(struct task *const *tasks, const struct task *task)
{
    if (task->is_harmless)
        return true;

    for (; task->index != 0; task = tasks[task->owner])
        if (value_map_part(task_options(task), BYTES_LITERAL("atMostOnce")).size > 0)
            return true;
    return false;
}

bool headers_have_key(struct bytes headers)
{
    struct node_pairs pairs = node_pairs_of(headers);
    for (struct node_pair pair; node_pair_next(&pairs, &pair);)
        if (header_is_idempotency_key(pair.key) && value_kind_of(pair.value) != VALUE_NULL)
            return true;
    return false;
}
