/* The fault `rollback`, which the SDKs' helper `once` injects between its work and the commit.
 *
 * A write outside the transaction is repeated only if an attempt dies at that point, which a kill
 * almost never hits. The two sides meet in a directory, because `once` cannot always wait for a
 * socket. Released SDKs rely on these steps:
 *
 * 1. The test creates the subdirectory RUN before it lets the run's first step go. Steps of other
 *    clusters and of unit tests have no such directory, and are spared.
 * 2. After its work, `once` tries to create the file RUN/STEP, unless the step runs at most once.
 *    The one attempt that succeeds writes its fence into the file, and fails.
 * 3. The test discards the report of that attempt, even if the handler has caught the error. The
 *    step is delivered again, and uses up no retries. */
#ifndef PAWL_CLI_CHAOS_ROLLBACKS_H
#define PAWL_CLI_CHAOS_ROLLBACKS_H

#include "proto/chaos/chaos_note.h"

#define CHAOS_ROLLBACKS_VARIABLE "PAWL_CHAOS_ROLLBACKS"

void rollbacks_offer(const char *directory, struct id128 run);
/* Returns the delivery of the note's step that has been rolled back, or 0. */
uint64_t rollbacks_find(const char *directory, const struct chaos_note *note);

#endif
