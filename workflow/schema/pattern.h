/* Schema patterns are ECMA-262 regular expressions (JSON Schema 2020-12, section 6.4). They are
 * translated to the dialect of workflow/regex. Syntax that only that dialect has stays valid. */
#ifndef PAWL_WORKFLOW_SCHEMA_PATTERN_H
#define PAWL_WORKFLOW_SCHEMA_PATTERN_H

#include "workflow/expression/data/work.h"

/* Returns false on a limit. */
bool pattern_translate(struct work *work, struct bytes pattern, struct datum *translated_out);

#endif
