/* A query converts no types, but the same customer number often arrives as 4711 from an API and as
 * "4711" from a form. Pure. */
#ifndef PAWL_CLI_ERASURE_VARIANTS_H
#define PAWL_CLI_ERASURE_VARIANTS_H

#include "programs/cli/process/texts.h"

/* Returns up to VARIANTS_MAX queries. In each, the values that one attribute must equal have the
 * other type. An invalid query has none. */
struct texts variants_of(const char *query, struct arena *arena);
/* Returns the attributes without which some part of the query selects nothing. */
struct texts variants_attributes(const char *query, struct arena *arena);

#endif
