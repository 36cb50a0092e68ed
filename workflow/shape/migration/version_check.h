/* Compares two versions of a definition, including their data. */
#ifndef PAWL_WORKFLOW_SHAPE_MIGRATION_VERSION_CHECK_H
#define PAWL_WORKFLOW_SHAPE_MIGRATION_VERSION_CHECK_H

#include "workflow/definition/analysis/difference.h"

/* Appends a map with the pairs of difference_pack, and with any consequences. The refusals include
 * the tasks at which a run may lack data that `to` reads. */
MUST_USE enum pawl_error versions_compare(const struct definition *from,
                                          const struct definition *to, struct arena *arena,
                                          struct buffer *out);

#endif
