/* A compiled definition: an array of tasks in document order, and what each of them evaluates.
 *
 * 1. Task 0 is the workflow itself: its children are the top-level tasks, its input, output and
 * timeout are the document's. Every other task has an index above its owner's and above that of the
 * task before it.
 * 2. Indices and pointers depend on the document alone; rows of running instances hold them.
 * 3. Nothing here changes once definition_read or definition_load has returned it.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_TASK_H
#define PAWL_WORKFLOW_DEFINITION_TASK_H

#include "workflow/definition/clauses/event_filter.h"
#include "workflow/definition/clauses/flow.h"
#include "workflow/definition/clauses/kind.h"
#include "workflow/definition/clauses/policy.h"
#include "workflow/definition/clauses/schedule.h"
#include "workflow/definition/definition.h"
#include "workflow/definition/read/template.h"
#include "workflow/definition/read/variable.h"
#include "workflow/expression/header_flow.h"

struct catch_spec {
    struct error_filter filter;
    uint32_t error_slot; /* variable that holds the error in this catch */
    const struct expression *when, *except_when;
    const struct retry_policy *retry; /* NULL: none */
    uint32_t first;                   /* task; 0: no `do` */
    bool has_do, has_flow;
    struct flow flow;
};

struct compensation_spec {
    struct bytes type;
    const struct template *with;      /* NULL: {} */
    const struct retry_policy *retry; /* NULL: the default */
    bool on_completed, on_unknown;
    bool is_explicit; /* `compensateOn` has set those two */
};

/* Of a task that an extension puts around another one. */
struct extension_spec {
    struct bytes name;
    const struct expression *when; /* NULL: always */
    uint32_t before, after;        /* the first task of each list; 0: it is empty */
    const struct task *inner;      /* the extended task, or the next extension around it */
};

/* The oldest events that a `listen` considers. The operations of a function store these values. */
enum listen_since { SINCE_UNSTATED = 0, SINCE_ANY = 1, SINCE_RUN = 2, SINCE_TASK = 3 };

struct task {
    const struct task_kind *kind;
    uint32_t index, owner; /* owner: the task whose list this one stands in */
    uint32_t next;         /* in the same list; 0: the last */
    uint32_t first;        /* of its list; 0: empty, or it has none */
    uint32_t last;         /* highest index of a task inside this one, itself included */
    struct bytes name, pointer;
    struct bytes source; /* the task's definition as a value, for $task.definition */
    const struct expression *condition;
    const struct template *input_from, *output_as, *export_as; /* NULL: as it is */
    struct bytes input_schema, output_schema, export_schema;   /* size 0: none */
    struct duration timeout;
    struct flow flow;
    bool keeps_input; /* something that runs after the task began names its input */
    bool is_part;     /* the step of a subscription, which says its arguments and its time limit */
    bool reads_raw_input;       /* `if`, `input.from` or $task can see what the task is given */
    bool reads_input;           /* another of its own expressions can see its input */
    bool reads_input_per_event; /* $input, when an event or a message has arrived or is handled */
    bool may_discard;           /* it collects events or messages into a list that nothing reads */

    const void *spec;                    /* what its kind has read for itself */
    const struct template *strict_names; /* of a human task; see human_names.h */
    /* What others ask for too: */
    struct bytes call_type;          /* of a call */
    struct bytes callback_secret;    /* of a call: it stands for its callback URL; empty: none */
    bool is_at_most_once;            /* of a call */
    bool is_harmless;                /* of a call */
    bool may_fail;                   /* of the copy for a function's operation that has it */
    uint64_t attempt_timeout_us;     /* of a call: from each dispatch; 0: none */
    bool records_arguments;          /* of its steps and of its compensation, in the history */
    bool fails_fast;                 /* likewise: while its type's breaker is open */
    const struct template *priority; /* of a call; NULL: that of its run */
    const struct compensation_spec *compensation; /* NULL: none */
    bool awaits_child;                            /* of a `run`: the child may be compensated */
    struct catch_spec *catch_spec;                /* of a try */
    bool asks_person;                             /* of a try: before an error leaves it */
    const struct event_filter *filters;           /* of a listen: the events that it waits for */
    uint32_t filter_count;
    enum listen_since since;
    bool gathers;
    bool takes_only_signals; /* of a listen */
    bool shares_context;     /* of a fork: its branches use the $context around it */
    bool has_scope; /* of a compensation or a commit: only what was done inside task `scope` */
    bool is_scope_a_round;   /* and only in its current round */
    bool is_commit;          /* a call of pawl.commit, or a committing step */
    bool is_committing_step; /* it has `commit: true` or `commit: workflow` */
    bool commits_workflow;   /* the latter, which the call of a child can have too */
    bool is_human;           /* a call of pawl.human */
    bool is_operation;       /* a lane of pawl.code runs its own copy (run/decision/operations.h) */
    bool is_batch;           /* a `for` with options in metadata.pawl */
    uint32_t concurrency;    /* of a batch; 0: it is sequential */
    uint32_t scope;
    const struct template *items;           /* of a `for` */
    const struct expression *until;         /* of a batch; NULL: it runs every item */
    const struct extension_spec *extension; /* NULL: it is a task of the document itself */
};

/* The one that extensions have been put around; itself, if none has. */
static inline const struct task *task_extended(const struct task *task)
{
    while (task->extension != NULL)
        task = task->extension->inner;
    return task;
}

