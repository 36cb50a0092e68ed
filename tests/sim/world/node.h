/* A simulated node: one machine with its clocks, disk and store, and on it, while it is up, the
 * real log and the real replica. The log thread, the store thread and the readers are lanes: jobs
 * wait in them for as long as a disk would take, then run with the real functions.
 *
 * 1. A kill keeps what was written, synced or not; a power cut keeps of that only what luck will
 * have.
 * 2. A paused node takes no turn and finishes no job; the world goes on, and its frames wait.
 * 3. An input/output error ends the node's process; it is started again a little later.
 */
#ifndef PAWL_SIM_NODE_H
#define PAWL_SIM_NODE_H

#include "node/replica/io/log_queue.h"
#include "node/replica/replica.h"
#include "node/store/rows_map.h"
#include "tests/sim/plan.h"
#include "tests/sim/world/disk.h"
#include "tests/sim/world/events.h"
#include "tests/sim/world/host_clock.h"
#include "tests/sim/world/random.h"

struct sim;

enum sim_lane { LANE_LOG, LANE_FLUSH, LANE_COUNT };

struct lane {
    struct job_list waiting;
    struct job_list running; /* what the present event finishes; of the log, what it has finished */
    bool is_running;
    uint64_t back_us; /* when the last of its jobs comes back */
};

struct trip { /* a load or query under way, or any job that is through and on its way back to the
                   loop */
    struct job *job;
    uint64_t ticket;
    bool is_through;
};

/* Where the power goes while a page is staged. */
enum staging_cut {
    STAGING_SOUND,
    STAGING_PAGE_LOST,
    STAGING_PAGE_UNHEARD,
    STAGING_NOT_RENAMED,
    STAGING_RENAMED,
};

struct sim_staging {        /* what it is filled into; durable */
    struct rows_map *rows;  /* NULL: there is none */
    struct rows_map *whole; /* has everything, and is the store from the next start on */
    enum staging_cut cut;
};

struct sim_node {
    struct sim *sim;
    uint32_t index; /* node id minus 1 */
    uint32_t life;
    uint32_t level; /* that its release understands */
    uint64_t outdated_heard_us; /* when this process last read a message of an outdated node */
    bool is_up, is_paused;
    bool is_leaving;                 /* its removal was asked for */
    bool is_lost;                    /* for ever */
    uint32_t move_count;             /* how often it came back at another address */
    char address[16];                /* there; empty: it never did */
    uint64_t alone_us;               /* when some voter was not connected to it last */
    uint64_t vouched_index;          /* the longest log when it was last vouched for */
    uint64_t awake_us;               /* since when it could hear others */
    uint64_t told_us[SIM_NODES_MAX]; /* when it heard a node that it knows last */
    bool is_damaged;  /* bits of its log have rotted, and it does not take part fully again yet */
    bool was_damaged; /* ever */
    char rotten_file[64]; /* of its log: a bit has changed, and no start has met it; or empty */
    enum rot {
        ROT_NONE,
        ROT_DAMAGE,     /* rows of its store have changed or are gone */
        ROT_UNREADABLE, /* it cannot be opened any more */
        ROT_ASTRAY,     /* a flush has written a row that it should not have */
    } rot;
    char quarantined[320];    /* as its data directory remembers; not empty: it is */
    bool has_lost_store;      /* since it was up last */
    bool is_without_store;    /* it runs with its log alone, until it is filled */
    bool has_begun;           /* ever; as its identity remembers */
    bool wants_cuts_in_start; /* until a start without what was lost gets through */
    bool was_rolled_back;     /* ever */
    uint64_t owed_index;      /* committed and durable here before a rollback; 0: restored */
    uint64_t boot_index; /* the end of its log when it last started */
    uint32_t answered;        /* bit i: node i + 1 has answered a pre-vote of this process */
    enum raft_rollback rollback;      /* after its last turn */
    struct raft_bounds stored_bounds; /* certainly on its disk */
    struct random random;
    struct host_clock clock;
    struct sim_disk *disk;
    struct rows_map *rows;
    struct sim_staging staging;
    struct engine *engine; /* of its readers */
    struct wal *wal;
    struct replica *replica;
    struct arena boot_arena;
    struct lane lanes[LANE_COUNT];
    struct log_queue log_queue; /* what the log's lane has begun with */
    struct trip *trips;
    size_t trip_count, trip_capacity;
    uint64_t next_ticket;
    struct node_input {
        struct replica_input input;
        struct packet *frame;
    } * inbox;
    size_t inbox_count, inbox_capacity;
    uint64_t turn_at_us; /* UINT64_MAX: none put */
    uint64_t busy_until_us;
    struct handover {
        uint64_t to;             /* the node to which it hands over; 0: it does not */
        bool was_handed;         /* the leadership, which it has still */
        uint64_t moved_us;       /* when it began to, or was handed the leadership; 0: never */
        uint64_t unfit_since_us; /* for so long it has said that it had better not lead; 0: no */
    } handover;                  /* of this life; as seen by handover.c */
    uint32_t turn_count;         /* since the whole state was checked last */
    /* What faults ask for */
    uint32_t turn_us; /* what a turn costs */
    uint32_t sync_us_min, sync_us_max;
    bool wants_cut_in_append, wants_cut_in_flush;
    bool is_disk_full;
    uint64_t flushed_index; /* of its store when last looked at */
};

