/* The mark of a machine that is in maintenance: an empty file in the data directory.
 *
 * The node creates and deletes the file on request, and is drained while it exists. The supervisor
 * runs no connectors meanwhile. The file outlasts a reboot, and nothing is stored in the cluster,
 * so maintenance needs neither a quorum nor a cluster version. */
#ifndef PAWL_RUNTIME_DISK_MAINTENANCE_H
#define PAWL_RUNTIME_DISK_MAINTENANCE_H

#include <stdbool.h>

#include "proto/base/error.h"

/* A supervisor that follows the mark passes its directory to the node in this variable. */
#define MAINTENANCE_VARIABLE "PAWL_MAINTENANCE_DIR"

bool maintenance_is_marked(const char *directory);
/* Creates or deletes the mark durably. Returns PAWL_E_IO after a failure. */
MUST_USE enum pawl_error maintenance_mark(const char *directory, bool is_marked,
                                          struct pawl_diag *diag);

#endif