/* Where a task leads whose catch has run. */
static inline const struct flow *task_flow_caught(const struct task *task)
{
    const struct catch_spec *spec = task->catch_spec;
    return spec != NULL && spec->has_flow ? &spec->flow : &task->flow;
}

/* Returns whether each branch or item of the task has its own copy of $context. */
static inline bool task_copies_context(const struct task *task)
{
    return (task->kind->has_branches && !task->shares_context) || task->concurrency > 0;
}

static inline bool commit_is_same(const struct task *one, const struct task *other)
{
    return one->is_committing_step == other->is_committing_step &&
           one->commits_workflow == other->commits_workflow;
}

/* Whether it is a `try` that can run its list again, under the same idempotency keys. */
static inline bool task_may_repeat(const struct task *task)
{
    return task->asks_person || (task->catch_spec != NULL && task->catch_spec->retry != NULL);
}

struct definition {
    struct arena arena;
    struct bytes namespace_name, name, version;
    struct bytes value;
    bool compensates_on_fault;
    bool may_fail;          /* it is a function with `mayFail` (tasks/code/may_fail.h) */
    bool is_standard;       /* no step is retried by default, and an uncaught error fails a run */
    bool records_arguments; /* the default of its tasks */
    bool has_listen;        /* its runs record where in the log they started */
    bool listens_since_run; /* they do so even below cluster version 17 */
    bool is_code;           /* its only task is pawl.code */
    bool is_safe_function;  /* that task has the argument `defaults: safe` */
    bool has_reply;         /* a task calls pawl.reply */
    bool keeps_record;      /* a finished request keeps $context, which has its fields */
    bool reads_starter;     /* an expression names $workflow.startedBy */
    /* Imported from store format 4. A catch without `do` continues when its retries run out, `.` in
     * the conditions of a catch and of its retry is the try's input, and the conditions of a
     * compensation's retry are ignored. */
    bool has_format_4_rules;
    bool has_jq_patterns; /* in its schemas, because it was deployed before they were ECMA-262 */
    uint32_t level;       /* nodes below it do not know all that it says */
    const struct template *attributes; /* of its runs, found in their input; NULL: none */
    const struct template *priority;   /* likewise */
    const struct schedule *schedule;   /* when they begin by themselves; NULL: they do not */
    const struct limit *run_limit;     /* gate/gate.h; NULL: it declares none */
    struct task **tasks;
    const struct template *request_title; /* over the input; NULL: none */
    const struct template **on_set;       /* a list that ends with NULL; NULL: it has no `onSet` */
    const struct on_migrate *on_migrate;  /* read/on_migrate.h; NULL: it has none */
    struct header_reads header_reads;     /* the response headers that it reads from errors */
    uint32_t task_count;
    struct definition_warning *warnings;
    size_t warning_count;
};

/* Returns the task's metadata.pawl, which may be empty. */
struct bytes task_options(const struct task *task);
bool task_name_is_valid(struct bytes text);
/* The workflow that a task runs; empty: it runs none. */
struct bytes workflow_run_by(const struct task *task);
/* The ways on from a task, one after the other from 0; false: there are no more. */
bool task_way(const struct task *task, uint32_t number, struct way_on *way_out);
/* The number of the first of them that leads there; none does: the one behind the last. */
uint32_t task_way_find(const struct task *task, const struct flow *flow);

/* Where a task stands, and what it says. */
struct task_place {
    struct bytes name, source;
    struct bytes pointer;
    uint32_t owner;
};

/* A task at its place, without what is around it, which does not come into any list by that.
 * *task_out is set as soon as there is one. */
MUST_USE enum pawl_error compile_task(struct compile *compile, const struct task_place *place,
                                      struct task **task_out);
/* The same before anything of it is read, if that is another's business. */
MUST_USE enum pawl_error compile_task_new(struct compile *compile, const struct task_place *place,
                                          struct task **task_out);
/* "/do/0/pay" and "/do" make "/do/0/pay/do/1/charge". */
void compile_pointer(struct compile *compile, struct bytes owner, const char *part,
                     uint32_t position, struct bytes name, struct bytes *pointer_out);
/* One that stands alone, with the extensions around it: no `then` in it names another. *task_out is
 * the outermost. */
MUST_USE enum pawl_error compile_alone(struct compile *compile, const struct task_place *place,
                                       struct task **task_out);
/* A list of tasks; first_out 0: it is empty. */
MUST_USE enum pawl_error compile_list(struct compile *compile, struct bytes node, uint32_t owner,
                                      const char *pointer_part, uint32_t *first_out);
/* The same of tasks that run side by side: each begins behind the last one that is inside the one
 * before. */
MUST_USE enum pawl_error compile_branches(struct compile *compile, struct bytes node,
                                          uint32_t owner, const char *pointer_part,
                                          uint32_t *first_out);
/* Returns how many tokens the tasks from `first` to `last` can have, run concurrently or in turn.
 * Any number above BRANCHES_MAX means "too many". */
uint32_t compile_width(const struct compile *compile, uint32_t first, uint32_t last,
                       bool are_branches);
/* What ends its list: input, output, export and timeout of task or document. */
MUST_USE enum pawl_error compile_data_flow(struct compile *compile, struct bytes node,
                                           struct task *task);

#endif
