/* Exports the event feed to topics.
 *
 * 1. The cursor is the last record in partition 0 of the cursor topic. It is written only after
 *    Kafka has acknowledged every record of the pages before it.
 * 2. All replicas subscribe to the cursor topic in one group, and the owner of partition 0 exports.
 *    A former owner that is still running can only cause duplicates.
 * 3. A cursor without the header pawl_names comes from 0.8.0 or earlier, whose records had legacy
 *    names by default. The export continues from it only if its owner has confirmed the change.
 */
#ifndef PAWL_KAFKA_OUTBOUND_H
#define PAWL_KAFKA_OUTBOUND_H

#include "programs/common/export/feed.h"
#include "programs/kafka/bridge.h"

enum outbound_role { ROLE_STANDBY, ROLE_LOADING, ROLE_EXPORTING };

struct outbound {
    struct bridge *bridge;
    struct client consumer, producer;
    struct feed feed;
    _Atomic enum outbound_role role;
    atomic_bool has_joined;         /* the group, at least once */
    char stored[FEED_CURSOR_BYTES]; /* the cursor as last read or written */
    bool is_cursor_old;             /* see 3 */
    uint64_t store_ms;              /* an unimportant cursor is not written before this time */
    uint64_t missing_index;         /* the end of the gap that was reported last */
    size_t flight_count;            /* records of the page without a delivery report */
    _Atomic uint64_t exported_count, omitted_count;
    struct arena page_arena, record_arena;
};

/* `pawl` must name the namespace. */
MUST_USE enum pawl_error outbound_open(struct outbound *outbound, struct bridge *bridge,
                                       struct pawl *pawl, struct pawl_diag *diag);
/* A thread's function. To end it, set is_stopping of the bridge and then that of the feed. */
void *outbound_run(void *outbound);
/* A replica that stands by is ready. */
bool outbound_is_ready(struct outbound *outbound, struct pawl_diag *problem_out);
void outbound_metrics_write(struct outbound *outbound, struct buffer *out);

#endif
