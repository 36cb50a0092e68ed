/* Shows what can happen again when a restored cluster is resumed. The cluster has no record of the
 * lost work, so this lists what its open runs are able to do. */
#ifndef PAWL_CLI_ADMIN_PAUSE_REVIEW_H
#define PAWL_CLI_ADMIN_PAUSE_REVIEW_H

#include "programs/common/shell/command.h"

/* Returns EXIT_OK, and prints nothing, only if the cluster is not paused. */
enum exit_code pause_review(const struct arguments *arguments);

#endif
