/* What pawl wf delete and pawl batch delete share about child workflows. */
#ifndef PAWL_CLI_WORKFLOW_CHILDREN_H
#define PAWL_CLI_WORKFLOW_CHILDREN_H

#include "client/pawl.h"
#include "programs/common/shell/arguments.h"
#include "proto/base/bytes.h"

/* Returns the deletion that --children selects. */
enum pawl_act delete_operation(const struct arguments *arguments);
/* Prints the deleted and the remaining children of a deletion's answer or a batch, if any. */
void deleted_children_print(struct bytes answer);

#endif
