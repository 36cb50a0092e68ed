/* The cluster version of stored rows, which a backup records and a restored cluster inherits. */
#ifndef PAWL_NODE_BACKUP_VERSION_H
#define PAWL_NODE_BACKUP_VERSION_H

#include "node/store/rows_port.h"

/* Reads the version from the stored configuration; it is 0 without one. Returns the errors of the
 * store and of codec_decode. Blocks. */
MUST_USE enum pawl_error stored_version_read(const struct rows_port *rows, uint32_t partition,
                                             uint32_t *version_out);
/* Reads whether the cluster of these rows is paused. */
MUST_USE enum pawl_error stored_pause_read(const struct rows_port *rows, bool *is_paused_out);

#endif
