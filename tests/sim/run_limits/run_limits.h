/* The workload `run-limits`, and its check by the workers' own books. */
#ifndef PAWL_SIM_RUN_LIMITS_RUN_LIMITS_H
#define PAWL_SIM_RUN_LIMITS_RUN_LIMITS_H

#include "tests/sim/actors/workload.h"

struct sim;

/* Team 0 may have one run of this definition at a time, and teams 1 and 2 may have two each. */
#define SIM_METERED "metered"
/* The type of its second step, which has a limit too. */
#define SIM_METERED_TYPE "m.slow"
/* Each run whose workflow ID starts like this is queued. */
#define SIM_METERED_QUEUE "metered-queue"
enum { METERED_STEPS_RUNNING = 2 };
enum { METERED_TEAMS = 3, METERED_RUNNING = 4, METERED_RECEIPTS_MAX = 4096 };

/* An assignment that a worker has received. */
struct metered_receipt {
    struct id128 run;
    uint32_t team, step, attempt;
    uint64_t index;        /* of its fence */
    uint64_t failed_index; /* of the entry in which its run has failed next; 0: none */
};

/* A handler that a worker has for such an assignment. */
struct metered_handler {
    struct msg_fence fence;
    struct id128 run;
    uint32_t team, host, life;
    bool is_slow, is_queued; /* it has SIM_METERED_TYPE; its run is of SIM_METERED_QUEUE */
    bool is_running;
    bool has_lapsed; /* its worker has been silent for so long that it may have lost its lease */
};

struct metered_books {
    struct metered_handler handlers[METERED_RECEIPTS_MAX];
    size_t handler_count;
    uint64_t heard_us[SIM_HOSTS_MAX]; /* when the host last sent what a leader has answered */
    struct metered_receipt receipts[METERED_RECEIPTS_MAX];
    size_t count;
};

void workload_add_run_limits(struct workload *workload, const struct random *root,
                             const struct plan *plan);

void run_limits_receive(struct sim *sim, const struct msg_handout *handout);
void run_limits_fail(struct sim *sim, struct id128 run, uint64_t index);
void run_limits_check(struct sim *sim);

/* handlers.c */
void metered_receive(struct sim *sim, uint32_t host, const struct msg_handout *handout);
void metered_heard(struct sim *sim, uint32_t host, uint64_t sent_us);
void metered_begin(struct sim *sim, const struct msg_fence *fence);
void metered_end(struct sim *sim, const struct msg_fence *fence);

#endif
