/* A mistake in a query must not look like a namespace without the person's runs. */
#ifndef PAWL_CLI_ERASURE_NEAR_MISSES_H
#define PAWL_CLI_ERASURE_NEAR_MISSES_H

#include "programs/cli/erasure/census.h"
#include "programs/cli/erasure/remains.h"

/* Adds the runs that have a value of the query with another type. If the query `has_matched`
 * nothing, also adds each of its attributes that no run has. `census` may be NULL. */
void near_misses_find(struct remains *remains, const char *query, const struct census *census,
                      bool has_matched);
/* Like that before a deletion, in the cluster alone. */
void near_misses_foresee(struct remains *remains, const char *query);

#endif
