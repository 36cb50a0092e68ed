/* Generates random definitions whose steps have effects (effects.h), nested in branches, `try`,
 * loops and child workflows. */
#ifndef TESTS_WORKFLOW_SHAPES_H
#define TESTS_WORKFLOW_SHAPES_H

#include "proto/base/bytes.h"

enum { SHAPE_LEVELS = 3 };

/* Appends the definition `level<level>` of namespace `test`. It may run those of higher levels.
 * With `compensates_widely`, tasks in branches also compensate the work of other branches. */
void shape_write(unsigned level, bool compensates_widely, uint64_t *random, struct buffer *text);

#endif
