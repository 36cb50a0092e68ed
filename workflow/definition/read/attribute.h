/* What an attribute may be called: runs are found by attributes, which queries name. */
#ifndef PAWL_WORKFLOW_DEFINITION_ATTRIBUTE_H
#define PAWL_WORKFLOW_DEFINITION_ATTRIBUTE_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

enum { ATTRIBUTE_NAME_BYTES_MAX = 64 };

/* Letters, digits, '_', '-' and '.', the first a letter or '_'; neither the name of what every run
 * has nor a word of queries. */
bool attribute_name_is_valid(struct bytes name);

struct compile;
/* Checks that the node is a map whose keys are valid names. */
MUST_USE enum pawl_error compile_attribute_names(struct compile *compile, struct bytes node);

#endif
