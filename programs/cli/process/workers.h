/* The user's workers that `pawl dev` runs: shell commands that are restarted when they exit.
 *
 * The process that serves steps is often a grandchild, as under `go run` or `npm start`. So each
 * command runs under a warden (warden.h), and a worker is everything below that warden. No other
 * process ever gets a signal, whatever process ID a session of the cluster claims to have.
 *
 * Any thread can strike or stop workers. Only the main thread adds them and calls workers_tick. */
#ifndef PAWL_CLI_PROCESS_WORKERS_H
#define PAWL_CLI_PROCESS_WORKERS_H

#include <pthread.h>
#include <sys/types.h>

#include "programs/cli/process/texts.h"

enum { DEV_WORKERS_MAX = 64 };

struct dev_worker {
    char *name, *command;
    enum { WORKER_DOWN, WORKER_RUNNING, WORKER_FROZEN, WORKER_KILLED } state;
    pid_t warden;    /* 0 exactly if it is down */
    uint64_t due_ms; /* of its start if it is down, and of its thaw if it is frozen */
    uint64_t started_ms, delay_ms;
    uint32_t start_count, fault_count;
    bool has_exited; /* by itself, at any time */
};

/* Lasts until the process exits. */
struct dev_workers {
    pthread_mutex_t mutex; /* over `at` and `count` */
    struct dev_worker at[DEV_WORKERS_MAX];
    uint32_t count;

    const char *directory; /* NULL: that of this process */
    struct texts environment;
    struct arena arena;
};

/* One start of one worker. */
struct worker_life {
    uint32_t index;
    uint32_t start; /* from 1; 0: there is no such worker */
};

void workers_init(struct dev_workers *workers);
/* Copies the strings. The worker starts at the next tick. */
void workers_add(struct dev_workers *workers, const char *name, const char *command);
/* Starts, thaws and restarts workers, and reports those that exit by themselves. */
void workers_tick(struct dev_workers *workers);
/* Sends SIGTERM, and SIGKILL after a few seconds. Returns when all have gone, and removes them. */
void workers_stop(struct dev_workers *workers);

/* Returns the worker to which the process belongs. */
struct worker_life workers_find(struct dev_workers *workers, pid_t pid);
/* These strike `pid` first, and then the worker's other processes. They return false unless that
 * life is still running. */
bool workers_freeze(struct dev_workers *workers, struct worker_life life, pid_t pid,
                    uint32_t duration_ms);
bool workers_kill(struct dev_workers *workers, struct worker_life life, pid_t pid);

#endif
