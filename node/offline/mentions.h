/* Finds the stored files to which the data of a backup refers. */
#ifndef PAWL_NODE_OFFLINE_MENTIONS_H
#define PAWL_NODE_OFFLINE_MENTIONS_H

#include "node/offline/offline.h"

enum { MENTIONS_BYTES_MAX = 1 << 30 }; /* the largest answer of any offline command */

/* Answer: files, the NAMESPACE/ID of each reference, in order and without repetitions; and
 * details, with a map for each of those. It has sha256, which is empty if no reference has it, and
 * the run, namespace and workflowId of one run that refers to the file, if there is one. Standard
 * input is read only once, so its runs have no names. */
MUST_USE enum pawl_error offline_mentions(const struct offline_options *options,
                                          struct buffer *answer_out, struct pawl_diag *diag);

#endif
