/* A backup is started aside: a new cluster is made of it, whose node runs for a moment, alone and
 * without sockets, so that nobody else notices. It leads, brings its clock up to now, fires what is
 * due since, and flushes. Then all its rows and runs are checked.
 */
#ifndef PAWL_NODE_TRIAL_H
#define PAWL_NODE_TRIAL_H

#include "node/offline/offline.h"

/* In a new folder beside the file, named after it with ".trial-" and more; it is gone afterwards,
 * unless this process is killed. PAWL_E_IO; errors of offline_restore and rescue_check. */
MUST_USE enum pawl_error trial_run(const struct offline_options *options, struct buffer *answer_out,
                                   struct pawl_diag *diag);

#endif
