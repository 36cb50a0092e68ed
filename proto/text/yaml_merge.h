/* The merge key of YAML 1.1: `<<: *base`, `<<: [*first, *second]`.
 *
 * Source: https://yaml.org/type/merge.html
 */
#ifndef PAWL_PROTO_YAML_MERGE_H
#define PAWL_PROTO_YAML_MERGE_H

#include "proto/value/value_builder.h"

/* The innermost map of builder, complete but not closed, gets the pairs of the maps under its key
 * at node `merge_node` in place of that key. A key that it has itself stays; of the others the
 * first one counts. The merge key was not announced by value_builder_key. PAWL_E_INVALID: no maps
 * there, or a duplicate key; PAWL_E_NO_MEMORY; with builder->problem and its mark. */
MUST_USE enum pawl_error yaml_merge(struct value_builder *builder, uint32_t merge_node);

#endif
