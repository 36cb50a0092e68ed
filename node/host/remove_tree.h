/* Removing a folder with all that is in it. */
#ifndef PAWL_NODE_HOST_REMOVE_TREE_H
#define PAWL_NODE_HOST_REMOVE_TREE_H

#include "proto/base/error.h"

/* What is not there is removed already; links are not followed. PAWL_E_IO. Blocks. */
MUST_USE enum pawl_error remove_tree(const char *path, struct pawl_diag *diag);

#endif
