/* Generates random definitions whose steps have effects (effects.h), nested in branches, `try`,
 * loops and child workflows. */
#ifndef TESTS_WORKFLOW_SHAPES_H
#define TESTS_WORKFLOW_SHAPES_H

#include "proto/base/bytes.h"

enum { SHAPE_LEVELS = 3 };

struct shape_options {
    bool compensates_widely; /* tasks in branches also compensate the work of other branches */
    /* Some loops commit, and the arguments of some compensations fail: after the step unless
     * $context.fixed is set, or before it unless $context.ready is. The error quotes, between < and
     * >, the key of the effect, or the run if the outcome is unknown. */
    bool is_fragile;
    bool has_batches; /* most loops have `concurrency`, `tolerate` or `collect` */
    bool is_padded;   /* the arguments of steps have sizes from sizes.h */
};

/* Appends the definition `level<level>` of namespace `test`. It may run those of higher levels. */
void shape_write(unsigned level, struct shape_options options, uint64_t *random,
                 struct buffer *text);

#endif
