/* The shapes that are known without inference: those of pawl itself, and declared step types. */
#ifndef PAWL_WORKFLOW_SHAPE_KNOWN_H
#define PAWL_WORKFLOW_SHAPE_KNOWN_H

#include "workflow/definition/clauses/task.h"
#include "workflow/shape/shape.h"

/* An entry of metadata.pawl.steps. A schema is empty if it is not declared. */
struct declared_step {
    struct bytes type, input, output;
};

struct known {
    const struct shape *workflow, *task, *runtime, *error;
    struct bytes schemas; /* of pawl's own values, by name */
    struct declared_step *steps;
    uint32_t step_count;
};

void known_init(struct known *known, struct shapes *shapes, const struct definition *definition);
/* `name` is a key of the table in known.c. */
const struct shape *known_shape(const struct known *known, struct shapes *shapes, const char *name,
                                uint32_t origin);
/* Returns an unlisted field of an open object: any value, marked if the object is a SQL row. */
const struct shape *known_member(struct shapes *shapes, const struct shape *object);
bool known_is_column(const struct shape *shape);
/* Returns NULL if the type is not declared. */
const struct declared_step *known_step(const struct known *known, struct bytes type);
/* Returns the result of a step or a human task. */
const struct shape *known_result(const struct known *known, struct shapes *shapes,
                                 const struct task *task, const struct shape *arguments);

#endif
