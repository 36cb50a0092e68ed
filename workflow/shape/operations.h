/* The shapes that the operators and the native builtins of jq return. */
#ifndef PAWL_WORKFLOW_SHAPE_OPERATIONS_H
#define PAWL_WORKFLOW_SHAPE_OPERATIONS_H

#include "workflow/expression/syntax/node.h"
#include "workflow/shape/shape.h"

/* Each returns `shape_never` if the operation fails for all operands. */
const struct shape *shape_operate(struct shapes *shapes, enum operation operation,
                                  const struct shape *left, const struct shape *right,
                                  uint32_t origin);
/* `constant` is the key if it is a literal, or NULL. */
const struct shape *shape_index(struct shapes *shapes, const struct shape *target,
                                const struct shape *key, const struct datum *constant);
const struct shape *shape_slice(struct shapes *shapes, const struct shape *target);
const struct shape *shape_of_native(struct shapes *shapes, struct bytes name,
                                    const struct shape *input, uint32_t origin);

/* `names` has a space before and after each name. */
bool name_is_among(struct bytes name, const char *names);

#endif
