/* Converts between shapes and JSON Schema. */
#ifndef PAWL_WORKFLOW_SHAPE_JSON_SCHEMA_H
#define PAWL_WORKFLOW_SHAPE_JSON_SCHEMA_H

#include "workflow/shape/shape.h"

/* Returns a shape that has every value that a valid schema accepts. */
const struct shape *shape_of_schema(struct shapes *shapes, struct bytes schema, uint32_t origin);

/* Writes the schema of a field or an element. */
typedef void (*shape_part_writer)(void *user, const struct shape *part, struct buffer *out);

/* Appends one shape's keywords to an open map. */
void shape_keywords_pack(const struct shape *shape, shape_part_writer write, void *user,
                         struct buffer *out);
/* Appends a self-contained schema. */
void shape_schema_pack(const struct shape *shape, struct buffer *out);

#endif
