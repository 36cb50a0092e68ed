#include "node/daemon/runner.h"

#include <assert.h>
#include <errno.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "node/host/crash.h"
#include "node/host/say.h"
#include "node/replica/io/bounds_file.h"
#include "node/replica/io/guarded_jobs.h"
#include "node/replica/io/log_queue.h"
#include "node/replica/io/page_jobs.h"
#include "node/storage/system.h"
#include "proto/base/failpoint.h"

enum { FULL_WAIT_MS = 200, EXIT_DISK_FAILED = 70 };
/* A load usually takes less time than waking a thread, so loads are passed on in batches. */
enum { LOADS_AT_ONCE = 64, LOAD_RESULTS_US = 500 };

/* A queue of jobs and the thread that empties it. */
struct lane {
    struct runner *runner;
    const char *name;
    void *(*body)(void *);
    pthread_t thread;
    pthread_mutex_t mutex;
    pthread_cond_t has_jobs;
    struct job_list jobs;
    bool is_stopping;
    bool is_started;
};

struct runner {
    struct runner_options options;
    struct engine *engine;               /* of queries */
    struct lane log, store, load, query; /* a decision's load never stands behind a query */
    struct lane compute;
    struct job_list loads; /* submitted, and not yet in their lane */
    size_t load_count;
    pthread_mutex_t done_mutex;
    struct job_list done;
    bool is_store_full; /* it was said */
    int bounds_error;   /* the same, of the last write of the bounds */
    int done_fd; /* a semaphore: written once when done is filled, read once when it is taken */
};

/* ---- lanes ---- */

static void lane_join(struct lane *lane, struct job_list *jobs)
{
    pthread_mutex_lock(&lane->mutex);
    job_list_join(&lane->jobs, jobs);
    pthread_mutex_unlock(&lane->mutex);
    pthread_cond_signal(&lane->has_jobs); /* not before: it would only wait for the mutex */
}

static void lane_put(struct lane *lane, struct job *job)
{
    struct job_list jobs = {0};
    job_list_put(&jobs, job);
    lane_join(lane, &jobs);
}

/* All jobs that wait. None: the lane stops and none is left, or it was not to wait for one. */
static struct job_list lane_take(struct lane *lane, bool must_wait)
{
    struct job_list jobs = {0};
    pthread_mutex_lock(&lane->mutex);
    while (must_wait && lane->jobs.first == NULL && !lane->is_stopping)
        pthread_cond_wait(&lane->has_jobs, &lane->mutex);
    job_list_join(&jobs, &lane->jobs);
    pthread_mutex_unlock(&lane->mutex);
    return jobs;
}

static bool lane_is_stopping(struct lane *lane)
{
    pthread_mutex_lock(&lane->mutex);
    const bool is_stopping = lane->is_stopping;
    pthread_mutex_unlock(&lane->mutex);
    return is_stopping;
}

static void finish(struct runner *runner, struct job_list *done)
{
    if (done->first == NULL) /* nothing to take must not be told: nobody would read it */
        return;
    pthread_mutex_lock(&runner->done_mutex);
    const bool was_empty = runner->done.first == NULL;
    job_list_join(&runner->done, done);
    pthread_mutex_unlock(&runner->done_mutex);
    if (!was_empty)
        return;
    /* Not before: who is woken would only wait for the mutex. */
    const ssize_t written = write(runner->done_fd, &(uint64_t){1}, sizeof(uint64_t));
    assert(written == sizeof(uint64_t)); /* of 1 in a counter of 64 bits, read after each */
    (void)written;
}

static void finish_one(struct runner *runner, struct job *job)
{
    struct job_list done = {0};
    job_list_put(&done, job);
    finish(runner, &done);
}

/* ---- what the lanes do ---- */

static _Noreturn void die(const char *what, const struct job *job)
{
    say(SAY_ERROR, what, "error=%s detail=\"%s\"", pawl_error_name(job->error), job->diag.text);
    say_end();
    _exit(EXIT_DISK_FAILED);
}

/* What the loop needs cannot be read: to ask again would be all that it could do. Damage is told to
 * it. */
static void die_if_failed(const char *what, const struct job *job)
{
    if (job->error == PAWL_E_IO)
        die(what, job);
}

