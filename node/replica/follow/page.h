/* Turns what a reader has not seen into events. Pure: it reads only its arguments. */
#ifndef PAWL_NODE_REPLICA_FOLLOW_PAGE_H
#define PAWL_NODE_REPLICA_FOLLOW_PAGE_H

#include "node/replica/follow/stream.h"

enum { PAGE_BYTES = 64 << 10 }; /* no further event begins beyond this */

struct page_source {
    struct bytes live;            /* the engine's answer (live.h) ... */
    uint64_t index;               /* ... as of this committed entry */
    uint64_t term;                /* of the leader */
    const struct stream_set *set; /* of that workflow; NULL: it has none */
    bool may_lack_children;       /* their workers have yet to find this leader */
    uint8_t omissions;            /* enum follow_omission */
    bool hides_payloads;
};

struct page_summary {
    size_t event_count;
    bool has_stored_value; /* the state or the result */
    bool is_finished;      /* the reader has the result, and nothing follows */
};

/* Appends {first, finished, events[]}, and advances the cursor past those events. An error shows in
 * out->is_failed. */
struct page_summary page_pack(const struct page_source *source, struct follow_cursor *cursor,
                              struct buffer *out);
/* Returns the run with which the workflow of the engine's answer began. */
struct id128 page_first_run(struct bytes live);

#endif
