/* What an attribute may be called: runs are found by attributes, which queries name. */
#ifndef PAWL_WORKFLOW_DEFINITION_ATTRIBUTE_H
#define PAWL_WORKFLOW_DEFINITION_ATTRIBUTE_H

#include "proto/base/bytes.h"

enum { ATTRIBUTE_NAME_BYTES_MAX = 64 };

/* Letters, digits, '_', '-' and '.', the first a letter or '_'; neither the name of what every run
 * has nor a word of queries. */
bool attribute_name_is_valid(struct bytes name);

#endif