static void say_log_damage(const struct job *job)
{
    if (job->kind == JOB_LOG_READ && job->error == PAWL_E_CORRUPT)
        say(SAY_WARNING,
            "old log entries are corrupt; followers that need them will receive a snapshot",
            "first=%llu last=%llu", (unsigned long long)job->read.first,
            (unsigned long long)job->read.last);
}

/* Said once until there is space again. */
static void wait_for_space(bool *is_full)
{
    if (!*is_full)
        say(SAY_WARNING, "the disk is full; log writes are waiting for space", "retry_ms=%d",
            FULL_WAIT_MS);
    *is_full = true;
    usleep(FULL_WAIT_MS * 1000);
}

static void prepare_log(struct runner *runner)
{
    struct pawl_diag diag = {0};
    if (wal_prepare(runner->options.wal, &diag) != PAWL_E_IO)
        return;
    say(SAY_ERROR, "cannot prepare a log segment; exiting", "detail=\"%s\"", diag.text);
    say_end();
    _exit(EXIT_DISK_FAILED);
}

/* What has come joins the queue; if that is empty, something is waited for. False: the lane stops
 * and nothing is left. */
static bool gather_log_jobs(struct lane *lane, struct log_queue *queue)
{
    struct job_list come = lane_take(lane, log_queue_is_empty(queue));
    for (struct job *job; (job = job_list_take(&come)) != NULL;)
        log_queue_put(queue, job);
    return !log_queue_is_empty(queue);
}

static void *log_main(void *user)
{
    struct lane *lane = user;
    struct runner *runner = lane->runner;
    struct log_queue queue = {0};
    bool is_full = false;
    while (gather_log_jobs(lane, &queue)) {
        struct job_list done = {0};
        FAILPOINT("log-append");
        enum pawl_error error = log_queue_run(&queue, runner->options.wal, &done);
        if (error != PAWL_OK && error != PAWL_E_DISK_FULL)
            die("cannot write the log; exiting", queue.appends.first);
        for (const struct job *job = done.first; job != NULL; job = job->next) {
            die_if_failed("cannot read or compact the log; exiting", job);
            say_log_damage(job);
        }
        finish(runner, &done);
        /* As if the process had been killed. Nothing of the rest was promised; none of it may be
         * written, for the log would have a hole. */
        if (error == PAWL_E_DISK_FULL && lane_is_stopping(lane))
            break;
        if (error == PAWL_E_DISK_FULL) {
            wait_for_space(&is_full);
            continue;
        }
        if (is_full)
            say(SAY_INFO, "the log has space again", "segments=%llu",
                (unsigned long long)wal_figures(runner->options.wal).segment_count);
        is_full = false;
        prepare_log(runner);
    }
    struct job_list left = log_queue_leave(&queue);
    finish(runner, &left);
    return NULL;
}

static void tell_room(struct runner *runner, const struct job *job)
{
    const bool is_full = job->error == PAWL_E_DISK_FULL;
    if (is_full && !runner->is_store_full)
        say(SAY_WARNING,
            "the store is out of space; new workflows are rejected until space is available",
            "detail=\"%s\"", job->diag.text);
    else if (!is_full && runner->is_store_full)
        say(SAY_INFO, "the store has space again", "index=%llu",
            (unsigned long long)job->flush.mark.index);
    runner->is_store_full = is_full;
}

static void run_flush(struct runner *runner, struct job *job)
{
    const struct disk_port *disk = &runner->options.disk;
    enum pawl_error error = job_run_flush(&runner->options.rows, job);
    if (error != PAWL_OK && error != PAWL_E_DISK_FULL && error != PAWL_E_CORRUPT)
        die("cannot write the store; exiting", job);
    tell_room(runner, job);
    if (disk->free_bytes(disk->self, &job->flush.free_bytes) != 0)
        job->flush.free_bytes = UINT64_MAX;
    if (runner->options.compacting.measure != NULL)
        runner->options.compacting.measure(runner->options.compacting.self, &job->flush.size);
}

