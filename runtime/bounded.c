#include "runtime/bounded.h"

#include <assert.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/vfs.h>

#include "runtime/clock.h"

enum { SLICE_MS = 100 };

/* The caller frees a finished job, and the job's thread frees any other. */
struct job {
    struct job *next; /* among the overdue ones */
    struct bounded call;
    enum { JOB_RUNNING, JOB_FINISHED, JOB_OVERDUE, JOB_REJECTED } state;
    pthread_cond_t finished;
    _Atomic uint64_t waited_ms;
    char subject[];
};

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static struct job *overdue_jobs;
static _Thread_local struct job *current_job;

static void job_free(struct job *job)
{
    (void)pthread_cond_destroy(&job->finished);
    free(job);
}

/* ---- on the job's thread ---- */

static void *job_abandon(void *self)
{
    struct job *job = self;
    job->call.abandon(job->call.argument);
    job_free(job);
    return NULL;
}

static void *job_run(void *self)
{
    struct job *job = current_job = self;
    job->call.run(job->call.argument);

    pthread_mutex_lock(&mutex);
    const bool is_awaited = job->state == JOB_RUNNING;
    if (is_awaited) {
        job->state = JOB_FINISHED;
        pthread_cond_signal(&job->finished);
    } else {
        struct job **link = &overdue_jobs;
        while (*link != job)
            link = &(*link)->next;
        *link = job->next;
    }
    pthread_mutex_unlock(&mutex);
    return is_awaited ? NULL : job_abandon(job);
}

void bounded_extend(void)
{
    if (current_job != NULL)
        current_job->waited_ms = 0;
}

/* ---- on the caller's thread ---- */

static bool is_overdue(const char *subject)
{
    pthread_mutex_lock(&mutex);
    const struct job *job = overdue_jobs;
    while (job != NULL && strcmp(job->subject, subject) != 0)
        job = job->next;
    pthread_mutex_unlock(&mutex);
    return job != NULL;
}

/* The thread must not take a signal that the program waits for. */
static bool job_start(struct job *job, pthread_t *thread_out)
{
    sigset_t all, previous;
    sigfillset(&all);
    pthread_sigmask(SIG_BLOCK, &all, &previous);
    const int failure =
        pthread_create(thread_out, NULL, job->state == JOB_RUNNING ? job_run : job_abandon, job);
    pthread_sigmask(SIG_SETMASK, &previous, NULL);
    return failure == 0;
}

/* Counts slices instead of setting one deadline, because the process may have been suspended. */
static bool job_await(struct job *job)
{
    pthread_mutex_lock(&mutex);
    while (job->state == JOB_RUNNING && job->waited_ms < job->call.patience_ms) {
        const struct timespec until = clock_timespec(clock_monotonic_ms() + SLICE_MS);
        if (pthread_cond_timedwait(&job->finished, &mutex, &until) != 0)
            job->waited_ms += SLICE_MS;
    }

    const bool has_finished = job->state == JOB_FINISHED;
    if (!has_finished) {
        job->state = JOB_OVERDUE;
        job->next = overdue_jobs;
        overdue_jobs = job;
    }
    pthread_mutex_unlock(&mutex);
    return has_finished;
}

static struct job *job_new(const struct bounded *call, bool is_rejected)
{
    const size_t subject_bytes = strlen(call->subject) + 1;
    struct job *job = calloc(1, sizeof *job + subject_bytes);
    if (job == NULL)
        return NULL;

    job->call = *call;
    job->state = is_rejected ? JOB_REJECTED : JOB_RUNNING;
    memcpy(job->subject, call->subject, subject_bytes);

    pthread_condattr_t attributes;
    (void)pthread_condattr_init(&attributes);
    (void)pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    (void)pthread_cond_init(&job->finished, &attributes);
    (void)pthread_condattr_destroy(&attributes);
    return job;
}

bool bounded_call(const struct bounded *call)
{
    assert(call->patience_ms > 0);
    const bool is_rejected = is_overdue(call->subject);
    struct job *job = job_new(call, is_rejected);
    pthread_t thread;

    /* A lack of threads says nothing about the subject, so the call then goes without a bound. */
    if (job == NULL || !job_start(job, &thread)) {
        if (job != NULL)
            job_free(job);
        (is_rejected ? call->abandon : call->run)(call->argument);
        return !is_rejected;
    }

    if (is_rejected || !job_await(job)) {
        (void)pthread_detach(thread);
        return false;
    }
    (void)pthread_join(thread, NULL);
    job_free(job);
    return true;
}

/* ---- paths ---- */

/* Unlike stat, statfs is never answered from the cache of a network file system. */
static void path_touch(void *path)
{
    struct statfs ignored;
    (void)statfs(path, &ignored);
}

bool path_responds(const char *path, uint64_t patience_ms)
{
    char *copy = strdup(path);
    if (copy != NULL && !bounded_call(&(struct bounded){path, patience_ms, path_touch, free, copy}))
        return false;

    free(copy);
    return true;
}
