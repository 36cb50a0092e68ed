/* Converts a data directory of store format 4 to a backup. That release had no backup command. */
#ifndef PAWL_NODE_OFFLINE_IMPORT_H
#define PAWL_NODE_OFFLINE_IMPORT_H

#include "node/offline/offline.h"

/* Writes options->file from the store and the log of a stopped node, without changing its
 * directory. The file appears only when it is complete and every run in it is consistent.
 * Returns PAWL_E_EXISTS if the file exists, PAWL_E_LOCKED if the node is running, PAWL_E_VERSION if
 * the directory has another format, and PAWL_E_CORRUPT if the node has lost data. */
MUST_USE enum pawl_error offline_import(const struct offline_options *options,
                                        struct buffer *answer_out, struct pawl_diag *diag);

#endif
