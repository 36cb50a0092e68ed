/* What the parts of a replica share: each part's own state, defined in its folder's types.h and
 * assigned by its file alone, and what is made once. Reading another part's state is free, changing
 * it is that part's: call it.
 */
#ifndef PAWL_NODE_REPLICA_PARTITION_H
#define PAWL_NODE_REPLICA_PARTITION_H

#include "node/replica/admin/types.h"
#include "node/replica/base/types.h"
#include "node/replica/consensus/types.h"
#include "node/replica/follow/types.h"
#include "node/replica/io/types.h"
#include "node/replica/maintenance/types.h"
#include "node/replica/membership/types.h"
#include "node/replica/remote/types.h"
#include "node/replica/replica.h"
#include "node/replica/requests/types.h"
#include "node/replica/sessions/types.h"

struct partition {
    struct replica *replica;
    uint32_t number;

    /* Made once, and changed by who is called for it */
    struct raft *raft;
    struct engine *engine;
    struct memory *memory; /* the leader's; empty without the role */
    struct dispatch *dispatch;
    struct dispatch *nobody_free; /* no sessions: what is asked while nothing is handed out */
    struct entry_cache cache;

    /* Raft and what it tells */
    struct role role;
    struct rounds rounds;
    struct consensus consensus;
    struct bounds bounds;
    struct catch_up catch_up;
    struct flows flows;
    struct members members;
    struct outdated outdated;
    struct changes changes;
    struct fitness fitness;
    uint64_t jobs_submitted[JOB_KIND_COUNT], jobs_finished[JOB_KIND_COUNT];
    struct transfer transfer;
    struct stopped stopped;
    struct surveys surveys;
    struct timekeeper timekeeper;

    /* What is committed */
    struct window window;
    struct flush flush;
    struct held_log held_log;
    struct backups backups;
    struct scrubbing scrubbing;
    struct compacting compacting;
    struct comparing comparing;
    struct quarantine quarantine;
    struct filling filling;

    /* Sessions of clients */
    struct credentials credentials;
    struct sessions sessions;
    struct registry registry;
    struct heartbeats heartbeats;
    struct attaching attaching;
    struct handouts handouts;
    struct withdrawn withdrawn;
    struct progress progress;
    struct streams streams;
    struct leases leases;
    struct remote remote;

    /* What is asked and decided */
    struct loads loads;
    struct filter_scans filter_scans;
    struct timers timers;
    struct commands commands;
    struct computing computing;
    struct defects defects;
    struct undeploys undeploys;
    struct forgetting forgetting;
    struct new_rules new_rules;
    struct backlog backlog;
    struct batches batches;
    struct outcomes outcomes;
    struct result_waits result_waits;
    struct reads reads;
    struct feeds feeds;
    struct wakes wakes;
    struct polls polls;
    struct reports reports;
    struct leaves leaves;

    struct tally tally;
};

struct replica {
    struct replica_options options;
    struct id128 former_clusters[FORMER_CLUSTERS_MAX]; /* whose clients are taken for its own */
    uint64_t former_ends[FORMER_CLUSTERS_MAX];         /* the last entry that it has of each */
    struct partition partition;
    struct connections connections;
    struct shares shares;        /* by enum pool */
    struct arena turn_arena;     /* reset at the end of each turn */
    struct arena decision_arena; /* reset before each decision */
    struct arena scratch;        /* reset by whoever uses it */
    struct buffer frame;         /* the frame being encoded */
    uint64_t now_us;             /* monotonic, of this turn */
    uint64_t wall_us;            /* this node's wall clock, of this turn */
    uint64_t begun_us, last_turn_us;
    uint64_t seed[2];
    size_t jobs_out;
};

static inline uint64_t replica_now_ms(const struct replica *replica)
{
    return replica->now_us / 1000;
}

/* It comes back as an input of a later turn. */
static inline void partition_submit(struct partition *partition, struct job *job_take)
{
    const struct jobs_port *jobs = &partition->replica->options.jobs;
    partition->replica->jobs_out++;
    partition->jobs_submitted[job_take->kind]++;
    job_take->submitted_us = partition->replica->now_us;
    jobs->submit(jobs->self, job_take);
}

static inline void partition_count_finished(struct partition *partition, const struct job *job)
{
    partition->jobs_finished[job->kind]++;
}

#endif
