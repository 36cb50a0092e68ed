/* A node that was made beside the one in a data directory takes its place there.
 *
 * 1. It is made in the folder "recovery", which is a data directory of its own. Until the takeover
 *    begins the old node is as it was.
 * 2. The old node's identity leaves first and the new one's comes last. In between no node starts
 *    from the directory, and the takeover can only go on: killed anywhere, it is run again.
 * 3. Nothing is removed. What the old node had is in a folder "former-1" (or 2, ...) afterwards.
 */
#ifndef PAWL_NODE_TAKEOVER_H
#define PAWL_NODE_TAKEOVER_H

#include "node/cluster/data_dir.h"

extern const char takeover_folder[]; /* "recovery" */

/* It was begun and has not ended. */
bool takeover_has_begun(const struct data_dir *dir);
/* Remove what an earlier try has made; the takeover has not begun. path: of the data directory.
 * PAWL_E_IO. */
MUST_USE enum pawl_error takeover_clean(const char *path, struct pawl_diag *diag);
/* Begin, or go on. PAWL_E_IO: run it again. Blocks. */
MUST_USE enum pawl_error takeover_run(const struct data_dir *dir, struct pawl_diag *diag);

#endif
