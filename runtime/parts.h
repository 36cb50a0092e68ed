/* The health of the parts that `pawl serve` runs. The supervisor writes it to a file in memory,
 * which the node inherits and includes in its status. Neither process waits for the other, and a
 * full or stalled disk has no effect.
 *
 * Every credential can read a status, so the reason for a state is only in the supervisor's log and
 * on its private port. */
#ifndef PAWL_RUNTIME_PARTS_H
#define PAWL_RUNTIME_PARTS_H

#include "proto/base/bytes.h"

#define PARTS_VARIABLE "PAWL_PARTS_FD" /* the number of the descriptor in the node */

enum part_condition { HEALTH_DOWN, HEALTH_NOT_READY, HEALTH_READY, HEALTH_STANDBY };

struct part_health {
    const char *name;
    enum part_condition state;
    uint64_t restart_count;
};

/* Returns a close-on-exec descriptor, or -1 with errno. */
int parts_open(void);
/* Replaces the list. Without memory, the previous list stays. */
void parts_publish(int fd, const struct part_health *parts, size_t count);
/* Returns the value [{name, state, restarts}], or no bytes if no supervisor has published one. The
 * value is valid until the next call, so only one thread may call this. */
struct bytes parts_read(void);

#endif
