/* A definition while it is compiled: what all who read a part of it share, here and in
 * workflow/tasks/.
 *
 * Every reader either fills its outs or returns an error whose diag says where and what was
 * expected.
 */
#ifndef PAWL_WORKFLOW_DEFINITION_COMPILE_H
#define PAWL_WORKFLOW_DEFINITION_COMPILE_H

#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/text/yaml.h"
#include "workflow/definition/clauses/task.h"
#include "workflow/definition/read/finding.h"
#include "workflow/definition/read/node.h"

struct open_function;

/* Where an expression stands. A function's expressions have one site for each call. */
struct expression_site {
    const struct expression *expression;
    struct bytes node;
    const struct task *task; /* NULL: outside of tasks */
};

struct compile {
    struct definition *definition;
    struct arena *arena; /* the definition's */
    struct bytes document;
    struct bytes fetched;             /* functions from elsewhere, in the document; empty: none */
    const struct yaml_places *places; /* NULL: the text is not at hand */
    struct pawl_diag *diag;
    struct findings *findings; /* of a linter; NULL: the first error ends the reading */
    bool (*zone_exists)(struct bytes name); /* of a linter; NULL: not checked here */
    struct bytes errors, functions, retries, timeouts, authentications, secrets; /* of `use` */
    struct bytes catalogs;                                                       /* likewise */
    struct bytes extensions;          /* likewise; empty while their own tasks are read */
    const struct open_function *open; /* whose task is being read; NULL: none */
    bool takes_secrets;               /* what is being read is for a connector, which has them */
    struct bytes result_path;         /* the latest argument that is a literal jq path: `store` */
    struct task *tasks[DEFINITION_TASKS_MAX];
    uint32_t task_count;
    struct task *task; /* the innermost one that is being read; NULL: none */
    uint32_t depth;
    const struct task_kind *const *kinds;
    const struct key_rule *keys;          /* that tasks of some kind have */
    const char *variables[VARIABLES_MAX]; /* of the enclosing tasks, outermost first */
    uint32_t variable_count;
    uint64_t error_slots; /* those of the variables that hold an error */
    struct header_site *header_sites, *last_header_site; /* of all expressions so far */
    bool reads_context;                                  /* somewhere but in an export */
    /* An expression uses all of $workflow; one has the name `startedBy`. */
    bool uses_whole_workflow, names_starter;
    struct pending_flow *flows; /* of the list being read, newest first */
    struct definition_warning *warnings;
    size_t warning_count, warning_capacity;
    struct expression_site *sites; /* only for a linter, in the arena of its findings */
    size_t site_count, site_capacity;
};

/* Returns the innermost `for` with `concurrency` around the task, or NULL. */
static inline const struct task *compile_concurrent_loop(const struct compile *compile,
                                                         const struct task *task)
{
    for (uint32_t i = task->owner; i != 0; i = compile->tasks[i]->owner)
        if (compile->tasks[i]->concurrency > 0)
            return compile->tasks[i];
    return NULL;
}
/* Gives the warning that a linter has just noted its reason as its code. */
static inline void compile_mark_code(struct compile *compile)
{
    struct finding *finding = &compile->findings->finding[compile->findings->count - 1];
    finding->code = (const char *)finding->reason.name.data; /* a literal of the table */
}
/* Checks a JSON Schema. */
MUST_USE enum pawl_error compile_schema(struct compile *compile, struct bytes schema);

#endif
