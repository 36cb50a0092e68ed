/* The background branches of a competing fork, which run beside the others but cannot win. */
#ifndef PAWL_WORKFLOW_DEFINITION_BACKGROUND_H
#define PAWL_WORKFLOW_DEFINITION_BACKGROUND_H

#include "workflow/definition/clauses/task.h"
#include "workflow/definition/read/node.h"

static inline bool branch_is_background(const struct task *fork, const struct task *branch)
{
    const struct bytes names = value_map_part(task_options(fork), BYTES_LITERAL("background"));
    if (names.size == 0 || value_kind_of(names) != VALUE_ARRAY)
        return false;

    struct bytes element, name;
    for (struct node_elements at = node_elements_of(names); node_element_next(&at, &element);)
        if (value_string(element, &name) && bytes_equal(name, branch->name))
            return true;
    return false;
}

#endif
