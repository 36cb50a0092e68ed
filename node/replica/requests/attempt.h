/* One attempt to decide a command: the guarded call of the engine, and what follows a defect.
 *
 * 1. A command that fails an assertion, or that is a suspect (defects.h), is not evaluated again.
 * 2. If it was needed to advance a run, the decision quarantines that run instead. Any other
 *    command is rejected with PAWL_E_INTERNAL.
 * 3. A command over many runs is retried run by run first.
 */
#ifndef PAWL_NODE_REPLICA_REQUESTS_ATTEMPT_H
#define PAWL_NODE_REPLICA_REQUESTS_ATTEMPT_H

#include "node/replica/base/suspect.h"
#include "node/replica/io/waiting.h"
#include "node/replica/sessions/types.h"
#include "node/store/memory/memory.h"

struct partition;

struct attempt {
    const struct computation *computed; /* for the command so far */
    const struct computation *wanted; /* next; NULL: if it needs more, the reader says which rows */
    struct chance chance; /* of an earlier attempt, if any; afterwards that of this one */
    struct memory_reader reader;
    struct engine_work work;
    bool must_split; /* the caller retries this CMD_FORGET run by run */
};

/* Decides the command as the entry at `index`. Results and errors are those of wf_decide. */
MUST_USE enum pawl_error attempt_decide(struct partition *partition, const struct command *command,
                                        struct origin origin, uint64_t index,
                                        struct attempt *attempt, struct decision *decision_out);

#endif
