/* Deciding: commands become decisions, decisions become the batch that this turn proposes.
 *
 * 1. A command is decided against memory's head, at the index its entry will have. What it writes
 * is in the head at once.
 * 2. A command that needs rows waits for a load, one with a heavy expression for that
 * (computing.h); later commands of its run wait behind it, in order.
 * 3. While leadership is handed over commands wait: here, if it stays after all.
 * 4. A command that is lost with the role is never proposed again; its caller is told
 * UNKNOWN_OUTCOME or NOT_LEADER and asks again.
 */
#ifndef PAWL_NODE_REPLICA_COMMANDS_H
#define PAWL_NODE_REPLICA_COMMANDS_H

#include "node/replica/io/waiting.h"
#include "node/replica/requests/types.h"
#include "raft/raft.h"

struct partition;

void commands_init(struct partition *partition, uint64_t map_seed);
void commands_done(struct partition *partition);
void commands_take(struct partition *partition, const struct command *command,
                   struct origin origin);
/* Of nobody, and at once or not at all: true when it is an entry. Else rows that it needs are on
 * their way, or there is too much to do, and it may be tried again soon. */
bool commands_take_now(struct partition *partition, const struct command *command,
                       uint64_t connection);
/* Responds like a command that changed nothing: once everything decided so far is committed and a
 * read round is confirmed. */
void commands_answer(struct partition *partition, struct origin origin, enum pawl_error error,
                     const char *detail);
/* What waited and can go on, timers, and steps that wait for a worker. */
void commands_due(struct partition *partition);
/* The batch becomes entries of the log. */
void commands_propose(struct partition *partition);
/* The load is over: who waited for it is decided anew. */
void commands_loaded(struct partition *partition, uint64_t token);
void commands_fail_all(struct partition *partition, enum pawl_error error);
uint64_t commands_deadline_us(const struct partition *partition);

#endif
