/* Forks need the past of a run, which only the store has: it is read first (reads.c), and then they
 * are decided like any other command. */
#ifndef PAWL_NODE_REPLICA_FORKS_H
#define PAWL_NODE_REPLICA_FORKS_H

struct partition;

/* Decide those for which it has been read. */
void forks_due(struct partition *partition);

#endif
