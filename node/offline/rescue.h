/* What a person does when nodes do not come back: look at what the directory of a stopped node has,
 * and go on from it with a new cluster.
 */
#ifndef PAWL_NODE_RESCUE_H
#define PAWL_NODE_RESCUE_H

#include "node/offline/offline.h"

/* Say what the node in a data directory is, and how far its data goes; every row is read and
 * compared with the sums of its table, and every run is checked. Nothing changes. PAWL_E_NOT_FOUND:
 * it is no node's directory; PAWL_E_LOCKED: its node runs; PAWL_E_CORRUPT: what is damaged. */
MUST_USE enum pawl_error rescue_check(const struct offline_options *options,
                                      struct buffer *answer_out, struct pawl_diag *diag);

/* Make a new cluster of the node in a data directory, alone, in its place (takeover.h).
 *
 * 1. Who does not name the old cluster in options->abandoned is told what would be true
 *    afterwards, and nothing changes: PAWL_E_INVALID.
 * 2. It is refused while another member of the old cluster answers: PAWL_E_CONFLICT.
 * 3. Killed anywhere, the same again finishes it. Once more says that it is so.
 *
 * Errors of rescue_check, of the store and of the disk. */
MUST_USE enum pawl_error rescue_recover(const struct offline_options *options,
                                        struct buffer *answer_out, struct pawl_diag *diag);

#endif