static void run_compaction(const struct compacting_port *compacting, struct job *job)
{
    struct rows_size size;
    job->error = compacting->go_on(compacting->self, job->scrub.is_first, job->scrub.bytes_max,
                                   &job->scrub.is_over, &job->diag);
    die_if_failed("cannot rewrite the store; exiting", job);
    if (job->error != PAWL_OK && job->error != PAWL_E_CORRUPT)
        say(SAY_WARNING, "cannot defragment the store now; the store is unchanged",
            "error=%s detail=\"%s\"", pawl_error_name(job->error), job->diag.text);
    if (job->error != PAWL_OK || !job->scrub.is_over)
        return;
    compacting->measure(compacting->self, &size);
    say(SAY_INFO, "the store was defragmented", "bytes=%llu", (unsigned long long)size.file_bytes);
}

static void run_scrub(struct runner *runner, struct job *job)
{
    if (job->scrub.is_compacting && runner->options.compacting.go_on != NULL) {
        run_compaction(&runner->options.compacting, job);
        return;
    }
    (void)job_run_scrub(&runner->options.rows, job);
    die_if_failed("cannot read the store; exiting", job);
}

static void run_stage(struct runner *runner, struct job *job)
{
    page_job_stage(&runner->options.staging, job);
    die_if_failed("cannot write the received snapshot; exiting", job);
}

static void run_bounds(struct runner *runner, struct job *job)
{
    const int error =
        bounds_file_write(&runner->options.disk, job->bounds.cluster, job->bounds.all);
    if (error != 0 && error != runner->bounds_error)
        say(SAY_WARNING,
            "cannot write log/bounds; after a restart, this node may miss another node's rollback",
            "error=\"%s\"", strerror(error));
    runner->bounds_error = job->bounds.error = error;
}

static void *store_main(void *user)
{
    struct lane *lane = user;
    crash_blames_store(true);
    for (struct job_list jobs; (jobs = lane_take(lane, true)).first != NULL;)
        for (struct job *job; (job = job_list_take(&jobs)) != NULL;) {
            if (job->kind == JOB_SCRUB)
                run_scrub(lane->runner, job);
            else if (job->kind == JOB_STAGE)
                run_stage(lane->runner, job);
            else if (job->kind == JOB_BOUNDS)
                run_bounds(lane->runner, job);
            else
                run_flush(lane->runner, job);
            finish_one(lane->runner, job);
        }
    return NULL;
}

/* Results wait only briefly for each other: the loop takes silence for a stalled disk. */
static void run_reads(struct lane *lane, struct job_list *jobs)
{
    struct runner *runner = lane->runner;
    const uint64_t until_us = lane == &runner->load ? system_now_us() + LOAD_RESULTS_US : 0;
    struct job_list done = {0};
    do {
        struct job *job = job_list_take(jobs);
        job_run_read(&runner->options.rows, runner->engine, job);
        die_if_failed("cannot read the store; exiting", job);
        job_list_put(&done, job);
    } while (jobs->first != NULL && system_now_us() < until_us);
    finish(runner, &done);
}

static void *reader_main(void *user)
{
    struct lane *lane = user;
    struct crash_stack stack;
    crash_use_stack(&stack);
    crash_blames_store(lane == &lane->runner->load); /* a query has more to do */
    for (struct job_list jobs; (jobs = lane_take(lane, true)).first != NULL;)
        while (jobs.first != NULL)
            run_reads(lane, &jobs);
    return NULL;
}

static void *compute_main(void *user)
{
    struct lane *lane = user;
    struct crash_stack stack;
    crash_use_stack(&stack);
    for (struct job_list jobs; (jobs = lane_take(lane, true)).first != NULL;)
        for (struct job *job; (job = job_list_take(&jobs)) != NULL;) {
            FAILPOINT("computing");
            job_run_compute(job);
            finish_one(lane->runner, job);
        }
    return NULL;
}

/* ---- beginning and end ---- */

/* Each thread names itself. Naming another one writes to /proc, which the sandbox forbids. */
static void *lane_main(void *user)
{
    struct lane *lane = user;
    (void)pthread_setname_np(pthread_self(), lane->name);
    return lane->body(lane);
}

