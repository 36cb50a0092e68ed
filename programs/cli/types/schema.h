/* Reads a JSON Schema as a type. */
#ifndef PAWL_CLI_TYPES_SCHEMA_H
#define PAWL_CLI_TYPES_SCHEMA_H

#include "programs/cli/types/model.h"

struct schema_source {
    struct bytes schema; /* checked, or empty */
    const char *name;    /* of its record, and the prefix of those inside it */
    const char *origin;  /* for errors */
    bool uses_titles;
};

/* Adds the schema's records to the model. */
struct type schema_type(struct model *model, const struct schema_source *source);

#endif
