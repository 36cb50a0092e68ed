/* The document: who it is, what it uses, and its tasks. */
#ifndef PAWL_WORKFLOW_DEFINITION_DOCUMENT_H
#define PAWL_WORKFLOW_DEFINITION_DOCUMENT_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

struct compile;

/* Fill compile->definition from compile->document. */
MUST_USE enum pawl_error compile_document(struct compile *compile);
/* What a namespace or a definition can be called; key: which of them. */
MUST_USE enum pawl_error compile_document_name(struct compile *compile, struct bytes node,
                                               const char *key, struct bytes *out);
/* A deployed document lets the workflows of that other namespace run it. */
bool document_is_run_by(struct bytes value, struct bytes namespace_name);

#endif
