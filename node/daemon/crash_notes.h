/* Crash notes: a file in the data directory that names the engine work in which this node crashed.
 */
#ifndef PAWL_NODE_DAEMON_CRASH_NOTES_H
#define PAWL_NODE_DAEMON_CRASH_NOTES_H

#include "node/cluster/data_dir.h"
#include "node/replica/replica.h"

/* Logs the defects that a replica reports. */
extern const struct defects_port crash_notes_log;

/* Passes the notes of earlier crashes to the replica, deletes those that have expired, and has the
 * fatal-signal handler add a note from now on. */
void crash_notes_open(const struct data_dir *dir, struct replica *replica);

#endif
