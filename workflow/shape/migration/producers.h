/* Finds the tasks whose output each task of a definition can see as `.`. */
#ifndef PAWL_WORKFLOW_SHAPE_MIGRATION_PRODUCERS_H
#define PAWL_WORKFLOW_SHAPE_MIGRATION_PRODUCERS_H

#include "proto/base/limits.h"
#include "workflow/definition/clauses/task.h"

/* Task 0 stands for the input of the workflow. */
struct producer_set {
    uint64_t words[DEFINITION_TASKS_MAX / 64 + 1];
};

static inline bool producer_set_has(const struct producer_set *set, uint32_t task)
{
    return (set->words[task / 64] >> task % 64 & 1) != 0;
}

struct producers {
    bool forwards;              /* the caller sets it: the task's output counts as its input */
    struct producer_set input;  /* before `input.from` */
    struct producer_set result; /* before `output.as` */
};

/* Returns whether a task builds its output on its whole input, as `. + {paid: true}` does. */
bool task_forwards_input(const struct task *task);
/* Fills the sets of `tasks`, which has one element for each task. */
void producers_find(const struct definition *definition, struct producers *tasks);

#endif
