#include "programs/cli/process/workers.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "programs/cli/process/descendants.h"
#include "programs/cli/process/thread.h"
#include "programs/cli/process/warden.h"
#include "programs/common/shell/session.h"
#include "runtime/clock.h"

enum { DELAY_MS_MIN = 1000, DELAY_MS_MAX = 16000, FLUSH_MS = 1000, LOOK_MS = 10 };
enum { LINE_BYTES = 16 << 10 };

/* ---- output ---- */

struct output {
    FILE *pipe;
    const char *name;
};

static atomic_uint output_count;

static void *output_copy(void *self)
{
    struct output *output = self;
    char line[LINE_BYTES];
    while (fgets(line, sizeof line, output->pipe) != NULL)
        fprintf(stderr, "%s | %.*s\n", output->name, (int)strcspn(line, "\n"), line);

    fclose(output->pipe);
    free(output);
    output_count--;
    return NULL;
}

/* Returns the descriptor to write to, or -1 with errno. */
static int output_open(const char *name)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0)
        return -1;

    struct output *output = malloc(sizeof *output);
    memory_require(output != NULL);
    *output = (struct output){.pipe = fdopen(ends[0], "r"), .name = name};
    output_count++;
    memory_require(output->pipe != NULL && thread_start_detached(output_copy, output) == 0);
    return ends[1];
}

/* ---- starts and exits ---- */

void workers_init(struct dev_workers *workers)
{
    *workers =
        (struct dev_workers){.mutex = PTHREAD_MUTEX_INITIALIZER, .arena.limit = SIZE_MAX / 2};
}

void workers_add(struct dev_workers *workers, const char *name, const char *command)
{
    pthread_mutex_lock(&workers->mutex);
    assert(workers->count < DEV_WORKERS_MAX);
    workers->at[workers->count++] =
        (struct dev_worker){.name = texts_format(&workers->arena, "%s", name),
                            .command = texts_format(&workers->arena, "%s", command)};
    pthread_mutex_unlock(&workers->mutex);
}

static void restart_delay(struct dev_worker *worker, uint64_t now_ms)
{
    if (worker->delay_ms == 0 || now_ms - worker->started_ms > DELAY_MS_MAX)
        worker->delay_ms = DELAY_MS_MIN;
    else if (worker->delay_ms < DELAY_MS_MAX)
        worker->delay_ms *= 2;

    worker->due_ms = now_ms + worker->delay_ms;
    worker->has_exited = true;
}

static void worker_start(const struct dev_workers *workers, struct dev_worker *worker,
                         uint64_t now_ms)
{
    static char shell[] = "/bin/sh", option[] = "-c";
    assert(worker->state == WORKER_DOWN && worker->warden == 0);

    const struct warden_launch launch = {.words = (char *[]){shell, option, worker->command, NULL},
                                         .environment = workers->environment.at,
                                         .output_fd = output_open(worker->name),
                                         .directory = workers->directory,
                                         .is_background = true};
    const pid_t warden = launch.output_fd >= 0 ? warden_start(&launch) : -1;
    worker->started_ms = now_ms;
    if (warden > 0) {
        worker->state = WORKER_RUNNING;
        worker->warden = warden;
        worker->start_count++;
    } else {
        fprintf(stderr, "warning: cannot start the worker %s: %s\n", worker->name, strerror(errno));
        restart_delay(worker, now_ms);
    }

    if (launch.output_fd >= 0)
        close(launch.output_fd);
}

static void worker_tick(const struct dev_workers *workers, struct dev_worker *worker)
{
    const uint64_t now_ms = clock_monotonic_ms();
    int code;
    if (worker->state != WORKER_DOWN && warden_has_exited(worker->warden, &code)) {
        worker->due_ms = now_ms;
        if (worker->state != WORKER_KILLED) {
            fprintf(stderr, "warning: the worker %s has exited with code %d; its command is: %s\n",
                    worker->name, code, worker->command);
            restart_delay(worker, now_ms);
        }
        worker->state = WORKER_DOWN;
        worker->warden = 0;
    }

    if (worker->state == WORKER_DOWN && now_ms >= worker->due_ms)
        worker_start(workers, worker, now_ms);
    if (worker->state == WORKER_FROZEN && now_ms >= worker->due_ms) {
        descendants_signal(worker->warden, SIGCONT);
        worker->state = WORKER_RUNNING;
    }
}

void workers_tick(struct dev_workers *workers)
{
    pthread_mutex_lock(&workers->mutex);
    for (uint32_t i = 0; i < workers->count; i++)
        worker_tick(workers, &workers->at[i]);
    pthread_mutex_unlock(&workers->mutex);
}

/* The mutex is free during the wait: a worker that drains needs the leader, which may be waiting
 * for a chaos test to call workers_find. */
void workers_stop(struct dev_workers *workers)
{
    pthread_mutex_lock(&workers->mutex);
    const uint32_t count = workers->count;
    workers->count = 0;
    pthread_mutex_unlock(&workers->mutex);

    for (uint32_t i = 0; i < count; i++)
        if (workers->at[i].state != WORKER_DOWN)
            warden_stop(workers->at[i].warden);
    for (uint32_t i = 0; i < count; i++)
        if (workers->at[i].state != WORKER_DOWN)
            warden_wait(workers->at[i].warden);

    for (uint32_t waited_ms = 0; output_count > 0 && waited_ms < FLUSH_MS; waited_ms += LOOK_MS)
        pause_ms(LOOK_MS);
}

/* ---- faults ---- */

struct worker_life workers_find(struct dev_workers *workers, pid_t pid)
{
    struct worker_life life = {0};
    pthread_mutex_lock(&workers->mutex);
    for (uint32_t i = 0; i < workers->count && life.start == 0; i++)
        if (workers->at[i].state != WORKER_DOWN && descendants_contain(workers->at[i].warden, pid))
            life = (struct worker_life){i, workers->at[i].start_count};
    pthread_mutex_unlock(&workers->mutex);
    return life;
}

/* Returns the worker if it has stopped its processes, and otherwise NULL. */
static struct dev_worker *life_suspend(struct dev_workers *workers, struct worker_life life,
                                       pid_t pid)
{
    struct dev_worker *worker = &workers->at[life.index];
    if (life.index >= workers->count || worker->start_count != life.start ||
        worker->state != WORKER_RUNNING || !descendant_signal(worker->warden, pid, SIGSTOP))
        return NULL;

    descendants_signal(worker->warden, SIGSTOP);
    worker->fault_count++;
    return worker;
}

bool workers_freeze(struct dev_workers *workers, struct worker_life life, pid_t pid,
                    uint32_t duration_ms)
{
    pthread_mutex_lock(&workers->mutex);
    struct dev_worker *worker = life_suspend(workers, life, pid);
    if (worker != NULL) {
        worker->state = WORKER_FROZEN;
        worker->due_ms = clock_monotonic_ms() + duration_ms;
    }
    pthread_mutex_unlock(&workers->mutex);
    return worker != NULL;
}

/* All processes stop first, so that none reports the death of another as the failure of a step. */
bool workers_kill(struct dev_workers *workers, struct worker_life life, pid_t pid)
{
    pthread_mutex_lock(&workers->mutex);
    struct dev_worker *worker = life_suspend(workers, life, pid);
    if (worker != NULL) {
        (void)descendant_signal(worker->warden, pid, SIGKILL);
        warden_abort(worker->warden);
        worker->state = WORKER_KILLED;
    }
    pthread_mutex_unlock(&workers->mutex);
    return worker != NULL;
}
