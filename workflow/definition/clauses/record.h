/* metadata.pawl.record: what the history records in addition. */
#ifndef PAWL_WORKFLOW_DEFINITION_RECORD_H
#define PAWL_WORKFLOW_DEFINITION_RECORD_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

struct compile;

/* Reads the member `record` of a metadata.pawl. Without one, *records_arguments is unchanged. */
MUST_USE enum pawl_error compile_record(struct compile *compile, struct bytes pawl,
                                        bool *records_arguments);

#endif
