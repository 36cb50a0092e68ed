/* One connection: a byte stream, what it receives and the frames that wait to be written.
 *
 * 1. Input belongs to the owner's thread, but while a receive is armed: then nng fills the block,
 *    and its callback gives it back as a notice. The armed receive is also the disconnect detector.
 * 2. Reads and writes are tried on the owner's thread first; only what would have to wait is handed
 *    to an aio with a callback, which costs a thread of nng a wake-up.
 * 3. It goes down once (is_down), under its mutex; from then on no call enters nng but the
 *    reaper's.
 * 4. The reaper stops both aios, frees the stream and only then gives notice of the end, so that is
 *    the last.
 * 5. The memory goes when the owner has taken that notice.
 *
 * Locks: wire.mutex, then connection.mutex, then notices.mutex, reaper.mutex or greeter.mutex;
 * nng's own locks come last. nng runs callbacks on its task threads, never inside a call that
 * submits or cancels.
 */
#ifndef PAWL_WIRE_CONNECTION_H
#define PAWL_WIRE_CONNECTION_H

#include <nng/nng.h>
#include <stdatomic.h>

#include "proto/base/list.h"
#include "wire/block.h"
#include "wire/events.h"
#include "wire/greeter.h"
#include "wire/notices.h"
#include "wire/reaper.h"
#include "wire/resolver.h"
#include "wire/seal.h"
#include "wire/wire.h"

struct connection_list {
    struct connection *first, *last;
    size_t count;
};

struct wire {
    struct wire_options options; /* defaults filled in */
    struct notices notices;
    struct reaper reaper;
    struct resolver *resolver;
    struct greeter greeter;                /* where anybody is met */
    _Atomic bool has_greeter;              /* the reaper reads it */
    struct wire_keys *planes[WIRE_PLANES]; /* NULL: nobody is met there */
    _Atomic uint64_t number_next;
    _Atomic uint32_t connection_count; /* up, or not yet reaped */

    /* The owner's thread only. */
    struct connection **buckets; /* by number & bucket_mask */
    size_t bucket_mask;
    uint64_t *staged; /* numbers of the connections with frames for the next flush */
    size_t staged_count, staged_capacity;
    LIST_OF(struct connection) deferred; /* with deferred frames only; the earliest due first */
    struct connection_list unread;       /* neither read to the end nor armed */
    struct connection_list received;     /* the same, and their blocks hold what is not cut yet */
    struct connection_list postponed;    /* not armed, and waiting for an input slot */
    uint32_t slots_held;                 /* input slots of connections */
    uint32_t slots_lent;                 /* those whose blocks events still point into */
    bool has_slot_input;                 /* a holder has received since wire_close_stalled */
    uint64_t stalled_ms;                 /* when the holders count as stalled; 0: none waits */
    struct events events;
    bool has_begun; /* events are being gathered for the next wire_take */
    uint64_t take_count;
    struct buffer sealed; /* what is flushed just now */
    struct blocks blocks;
    nng_aio *now; /* for calls that end at once or not at all */
    int full_fd;  /* always readable */
    struct listener *listeners;

    pthread_mutex_t mutex; /* of the list of all connections */
    LIST_OF(struct connection) all;
};

struct connection {
    struct reap_item reap_item;
    struct wire *wire;
    uint64_t number;
    uint64_t tag;
    LIST_LINK(struct connection) link; /* in wire->all, under its mutex */
    struct noticed noticed;            /* under wire->notices.mutex */

    /* The owner's thread only. */
    struct connection *bucket_next;
    struct buffer staged; /* queued since the last flush */
    bool is_staged;
    uint64_t deferred_until_us; /* 0: not in wire->deferred */
    LIST_LINK(struct connection) deferred_link;
    struct connection_list *list;         /* it stands in; NULL: none */
    LIST_LINK(struct connection) reading; /* in that */
    size_t large_input_bytes;             /* of its block, if that holds a large frame */
    bool is_uncut;                        /* its block holds what a receive brought */
    bool has_slot;                        /* only while a frame is partly received */
    bool needs_slot;                      /* it is not read until it has one */
    uint32_t skip_count, skip_next;       /* looks before a receive is armed; see look_is_due */

    /* The owner's; its handshake the greeter's while that computes. NULL: nothing is sealed. */
    struct seal *seal;
    enum wire_plane plane;
    bool is_local;     /* accepted from a socket that has a path */
    bool is_new;       /* accepted, and has not said yet what it comes for */
    bool is_plaintext; /* accepted without a handshake: see wire_plaintext */
    uint32_t plaintext_frames;
    uint64_t met_take; /* the other side was met before this wire_take */
    struct greeting greeting;

    /* The owner's, or nng's while a receive is armed. */
    struct block *block;   /* begins with a frame, as far as that is here; NULL: none yet */
    size_t filled_bytes;   /* of the block */
    size_t sealed_bytes;   /* behind those: what is not opened yet */
    size_t received_bytes; /* behind those; NOTICE_RECEIVED */

    _Atomic bool is_down;        /* written under mutex */
    _Atomic size_t output_bytes; /* queued and not yet written to the stream */

    /* Under mutex. */
    pthread_mutex_t mutex;
    const char *reason; /* of is_down; static text */
    bool is_silent;     /* never announced, so its end is not reported either */
    nng_stream *stream; /* NULL: not yet connected */
    nng_aio *receive, *send;
    nng_aio *dial; /* in progress */

    struct buffer waiting; /* flushed while a write was in flight */
    struct buffer writing;
    size_t written_bytes; /* of writing */
    bool is_writing;
};

/* A connection without a stream, known to wire->all, expected by the reaper. NULL: no memory. */
struct connection *connection_new(struct wire *wire, uint64_t tag);
/* Give memory back. Reaped, or never used. */
void connection_free(struct connection *connection);

/* Under mutex: the stream is there; give notice. The owner begins to receive. */
void connection_start(struct connection *connection, nng_stream *stream, enum notice notice);
/* Under mutex: the end, once. reason is static text. A dial in progress is cancelled and ends the
 * connection itself. */
void connection_down(struct connection *connection, const char *reason);
/* The same for who does not hold the mutex. */
void connection_fail(struct connection *connection, const char *reason);
/* Under mutex: hand it to the reaper. is_down is set and no dial is in progress. */
void connection_reap(struct connection *connection);

/* The owner's thread. */

/* Read what has arrived, or a bounded part of it, and make events of its frames; what cannot be a
 * frame ends the connection. False: nothing is left; the receive is armed, the connection is
 * down, or it needs an input slot. */
bool connection_read(struct connection *connection);
/* Gives the connection an input slot. Returns false if none is free. */
bool connection_slot_take(struct connection *connection);
/* Its slot, if it has one, becomes free when the owner has finished with the current events. */
void connection_slot_release(struct connection *connection);
/* Receives on a connection that is not armed, waiting as notices_wait does if may_block. What came
 * is cut when it is read next. Returns false, and does nothing, in a state that needs callbacks. */
bool connection_await(struct connection *connection, bool may_block);
/* NOTICE_RECEIVED: what came is cut when it is read next. */
void connection_received(struct connection *connection);
/* The other side is known, and does not know this one yet. */
bool connection_is_met(const struct connection *connection);
/* NOTICE_GREETED: the handshake goes on. */
void connection_greeted(struct connection *connection);
/* Its dial has succeeded: the handshake begins. */
void connection_greet(struct connection *connection);
bool connection_stage(struct connection *connection, uint8_t type, const struct bytes *parts,
                      size_t part_count);
/* False: what is staged must wait until the owner has taken an event. */
bool connection_flush(struct connection *connection);

#endif
