/* The `spec` of the kinds of tasks that workflow/shape/ follows. */
#ifndef PAWL_WORKFLOW_TASKS_SPECS_H
#define PAWL_WORKFLOW_TASKS_SPECS_H

#include "workflow/definition/clauses/event_strategy.h"
#include "workflow/run/execute/child.h"
#include "workflow/tasks/foreach.h"
#include "workflow/tasks/gather.h"

#define TASK(name) extern const struct task_kind task_##name;
#define REFUSED(key, why)
#include "workflow/tasks/kinds.def"
#undef TASK
#undef REFUSED

struct switch_case {
    struct bytes name;
    const struct expression *when; /* NULL: default */
    bool is_default;
    struct flow flow;
};

struct switch_spec {
    size_t count;
    struct switch_case cases[];
};

struct fork_spec {
    bool is_competing;
    uint32_t count;         /* of branches */
    struct template merged; /* with `merge` */
};

struct listen_spec {
    struct foreach_spec each;
    enum event_strategy to, until; /* until: of events that end the task, if there are any */
    uint32_t count;                /* filters of `to`; those of `until` are behind them */
    bool has_condition;            /* `until` is one: */
    const struct expression *condition;
    enum event_reading read;
    struct gather_spec gather;
};

struct emit_spec {
    const struct template *with;
    struct duration keep; /* for whoever comes to listen later */
};

struct subscription {
    struct foreach_spec each;
    const struct expression *filter;    /* NULL: all count */
    const struct expression *condition; /* NULL: it ends by the amount */
    bool is_until;                      /* the condition; else it is `while` */
    int64_t amount;
    struct duration lifetime;
};

#endif
