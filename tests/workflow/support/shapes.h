/* Generates random definitions whose steps have effects (effects.h), nested in branches, `try`,
 * loops and child workflows. */
#ifndef TESTS_WORKFLOW_SHAPES_H
#define TESTS_WORKFLOW_SHAPES_H

#include "proto/base/bytes.h"

enum { SHAPE_LEVELS = 3 };
/* The name of the only step of a function. It reads its work ID from its input. */
#define SHAPE_INNER_TASK "inner"

struct shape_options {
    bool compensates_widely; /* tasks in branches also compensate the work of other branches */
    /* Some loops commit, and the arguments of some compensations fail: after the step unless
     * $context.fixed is set, or before it unless $context.ready is. The error quotes, between < and
     * >, the key of the effect, or the run if the outcome is unknown. */
    bool is_fragile;
    bool has_batches; /* most loops have `concurrency`, `tolerate` or `collect` */
    bool ends_early;  /* those loops also have `until` */
    bool is_padded;   /* the arguments of steps have sizes from sizes.h */
    /* Steps have work IDs (books.h), and some have no compensation or are harmless. There are also
     * functions, `raise`, `then: end`, and more commits, races and fallbacks. */
    bool is_family;
    bool is_safe;            /* otherwise it has `defaults: standard` */
    bool avoids_child_retry; /* no `try` can repeat a child, as that setting requires */
    bool is_unattended;      /* it needs no signal or cancel to finish */
    /* Of a family that does not compensate widely: some steps commit if it is safe. */
    bool has_final_steps;
    /* It has `withdraw: exit`. A withdrawal compensates, and its output is {withdrawn: true}. */
    bool is_request;
    const char *namespace_name, *prefix, *version;
};

/* Appends the definition `<prefix><level>`. It may run those of higher levels. */
void shape_write(unsigned level, struct shape_options options, uint64_t *random,
                 struct buffer *text);

#endif