void sim_node_begin(struct sim *sim, uint32_t index);
void sim_node_done(struct sim_node *node);
/* The first one of a new cluster: rows_take are all that it has. */
void sim_node_found(struct sim *sim, struct rows_map *rows_take);

void sim_node_boot(struct sim *sim, const struct event *event);
/* End the process; it boots again after boot_after_us. No effect on a node that is down. */
void sim_node_kill(struct sim_node *node, uint64_t boot_after_us);
/* The same for the whole machine. */
void sim_node_power_cut(struct sim_node *node, uint64_t boot_after_us);
/* The machine is gone, with all that it had. */
void sim_node_lose(struct sim_node *node);
void sim_node_pause(struct sim_node *node);
void sim_node_resume(struct sim_node *node);
/* It goes down, and comes up with a bit of its log changed, or without its log, its store or both;
 * then its starts may end at any write. No effect unless the cluster can bear it: every node is up
 * and whole. */
void sim_node_damage(struct sim_node *node, uint64_t boot_after_us);
/* It is up, has all that it had, its store too, and takes part. */
bool sim_node_is_whole(const struct sim_node *node);
/* They all go back to the first entry, and will: nobody is filled with another one's rows. All
 * members are up. */
bool sim_node_are_logs_kept(const struct sim *sim);
/* Its disk has no space for new segments and new flushes, until sim_node_heal. */
void sim_node_disk_fill(struct sim_node *node);
/* Slow, failing and full no more. */
void sim_node_heal(struct sim_node *node);

/* Nobody else has its vote: it was started elsewhere. */
void sim_node_vouch(struct sim_node *node);
/* From the lanes: the replica hears of it in its next turn. */
void sim_node_job_done(struct sim_node *node, struct job *job_take);
/* From the event loop and the network */
void sim_node_turn(struct sim *sim, const struct event *event);
void sim_node_lane_done(struct sim *sim, const struct event *event);
void sim_node_trip(struct sim *sim, const struct event *event);
void sim_node_peer_frame(struct sim *sim, const struct event *event);
/* A newcomer asks to be let in; the answer is sim.joined_node. */
void sim_node_join_frame(struct sim_node *node, struct packet *frame_take);
void sim_node_peer_lost(struct sim *sim, const struct event *event);
/* Before its first frame. */
void sim_node_client_met(struct sim *sim, uint32_t index, uint64_t connection, const uint8_t *key);
void sim_node_client_frame(struct sim *sim, uint32_t index, uint64_t connection,
                           struct packet *frame_take);
void sim_node_connection_closed(struct sim *sim, uint32_t index, uint64_t connection);

#endif
