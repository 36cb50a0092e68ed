/* The step types of a definition that its users' workers serve. */
#ifndef PAWL_CLI_TYPES_STEPS_H
#define PAWL_CLI_TYPES_STEPS_H

#include "workflow/definition/definition.h"

/* Returns document.metadata.pawl.steps, which may be empty. */
struct bytes steps_declared(const struct definition *definition);
/* Returns the type of the next call or compensation, or false. Start `cursor` at 0. A type that
 * several tasks use is returned for each. */
bool steps_next(const struct definition *definition, size_t *cursor, struct bytes *type_out);

#endif
