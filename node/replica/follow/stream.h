/* What the leader knows of attempts that have streamed a chunk or reported progress. */
#ifndef PAWL_NODE_REPLICA_FOLLOW_STREAM_H
#define PAWL_NODE_REPLICA_FOLLOW_STREAM_H

#include "proto/base/shares.h"
#include "proto/streams/chunks.h"
#include "proto/streams/follow_cursor.h"
#include "workflow/engine.h"

/* Orders the ends of attempts: by their log entry, and then by their place in it. */
enum { END_PLACES = 1 << 14 };

static inline uint64_t end_order_of(uint64_t index, size_t place)
{
    return index * END_PLACES + place;
}

/* What a reader follows. */
enum audience {
    AUDIENCE_OWN,    /* a workflow, including its continuations */
    AUDIENCE_FAMILY, /* and its descendants too */
};

/* Gives the two audiences of a run different keys. */
static inline struct id128 audience_key(struct id128 run, enum audience audience)
{
    if (audience == AUDIENCE_FAMILY)
        be64_put(run.byte + 8, ~be64_get(run.byte + 8));
    return run;
}

/* The place of a stream in one set. */
struct stream_member {
    LIST_LINK(struct stream_member) link;
    struct stream *stream;
    struct stream_set *set;
    struct id128 run; /* at which the readers of that set wait */
    enum audience audience;
};

struct stream {
    LIST_LINK(struct stream) link;
    struct attempt_key key;
    struct id128 session;
    struct live_attempt attempt; /* has no ancestors; its texts follow `members` */
    struct chunks chunks;
    bool has_last; /* its worker has said that no chunk follows */
    struct buffer progress;
    uint64_t progress_tick; /* 0: it has no progress */
    uint64_t end_order;     /* 0: it is running. The end need not be committed yet */
    bool has_succeeded;
    uint64_t expires_us; /* once it has ended */
    struct share_claim share;
    size_t member_count;
    struct stream_member members[]; /* two for its own workflow, and one for each ancestor */
};

enum { LOGGED_READERS_MAX = 8 };

/* The streams that one audience of a workflow sees. */
struct stream_set {
    struct id128 key;
    LIST_OF(struct stream_member) running;
    LIST_OF(struct stream_member) ended; /* by end_order */
    uint64_t logged[LOGGED_READERS_MAX]; /* connections that the log of reads has; a ring */
    size_t logged_count;                 /* ever */
};

#endif
