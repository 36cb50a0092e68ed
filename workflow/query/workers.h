/* Workers, as whoever leads knows them: what the engine's answers tell of them. */
#ifndef PAWL_WORKFLOW_QUERY_WORKERS_H
#define PAWL_WORKFLOW_QUERY_WORKERS_H

#include "proto/codec/codec.h"
#include "proto/value/value.h"

struct worker_seen {
    struct id128 session;
    struct id128 worker_id;              /* of a remote worker; otherwise none */
    struct bytes program, version, host; /* in its own words, like pid; each may be empty */
    uint32_t pid;
    struct bytes namespace_name;
    struct list types;      /* struct bytes: step types that it serves there */
    uint32_t places, taken; /* how many steps it takes at once, and has */
    uint64_t since_us;      /* by the cluster's clock */
    bool is_away;           /* it is not connected; what it has stays its own for a moment */
    bool is_leaving;        /* it stops, and finishes what it has; so does the next */
    bool is_drained;        /* a person has asked for that */
    bool takes_large_values;
};

/* The last worker of a step type that nobody serves any more. */
struct past_worker {
    struct bytes namespace_name, type;
    struct bytes program, host;
    uint64_t at_us;
};

/* What the handler of a running step has reported. */
struct step_progress {
    struct bytes progress; /* value; empty: none */
    struct bytes log;
};

/* All of them. */
struct workers_seen {
    struct list now;   /* struct worker_seen */
    struct list past;  /* struct past_worker */
    uint64_t since_us; /* nothing is known of before: another node led */
    /* Returns NULL if the assignment has reported nothing. May be NULL itself. */
    const struct step_progress *(*progress_find)(const void *user, uint64_t index,
                                                 uint32_t ordinal);
    const void *user;
    bool is_cluster_paused;
};

bool worker_serves(const struct worker_seen *worker, struct bytes namespace_name,
                   struct bytes type);
struct wait;
/* Appends the pairs `progress` and `log` of a running step, where it has them, and returns their
 * number. The logs of wait_count waits share the space in one answer. */
uint32_t progress_pack(const struct workers_seen *workers, const struct wait *wait,
                       size_t wait_count, struct buffer *out);
/* A worker as a value. */
void worker_pack(const struct worker_seen *worker, struct buffer *out);
/* {workers[]}, as a value in the arena. PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error workers_pack(const struct list *list, struct arena *arena,
                                      struct bytes *answer_out);
/* Answers REQUEST_ORPHANS, in the arena, with those of the `used` versions of functions
 * (code/used_functions.h) that no worker in the list serves. */
MUST_USE enum pawl_error orphans_tell(struct bytes used, const struct list *list,
                                      struct arena *arena, struct bytes *answer_out);
/* As people call it: "program (host:pid)". NULL: no memory. */
const char *worker_name(const struct worker_seen *worker, struct arena *arena);

#endif
