/* The world of the formation seeds: machines that start empty with one formation file.
 *
 * Unlike the other seeds, a run can see several clusters, one after the other. A member without a
 * cluster runs node/cluster/joining.c and node/cluster/founding.c, connected as newcomer.c connects
 * them. A member with one runs the real log and replica. Except in growth.c, no member is ever
 * claimed by the calls of a running cluster, so the confirmations alone must prevent a second one.
 */
#ifndef PAWL_SIM_FORMATION_WORLD_H
#define PAWL_SIM_FORMATION_WORLD_H

#include "node/cluster/founding.h"
#include "node/cluster/joining.h"
#include "node/replica/replica.h"
#include "node/store/rows_map.h"
#include "tests/sim/formation/run.h"
#include "tests/sim/world/disk.h"
#include "tests/sim/world/host_clock.h"
#include "tests/sim/world/random.h"

enum { WORLD_MEMBERS_MAX = 6, WORLD_ENTRIES_MAX = 4096, NOWHERE = WORLD_MEMBERS_MAX };

struct message {
    enum message_kind { MESSAGE_PEER, MESSAGE_JOIN, MESSAGE_JOINED, MESSAGE_CLOSED } kind;
    uint64_t due_us;
    uint64_t source; /* a node ID, or the connection of a join request */
    struct packet *frame;
};

struct formation_file {
    struct formation formation;
    struct list credentials;
};

struct member {
    struct world *world;
    size_t index;
    struct volume {
        struct id128 data, cluster; /* cluster: none before it has founded or joined one */
        uint64_t node;
        bool has_begun, is_claimed;
        struct sim_disk *log;
        struct rows_map *rows;
    } volume;
    uint64_t down_until_us, paused_until_us, isolated_until_us;
    size_t name_leads_to; /* a member, or NOWHERE */
    uint64_t name_wrong_until_us;
    const struct formation_file *file;
    bool has_only_token; /* it joins like a node with that file, but does not have the file */
    /* The process */
    bool is_up;
    uint64_t listen_until_us;
    struct message *inbox;
    size_t inbox_count, inbox_capacity;
    struct joining joining;
    struct founding founding;
    uint64_t connection; /* of its unanswered join request; 0: none */
    struct arena arena;
    struct wal *wal;
    struct replica *replica;
    struct job_list jobs, finished_jobs;
    uint64_t jobs_due_us;
    uint64_t checked_index;
};

struct world {
    struct random random;
    struct events events; /* only its time and its hash */
    struct host_clock clock;
    struct arena arena;
    struct engine *engine;
    struct formation_file initial, changed; /* `changed` lists every machine */
    bool is_growing;
    struct member members[WORLD_MEMBERS_MAX];
    size_t member_count;
    uint64_t connection_count;
    uint64_t faults_until_us, next_fault_us;
    struct cluster_history { /* of the latest cluster */
        struct id128 id;
        uint64_t terms[WORLD_ENTRIES_MAX]; /* of the committed entries, by index */
        uint64_t commit_index;
        uint64_t term, leader; /* the highest term that has had a leader */
        bool was_complete;     /* all members were its voters */
        uint32_t wiped;        /* a bit for each member that lost its disk since that was so */
    } cluster;
    bool is_traced;
    struct formation_result *result;
};

/* member.c */
void member_init(struct world *world, size_t index);
void member_done(struct member *member);
void member_step(struct member *member);
/* Sends an operator's request to a member with a cluster, and ignores the answer. */
void member_request_change(struct member *member, const struct msg_members *change);
/* These end the process, if there is one. It starts again after `down_us`. */
void member_kill(struct member *member, uint64_t down_us);
void member_cut_power(struct member *member, uint64_t down_us);
void member_wipe(struct member *member, uint64_t down_us);

/* run.c */
void world_trace(const struct world *world, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void world_fail(struct world *world, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Moves the next fault into the moments after a member has got its cluster, in some cases. */
void world_hasten_fault(struct world *world);

/* Advances the time by one step. */
void world_step(struct world *world);
/* Strikes with a random fault, if one is due. */
void world_strike(struct world *world, bool may_wipe);

/* growth.c: a cluster grows or moves, and then its initial members lose their disks. */
void growth_run(struct world *world);

/* check.c */
/* Before the founder records the cluster. */
void check_founding(const struct member *founder, struct id128 cluster);
void check_admission(const struct member *member, struct id128 cluster);
/* After each turn of a replica. */
void check_log(struct member *member);
/* Returns true if all members are the voters of one cluster, and have stored its credentials. */
bool check_is_complete(struct world *world);
/* Returns true unless the lost disks justify waiting for an operator. */
bool check_must_complete(const struct world *world);

#endif
