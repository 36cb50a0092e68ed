/* What one seed makes of a run: the size of the cluster, who lives around it, tiny or usual limits,
 * and which kinds of faults are let loose (a random subset: faults that are always there hide
 * behind each other). */
#ifndef PAWL_SIM_PLAN_H
#define PAWL_SIM_PLAN_H

#include "tests/sim/mix.h"

enum {
    SIM_NODES_MAX = 9, /* that there ever are; */
    SIM_VOTERS_MAX = 5,
    SIM_PROGRAMS_MAX = 17, /* hosts before the gateways */
    SIM_GATEWAYS = 3,
    SIM_ERASER_HOST = SIM_PROGRAMS_MAX + SIM_GATEWAYS,
    SIM_CLERK_HOST,
    SIM_SETTLER_HOST,
    SIM_WITHDRAWER_HOST,
    SIM_REQUESTER_HOST,
    SIM_UPLOADER_HOST,
    SIM_SENDER_HOST,
    SIM_HOSTS_MAX,
    BALLAST_BYTES_MAX = 60 << 10
};

#define FAULT_KINDS(X)                                                                             \
    X(NODE_KILL, "node killed")                                                                    \
    X(POWER_CUT, "power cut")                                                                      \
    X(POWER_CUT_ALL, "power cut everywhere")                                                       \
    X(CUT_IN_APPEND, "power cut in a log write")                                                   \
    X(CUT_IN_FLUSH, "power cut in a flush")                                                        \
    X(LEADER_KILL, "leader killed")                                                                \
    X(PAUSE, "node paused")                                                                        \
    X(LEADER_PAUSE, "leader paused")                                                               \
    X(SLOW_NODE, "slow node")                                                                      \
    X(ROTATION, "majorities in turn")                                                              \
    X(ISOLATE, "node isolated")                                                                    \
    X(ISOLATE_LEADER, "leader isolated from nodes")                                                \
    X(SPLIT, "partition")                                                                          \
    X(ONE_WAY, "one-way cut")                                                                      \
    X(PEER_LOST, "node held for gone")                                                             \
    X(LOSS, "frames lost")                                                                         \
    X(DUPLICATION, "frames doubled")                                                               \
    X(REORDERING, "frames reordered")                                                              \
    X(SLOW_LINK, "slow link")                                                                      \
    X(THIN_LINKS, "thin links")                                                                    \
    X(SLOW_DISK, "slow disk")                                                                      \
    X(DISK_FULL, "disk full")                                                                      \
    X(DISK_ERROR, "disk error")                                                                    \
    X(LOG_DAMAGE, "log damaged or lost")                                                           \
    X(WALL_STEP, "wall clock stepped")                                                             \
    X(WALLS_BACK, "all wall clocks set back")                                                      \
    X(CLOCK_DRIFT, "clock drifts")                                                                 \
    X(CONNECTION_BREAK, "client connections broken")                                               \
    X(CONNECTION_SILENCE, "client connections silent")                                             \
    X(CLIENT_CUT, "client cut from nodes")                                                         \
    X(STARTER_CRASH, "starter crashed")                                                            \
    X(WORKER_CRASH, "worker crashed")                                                              \
    X(WORKER_GOODBYE, "worker left")                                                               \
    X(WORKER_STOP, "worker stood still")                                                           \
    X(WORKER_HANG, "handler hung")                                                                 \
    X(HANDOUT_DROP, "hand-out dropped")                                                            \
    X(WORKER_DOUBLE, "report sent twice")                                                          \
    X(STEP_FAULT, "step failed, to be retried")                                                    \
    X(STEP_FAULT_FINAL, "step failed for good")                                                    \
    X(START_TWICE, "start sent by two clients")                                                    \
    X(START_CONFLICT, "workflow id started twice")                                                 \
    X(CONTROL, "workflow paused, cancelled or terminated")

enum fault_kind {
#define FAULT_KIND(name, text) FAULT_##name,
    FAULT_KINDS(FAULT_KIND)
#undef FAULT_KIND
        FAULT_KIND_COUNT
};

const char *fault_kind_text(enum fault_kind kind);
/* Whether the schedule brings it about; else an actor does, by chance. */
bool fault_kind_is_scheduled(enum fault_kind kind);

/* What becomes of the members while the cluster runs (operator.c). */
enum membership_change {
    CHANGE_NONE,
    CHANGE_GROW,
    CHANGE_REMOVE,
    CHANGE_REPLACE,
    CHANGE_BEGIN,   /* with one node; five; and three */
    CHANGE_WIPE,    /* as soon as a loss is survivable there is one */
    CHANGE_MOVE,    /* nodes come back at other addresses, one or all at once */
    CHANGE_RESTORE, /* all are lost, and a new cluster is made of a backup */
    CHANGE_STANDBY, /* voters come and go beside a standby, which is then lost and replaced */
};

struct plan {
    uint32_t founder_count;  /* nodes with which the cluster begins */
    uint32_t voter_count;    /* with which it ends */
    uint32_t restored_count; /* ... once it was restored */
    bool restores_paused;
    uint32_t node_count; /* that there have been so far */
    enum membership_change change;
    bool are_newcomers_ahead; /* their wall clocks, by a year: a minority's, and first learners' */
    uint32_t starter_count, reader_count, worker_count;
    bool has_keeper;
    uint32_t workloads; /* the set; each also has a member */
#define WORKLOAD_MEMBER(member, name, needs) bool member;
    WORKLOADS(WORKLOAD_MEMBER)
#undef WORKLOAD_MEMBER
    bool has_mover;  /* leadership moves on purpose */
    bool has_guest;  /* somebody has few rights, and asks for more */
    bool has_mender; /* workflows wait for a person, and there is one */
    bool has_walls;  /* between some clients and some nodes, for ever */
    uint32_t instance_count;
    uint64_t start_from_us, start_until_us; /* new instances are started between them */
    uint64_t fault_until_us;
    uint64_t heal_until_us; /* everything must have ended by then */
    uint32_t fault_count;   /* scheduled ones, spread over the fault phase */
    uint32_t storm_count;   /* more of them, short, close together, while instances are started */
    uint64_t storm_from_us, storm_until_us;
    uint32_t read_pause_us_max; /* of a reader between two reads */
    bool is_enabled[FAULT_KIND_COUNT];
    bool is_calm; /* nothing befalls nodes, disks and links, which are thin throughout: the first
                     leader stays */
    uint32_t ballast_bytes_max; /* in the input of a workflow */
    uint64_t segment_bytes;     /* of the log */
    uint64_t clean_bytes_max, cache_bytes_max, window_bytes_busy;
    uint64_t cut_step, cut_keep, cut_bytes, lag_bytes_max;
    size_t query_window_bytes, backup_bytes, light_bytes_max, timers_aside_max;
    size_t filter_loads_min, filter_chunk_rows;
    uint32_t append_bytes_max, direct_bytes_max;
    size_t remember_bytes; /* 0: as shipped; 1: an entry each turn */
    uint32_t flush_interval_ms;
    uint32_t read_delay_us_max; /* of loads and queries */
};

struct plan plan_draw(const struct random *root, const struct mix *mix);
/* How far the cluster's clock may be from the true time, or a wait be too short by it, where no
 * wall clock is set forward and none runs fast: they are heard of with the delay of the links. 0:
 * there are such clocks. */
uint64_t plan_clock_us_max(const struct plan *plan);

#endif
