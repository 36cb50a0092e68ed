/* Rows: a partition's state is (table, key) -> value. The tables, and the order in which their keys
 * sort.
 *
 * 1. Keys are bytes that sort as memcmp does: integers big-endian, names ended by a NUL.
 * 2. A table's number and the shape of its keys and rows never change; a new shape is a new table
 * or a new field of the row's schema.
 */
#ifndef PAWL_PROTO_ROWS_H
#define PAWL_PROTO_ROWS_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

enum row_table {
    TABLE_META = 0,       /* name -> value: what the partition knows of itself */
    TABLE_DEFINITION = 1, /* namespace NUL name NUL version -> definition */
    TABLE_LATEST = 2,     /* namespace NUL name -> newest release */
    TABLE_INSTANCE = 3,   /* run -> header: status, position, counters */
    TABLE_WORKFLOW = 4,   /* namespace NUL workflow id -> newest run */
    TABLE_VALUE = 5,      /* run, value number -> one payload */
    TABLE_STEP = 6, /* run, step number -> a step that has ended: attempt, fence, last report */
    /* 7 was TABLE_READY without the namespace */
    TABLE_HANDOUT = 8,       /* session, fence -> run, step: is out */
    TABLE_TIMER = 9,         /* due, run, number -> what to do then */
    TABLE_COMPENSATION = 10, /* run, sequence -> call and arguments to undo a step */
    TABLE_REQUEST = 11,      /* request id -> what answers it again */
    TABLE_JOURNAL = 12,      /* log index, ordinal -> events of a run: history and audit */
    TABLE_INCIDENT = 13,     /* run, number -> what a person must resolve */
    TABLE_ATTEMPT = 14,    /* run, step number, fence -> nothing: its failure was accepted, and the
                              step was tried anew */
    TABLE_READY = 15,      /* namespace NUL type NUL limit key NUL priority due run step -> nothing:
                              waits for a worker */
    TABLE_EXPIRY = 16,     /* due, run -> nothing: it has ended, and is forgotten then */
    TABLE_RETENTION = 17,  /* namespace -> how long runs are kept that have ended */
    TABLE_CREDENTIAL = 18, /* open key -> whose it is, and what it may do */
    TABLE_AUDIT = 19,      /* number -> an administrative act; 0 -> the highest number */
    TABLE_STOPPED = 20, /* namespace NUL cause run number -> nothing: an incident that waits for a
                              person */
    TABLE_ATTRIBUTES = 21, /* run -> what it is found by */
    TABLE_SEARCH = 22,     /* namespace NUL name NUL value run -> nothing: the run is found by it */
    TABLE_EVENT = 23,      /* namespace NUL number -> an event that is kept; 0 -> how many are */
    TABLE_EVENT_ID = 24,   /* namespace NUL id, sum of source and id -> that the event has come */
    TABLE_QUESTION = 25,   /* namespace NUL type NUL sum -> what listeners ask of events */
    TABLE_TOPIC = 26,      /* namespace NUL question kind answer, event or listener */
    TABLE_TAKEN = 27,    /* run, sum of source and id -> it has had that event; enum reply_state */
    TABLE_SCHEDULE = 28, /* namespace NUL name -> when runs of that definition begin */
    TABLE_LIMIT = 29,    /* namespace NUL type -> what limits its steps */
    TABLE_LANE = 30,  /* namespace NUL type -> what is out of it; the same NUL key: of that key */
    TABLE_TURN = 31,  /* namespace NUL type NUL place, turn or time, key -> nothing: a queue that is
                        looked at there */
    TABLE_BATCH = 32, /* namespace NUL batch -> what is asked of which runs; and what came of it,
                         once it has ended */
    TABLE_BATCH_OPEN = 33, /* the same key -> how far it has come, until then */
    TABLE_FAIL_FAST = 34,  /* a key of TABLE_READY -> nothing: that step waits for no breaker */
    TABLE_QUOTA = 35,      /* namespace -> what it may use, and what it does */
    TABLE_MEMBER = 36,     /* member ID -> a large member: its upload, and who keeps it */
    TABLE_CHUNK = 37,      /* member ID, index -> one chunk */
    TABLE_HOLDER = 38,     /* run, member ID -> nothing: the run keeps that member */
    TABLE_SET_ASIDE = 39,  /* a key like those of TABLE_READY -> nothing: that step waits for a
                              worker that takes large values */
};
enum { TABLE_COUNT = 40 };
enum { TOPIC_GROUP_BYTES = 8 + 1 + 8 }; /* question, kind and answer in a key of TABLE_TOPIC */

/* In TABLE_META: ids of the clusters whose backup this one was made of, 16 bytes each, the newest
 * first. Their clients are welcome. */
#define META_FORMER_CLUSTERS BYTES_LITERAL("former-clusters")
/* Beside it: how it was made of them, a line each, the newest first; for people. */
#define META_ORIGIN BYTES_LITERAL("origin")
/* Beside them: of each the last entry that is in this log too, 8 bytes. */
#define META_FORMER_ENDS BYTES_LITERAL("former-ends")
/* The Unix time of the last restore in microseconds, 8 bytes. The former cluster may have started
 * the run of any scheduled time before it. */
#define META_RESTORED_AT BYTES_LITERAL("restored-at")
enum { FORMER_CLUSTERS_MAX = 16 };

#define ROW_KEY_BYTES_MAX 480 /* LMDB takes 511 with the table's byte */

/* One change of one row. An absent value (is_deleted) removes it. */
struct row_write {
    uint8_t table; /* enum row_table */
    bool is_deleted;
    bool is_new; /* it is known that there was no such row before */
    struct bytes key;
    struct bytes value;
};

/* One row as read. */
struct row {
    struct bytes key;
    struct bytes value;
};

/* How decisions and queries see rows; they see nothing else. */
struct view {
    void *self;
    /* The row's value, alive while the command lives. PAWL_E_NOT_FOUND: there is no such row.
     * PAWL_E_NOT_LOADED: memory does not hold it; the view has noted what is missing. */
    enum pawl_error (*get)(void *self, enum row_table table, struct bytes key,
                           struct bytes *value_out);
    /* Rows with begin <= key < end (end.size 0: the table's end), ascending, at most row_max into
     * rows_out (row_max slots). Fewer than row_max: there are no more. PAWL_E_NOT_LOADED as above.
     */
    enum pawl_error (*scan)(void *self, enum row_table table, struct bytes begin, struct bytes end,
                            size_t row_max, struct row *rows_out, size_t *count_out);
    /* As scan, with the largest keys first; only for queries over a snapshot (may be NULL
     * elsewhere). */
    enum pawl_error (*scan_back)(void *self, enum row_table table, struct bytes begin,
                                 struct bytes end, size_t row_max, struct row *rows_out,
                                 size_t *count_out);
};

#endif
