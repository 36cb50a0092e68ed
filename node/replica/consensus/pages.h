/* Pages of rows for members that this leader's log cannot fill any more (filling.h has their side).
 * Nothing is remembered of them but that the log is held (held_log.h): who asks says where the last
 * page ended.
 */
#ifndef PAWL_NODE_REPLICA_PAGES_H
#define PAWL_NODE_REPLICA_PAGES_H

#include "node/replica/io/jobs.h"

struct partition;

/* A member wants the next one. */
void pages_asked(struct partition *partition, struct bytes body, uint64_t from);
/* It was read, and leaves. */
void pages_read(struct partition *partition, struct job *job_take);

#endif
