/* The state of an analysis, and the evaluation of expressions and templates at a task. */
#ifndef PAWL_WORKFLOW_SHAPE_SCOPE_H
#define PAWL_WORKFLOW_SHAPE_SCOPE_H

#include "workflow/definition/clauses/task.h"
#include "workflow/shape/infer.h"
#include "workflow/shape/known.h"

/* A variable that a task gives to the tasks inside it. */
struct variable {
    struct bytes name;
    uint32_t slot;
    const struct shape *shape;
    const struct variable *outer;
};

/* What passes from one task to the next. `data` is `shape_never` where no run arrives. */
struct state {
    const struct shape *data, *context;
};

/* What a run that is under way has at a task, besides `entry`. A shape is NULL if it has none. */
struct resumed_task {
    struct state open;         /* the task has started with this input, and has not finished */
    struct state result;       /* only output.as and export.as remain */
    struct state list_end;     /* the list that starts with this task has finished */
    const struct shape *items; /* of an open loop: those that have not finished */
    bool is_last_item;
};

/* The result for one task. A shape is NULL if no run computes it. */
struct task_shapes {
    struct state entry;
    uint32_t entry_read_in;       /* the latest pass that used `entry` */
    bool has_grown;               /* `entry` has, since it was last used */
    const struct shape *input;    /* after input.from */
    struct state result;          /* before output.as */
    const struct shape *output;   /* after output.as */
    const struct shape *exported; /* $context after export.as */
    struct state branch_end;      /* of a branch of a fork */
    const struct shape *shared; /* of a fork that shares $context: every value that it has there */
    const struct shape *arguments, *undo_arguments;
    const struct shape *items;        /* of for.in */
    const struct variable *variables; /* of the enclosing tasks */
    struct variable own[3];
    struct resumed_task resumed;
    bool is_answered; /* an extension can replace its result */
    bool is_inlined;  /* it belongs to a function or an extension */
};

/* What an expression can read. `input` and `output` may be NULL. */
struct scope {
    const struct task *task;
    const struct shape *dot, *input, *output, *context;
    const struct variable *variables;
    struct guards *guards;
    bool is_condition;
    bool has_started; /* the run has already evaluated what the task evaluates at its start */
};

typedef void (*misuse_observer)(void *user, const struct scope *scope,
                                const struct expression *expression, const struct misuse *misuse);

struct data_flow {
    const struct definition *definition;
    struct shapes *shapes;
    struct known known;
    struct task_shapes *tasks; /* by index */
    const struct shape *workflow_input, *workflow;
    misuse_observer observe; /* may be NULL */
    void (*observe_read)(void *user, const struct scope *scope, const struct field_read *read);
    void (*observe_node)(void *user, const struct node *node, const struct shape *shape);
    void *user;
};

static inline uint32_t task_origin(const struct task *task)
{
    return task->index + 1;
}

static inline struct state scope_state(struct scope scope)
{
    return (struct state){scope.dot, scope.context};
}

/* Each accepts NULL for an absent clause. An absent template gives `.`. */
const struct shape *scope_render(const struct data_flow *flow, struct scope scope,
                                 const struct template *template);
void scope_test(const struct data_flow *flow, struct scope scope,
                const struct expression *condition);
void scope_retry_check(const struct data_flow *flow, struct scope scope,
                       const struct retry_policy *retry);

/* Adds the task's variable `number`. `map` names it under `key`; the default is `usual`. */
void scope_bind(const struct data_flow *flow, struct scope *scope, size_t number, struct bytes map,
                const char *key, const char *usual, uint32_t slot, const struct shape *shape);

/* A value that an expression can start from. */
struct root {
    char path[ACCESS_PATH_BYTES]; /* empty for `.` */
    const struct shape *shape;
};
enum { ROOTS_MAX = 5 + VARIABLES_MAX };

/* Lists `.`, then the variables of enclosing tasks, then the language's. Returns their number. */
uint32_t scope_roots(const struct data_flow *flow, const struct scope *scope,
                     struct root roots_out[ROOTS_MAX]);

#endif
