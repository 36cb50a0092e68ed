/* A cluster of one node on sorted maps, for tests of the replica loop: its disk work is done inline
 * or held back, its clients are what the test says. Or the leader of three whose followers have a
 * perfect disk, and answer at once or not at all. */
#ifndef TESTS_NODE_SINGLE_H
#define TESTS_NODE_SINGLE_H

#include "node/replica/replica.h"
#include "node/store/rows_map.h"

enum { SINGLE_ANSWERS_MAX = 64, SINGLE_HANDOUTS_MAX = 64 };

struct single {
    struct replica *replica;
    struct rows_map *rows;
    struct engine *engine;
    uint64_t now_us, wall_us, turn_count;
    uint64_t look_us;                  /* so much passes with each look at the clock */
    uint64_t free_bytes;               /* of its disk, as each flush says */
    bool holds_loads;                  /* loads stay undone */
    bool holds_appends;                /* what the log is to write too */
    bool holds_flushes, holds_queries; /* and these */
    bool holds_computations;
    bool holds_query_thread;  /* queries, and the background scans that share their thread */
    bool workers_confirm;     /* stated in each attach */
    uint32_t wait_ms;         /* sent with each request */
    size_t clean_bytes_max;   /* of its options, from the next restart on; 0: as shipped */
    uint32_t lease_ms;        /* likewise */
    bool keeps_configuration; /* over a restart; otherwise it is the only member */
    uint64_t random;
    struct rows_size store_size; /* as flushes find it */
    uint32_t compaction_count;   /* begun */
    bool are_followers_silent, are_followers_unfit;
    uint32_t followers_level; /* what their release understands */
    uint32_t followers_level_max;
    uint64_t emptied; /* the follower that has lost its log; 0: none */
    uint64_t slow;    /* the follower that responds but acknowledges no entry; 0: none */
    struct buffer answers_of_followers; /* as struct msg_raft, for the next turn */
    struct job *jobs, **jobs_last_next;
    struct single_answer {
        bool is_here;
        enum pawl_error error;
        uint32_t count;
        uint64_t at_us;
    } answers[SINGLE_ANSWERS_MAX]; /* by correlation */
    char detail[256];              /* of the last error */
    uint8_t value[4096];           /* of the last response */
    size_t value_size;             /* 0 if it does not fit */
    struct single_handouts {
        uint64_t connection, attachment; /* of the last */
        struct id128 run;                /* of the last */
        uint32_t count;
        struct msg_fence fences[SINGLE_HANDOUTS_MAX]; /* of the first */
        uint32_t attempt;                             /* of the last */
        uint32_t step, append_count;                  /* of the last: after so many writes */
        uint64_t clock_ms, monotonic_ms;              /* as the last says */
    } handouts;
    uint32_t append_count;    /* writes to the log, each a round of the quorum */
    size_t crash_bytes_sent;  /* in the last FRAME_PEER_CRASHES to a follower */
    uint32_t heartbeat_count; /* answered */
    enum pawl_error attached; /* the last answer to an attach */
    uint64_t closed;          /* the last connection that was closed */
    uint64_t dialled;         /* the last one that was opened for a client; from 1000 on */
    struct {
        uint64_t connection;
        uint8_t type;
        uint8_t body[256];
        size_t size; /* of the body, which may be larger */
    } sent;          /* the last frame to any client */
    struct {
        enum pawl_error error;
        uint64_t node;
    } joined; /* the last answer to a node that joins */
    struct msg_fence
        withdrawn[SINGLE_HANDOUTS_MAX]; /* told by frames of their own, or on attaching */
    uint32_t withdrawn_count;
};

/* With an empty store; leads at once. */
void single_begin(struct single *single);
void single_begin_with_followers(struct single *single);
void single_end(struct single *single);
/* Stop and begin again with what was flushed, nothing of it in memory; leads. */
void single_restart(struct single *single);
/* The same, but the jobs that are held are lost, and none is held afterwards. */
void single_kill(struct single *single);
/* Turns and jobs until nothing is left to do but wait; each takes a millisecond. */
void single_settle(struct single *single);
/* A turn, then jobs while there are any, for a node that may never come to rest. */
void single_run(struct single *single, unsigned turns_max);
/* Time passes, then single_settle. */
void single_sleep(struct single *single, uint64_t us);

/* One frame from a client, and a turn that takes it. */
void single_frame(struct single *single, uint64_t connection, uint8_t type,
                  const struct schema *schema, const void *message);
void single_close(struct single *single, uint64_t connection);
/* Who speaks over a new connection; empty, as whoever attaches without it: somebody on the node. */
void single_meet(struct single *single, uint64_t connection, struct bytes key);
/* Hello and attach; connection 0 is nobody's. */
void single_attach(struct single *single, uint64_t connection, uint8_t session,
                   uint64_t attachment);
/* The same of a worker that takes `credit` steps of a type at once, and holds some already. */
void single_attach_holder(struct single *single, uint64_t connection, uint8_t session,
                          uint64_t attachment, const char *type, uint32_t credit,
                          const struct msg_fence *held, size_t held_count);
/* Of one that takes one step and holds none. */
void single_attach_worker(struct single *single, uint64_t connection, uint8_t session,
                          uint64_t attachment, const char *type);
void single_request(struct single *single, uint64_t connection, uint64_t attachment,
                    uint64_t correlation, uint8_t request, enum request_kind kind,
                    const struct schema *schema, const void *body);
/* Each with a number of its own, the later the larger. */
void single_deploy(struct single *single, uint8_t number, const char *text);
/* How many jobs of a kind are held. */
size_t single_held(const struct single *single, enum job_kind kind);
/* Runs the first held query now, and returns its job. single_deliver passes that to the loop. */
struct job *single_read_held(struct single *single);
void single_deliver(struct single *single, struct job *job_take);

#endif
