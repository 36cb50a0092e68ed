/* Functions from elsewhere: they come into a document as if they had stood there under
 * use.functions, each by the name that it is called by. */
#ifndef PAWL_WORKFLOW_DEFINITION_BUNDLE_H
#define PAWL_WORKFLOW_DEFINITION_BUNDLE_H

#include "proto/text/yaml.h"

/* functions: a map; value: a document, which becomes another one, with its places. *begin_out and
 * *end_out: where in it they stand. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error bundle(struct bytes functions, struct buffer *value,
                                struct yaml_places *places, size_t *begin_out, size_t *end_out);

#endif
