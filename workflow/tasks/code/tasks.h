/* The fixed tasks of a function, and their copies for its operations. */
#ifndef PAWL_WORKFLOW_TASKS_CODE_TASKS_H
#define PAWL_WORKFLOW_TASKS_CODE_TASKS_H

#include "workflow/run/eval/run.h"

/* The `spec` of the function's task. */
struct code_spec {
    struct bytes type; /* of its turn steps and inline steps: NAME:VERSION */
    uint64_t clean_up_us;
};

static inline const struct code_spec *code_spec_of(const struct definition *definition)
{
    return definition->tasks[CODE_FUNCTION]->spec;
}

static inline bool operation_is_work(const struct code_operation *operation)
{
    return operation->task == CODE_CHILD || operation->task >= CODE_STEP;
}

/* Returns NULL if the operation has no lane. */
static inline struct token *code_lane_find(const struct run *run, uint32_t id)
{
    struct token *token = run->tokens;
    while (token != NULL && token->frames[1].round != id)
        token = token->next;
    return token;
}

/* The `read` and the `describe` of task_code. */
MUST_USE enum pawl_error code_read(struct compile *compile, struct bytes node, struct task *task);
MUST_USE enum pawl_error code_describe(const struct definition *definition,
                                       struct code_operation *operation, struct arena *arena);

#endif
