/* Commands whose decision wants something computed beside the loop
 * (workflow/run/eval/computation.h).
 *
 * 1. They stand in one line for each namespace, and the lines take turns, a command each.
 * 2. Only the command whose turn it is has copies and results, all in one job. The others have
 * nothing but their place, and are decided afresh when it comes to them.
 * 3. One whose run has changed under it loses its results and its turn: nobody keeps that for ever.
 * 4. Definitions that were compiled for a command go to the engine when its turn ends. Those that
 * need nothing any more by then take no turn of their line.
 * 5. A job that is out when the role ends comes back to nobody.
 */
#ifndef PAWL_NODE_REPLICA_COMPUTING_H
#define PAWL_NODE_REPLICA_COMPUTING_H

#include "node/replica/io/jobs.h"
#include "node/replica/io/waiting.h"
#include "node/replica/requests/types.h"

struct partition;

/* It wakes when that is computed, or when its turn comes. PAWL_E_BUSY: too much waits, and its
 * client has to ask again. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error computing_want(struct partition *partition, struct waiting *waiting,
                                        const struct computation *wanted,
                                        const struct engine_work *work);
/* What was computed for a command that is awake; NULL: nothing. */
const struct computation *computing_results(const struct partition *partition,
                                            const struct waiting *waiting);
/* It was awake, and waits no more. If it was its turn, the next one wakes. */
void computing_leave(struct partition *partition, const struct waiting *waiting);
void computing_finished(struct partition *partition, struct job *job_take);
/* Nobody waits any more. */
void computing_end(struct partition *partition);

#endif
