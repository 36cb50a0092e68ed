/* The state that partition.h embeds for streams and their readers. */
#ifndef PAWL_NODE_REPLICA_FOLLOW_TYPES_H
#define PAWL_NODE_REPLICA_FOLLOW_TYPES_H

#include "node/replica/base/id_map.h"
#include "proto/base/list.h"

struct streams {
    struct id_map by_attempt;  /* struct stream */
    struct id_map by_workflow; /* audience_key of the first run -> struct stream_set */
    LIST_OF(struct stream) running;
    LIST_OF(struct stream) ended; /* the oldest first */
    uint64_t progress_tick;       /* counts the changes of progress values */
    uint64_t resent_us;           /* by then the workers have sent a new leader their streams */
};

struct wakes {
    size_t reader_count;   /* unanswered FOLLOWs */
    struct buffer pending; /* struct wake */
};

#endif