/* The name is what tools show of the thread. */
static bool lane_start(struct runner *runner, struct lane *lane, void *(*body)(void *),
                       const char *name)
{
    lane->runner = runner;
    lane->name = name;
    lane->body = body;
    pthread_mutex_init(&lane->mutex, NULL);
    pthread_cond_init(&lane->has_jobs, NULL);
    lane->is_started = pthread_create(&lane->thread, NULL, lane_main, lane) == 0;
    return lane->is_started;
}

static void lane_stop(struct lane *lane)
{
    if (!lane->is_started)
        return;
    pthread_mutex_lock(&lane->mutex);
    lane->is_stopping = true;
    pthread_cond_signal(&lane->has_jobs);
    pthread_mutex_unlock(&lane->mutex);
    pthread_join(lane->thread, NULL);
    lane->is_started = false;
    finish(lane->runner, &lane->jobs); /* of a log that stopped before it took them */
    pthread_cond_destroy(&lane->has_jobs);
    pthread_mutex_destroy(&lane->mutex);
}

enum pawl_error runner_new(const struct runner_options *options, struct runner **runner_out)
{
    struct runner *runner = calloc(1, sizeof *runner);
    if (runner == NULL)
        return PAWL_E_NO_MEMORY;
    runner->options = *options;
    pthread_mutex_init(&runner->done_mutex, NULL);
    runner->done_fd = eventfd(0, EFD_CLOEXEC | EFD_SEMAPHORE);
    runner->engine = engine_new();
    if (runner->done_fd < 0 || runner->engine == NULL ||
        !lane_start(runner, &runner->log, log_main, "log") ||
        !lane_start(runner, &runner->store, store_main, "store") ||
        !lane_start(runner, &runner->load, reader_main, "load") ||
        !lane_start(runner, &runner->query, reader_main, "query") ||
        !lane_start(runner, &runner->compute, compute_main, "compute")) {
        runner_free(runner);
        return PAWL_E_NO_MEMORY;
    }
    *runner_out = runner;
    return PAWL_OK;
}

void runner_start_loads(struct runner *runner)
{
    if (runner->load_count > 0)
        lane_join(&runner->load, &runner->loads);
    runner->load_count = 0;
}

void runner_stop(struct runner *runner)
{
    runner_start_loads(runner);
    lane_stop(&runner->log);
    lane_stop(&runner->store);
    lane_stop(&runner->load);
    lane_stop(&runner->query);
    lane_stop(&runner->compute);
}

void runner_free(struct runner *runner)
{
    runner_stop(runner);
    job_list_free(&runner->done);
    if (runner->done_fd >= 0)
        close(runner->done_fd);
    engine_free(runner->engine);
    pthread_mutex_destroy(&runner->done_mutex);
    free(runner);
}

static void submit(void *self, struct job *job)
{
    struct runner *runner = self;
    switch (job->kind) {
    case JOB_LOG_APPEND:
    case JOB_LOG_READ:
    case JOB_LOG_CUT:
        lane_put(&runner->log, job);
        return;
    case JOB_FLUSH:
    case JOB_SCRUB:
    case JOB_STAGE:
    case JOB_BOUNDS:
        lane_put(&runner->store, job);
        return;
    case JOB_LOAD:
        job_list_put(&runner->loads, job);
        if (++runner->load_count == LOADS_AT_ONCE)
            runner_start_loads(runner);
        return;
    case JOB_QUERY:
    case JOB_PAGE:
    case JOB_ENDED:
    case JOB_BACKLOG:
    case JOB_KEYS:
    case JOB_BATCHES:
        lane_put(&runner->query, job);
        return;
    case JOB_COMPUTE:
        lane_put(&runner->compute, job);
        return;
    }
}

struct jobs_port runner_port(struct runner *runner)
{
    return (struct jobs_port){.self = runner, .submit = submit};
}

int runner_fd(const struct runner *runner)
{
    return runner->done_fd;
}

struct job *runner_take(struct runner *runner)
{
    uint64_t count;
    pthread_mutex_lock(&runner->done_mutex);
    struct job *done = runner->done.first;
    runner->done.first = NULL;
    pthread_mutex_unlock(&runner->done_mutex);
    while (done != NULL && read(runner->done_fd, &count, sizeof count) < 0 && errno == EINTR)
        continue;
    return done;
}
