/* A step that waits for a thread begins only while the session has its lease, was not withdrawn,
 * and its time is not up. Otherwise it is given back, which spends no attempt. The same holds for a
 * step that waits for the large members of its input.
 */
#include <errno.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <time.h>

#include "client/large/download.h"
#include "client/threads/signals.h"
#include "client/worker/pool.h"
#include "client/worker/shares.h"
#include "wire/deadline.h"

enum { LAPSED_MS = 100 }; /* until the leader is asked for the lease once more */

/* The queue; the worker's mutex is held. */

static bool fetching_remove(struct pawl_worker *worker, struct pawl_task *task)
{
    if (!task->is_fetching)
        return false;
    LIST_REMOVE(&worker->fetching, task, waiting_link);
    task->is_fetching = false;
    return true;
}

/* False: it is not there, a thread has it. */
static bool queue_remove(struct pawl_worker *worker, struct pawl_task *task)
{
    if (fetching_remove(worker, task))
        return true;

    const struct pawl_task *at = worker->waiting.first;
    while (at != NULL && at != task)
        at = at->waiting_link.next;
    if (at != NULL)
        LIST_REMOVE(&worker->waiting, task, waiting_link);
    return at != NULL;
}

static struct pawl_task *queue_take(struct pawl_worker *worker)
{
    struct pawl_task *task = worker->waiting.first;
    if (task != NULL)
        LIST_REMOVE(&worker->waiting, task, waiting_link);
    return task;
}

/* Hand-outs come */

/* A hand-out that cannot be run is no longer held: it comes again after the next attach. */
struct drop {
    struct submission submission;
    struct msg_fence fence;
};

static void drop_run(struct pawl *pawl, struct submission *submission)
{
    struct drop *drop = (struct drop *)submission;
    (void)handle_step(pawl, (struct client_input){.kind = CLIENT_IN_DROP, .fence = drop->fence});
    free(drop);
}

static void handout_drop(struct pawl *pawl, const struct msg_handout *handout)
{
    struct drop *drop = malloc(sizeof *drop);
    if (drop == NULL)
        return; /* it stays held, and its lease ends with the session */
    *drop = (struct drop){.submission.run = drop_run, .fence = handout->fence};
    if (!handle_submit(pawl, &drop->submission))
        free(drop);
}

/* On the library's thread. */
static bool may_begin_here(const struct pawl *pawl)
{
    return pawl->now_ms < client_lease_until(pawl->core);
}

static void run_here(const struct pawl *pawl, struct pawl_task *task)
{
    if (task->late_at_ms <= pawl->now_ms)
        task_return(task);
    else
        task_handle(task);
}

/* Run it here, or let it wait for a thread or for the lease, or give it back. The caller holds the
 * worker's mutex, which this releases. */
static void task_admit(struct pawl *pawl, struct pawl_worker *worker, struct pawl_task *task)
{
    const bool is_refused = worker->is_stopping;
    const bool is_run_here =
        worker->is_inline && worker->waiting.first == NULL && may_begin_here(pawl);
    if (!is_refused && !is_run_here)
        LIST_APPEND(&worker->waiting, task, waiting_link);
    pthread_mutex_unlock(&worker->mutex);
    if (is_refused)
        task_return(task);
    else if (is_run_here)
        run_here(pawl, task);
    else if (worker->is_inline)
        handle_renew(pawl);
    else
        pthread_cond_signal(&worker->work);
}

static void share_assign(const struct pawl_worker *worker, struct pawl_task *task)
{
    if (worker->shares.share_of != NULL)
        task->share = worker->shares.share_of(task, worker->shares.user);
}

static void task_enter(struct pawl *pawl, struct pawl_worker *worker, struct pawl_task *task)
{
    share_assign(worker, task);
    pthread_mutex_lock(&worker->mutex);
    task_open(task);
    task_admit(pawl, worker, task);
}

/* Inputs with large members */

static bool is_fetching(struct pawl_task *task)
{
    pthread_mutex_lock(&task->worker->mutex);
    const bool is_so = task->is_fetching;
    pthread_mutex_unlock(&task->worker->mutex);
    return is_so;
}

/* The task stays in its list until it is admitted, so that a stop never hands it over. */
static void input_fetched(struct pawl *pawl, void *user, struct pawl_answer *outcome)
{
    struct pawl_task *task = user;
    struct pawl_worker *worker = task->worker;
    if (outcome->error == PAWL_OK && is_fetching(task)) {
        task->restored = outcome->kept;
        outcome->kept = (struct buffer){0};
        task->handout.input = buffer_bytes(&task->restored);
        task->arrived_ms = pawl->now_ms = handle_now_ms();
        share_assign(worker, task);
    }

    pthread_mutex_lock(&worker->mutex);
    const bool is_wanted = fetching_remove(worker, task);
    if (is_wanted && outcome->error == PAWL_OK) {
        task_admit(pawl, worker, task);
        return;
    }
    pthread_mutex_unlock(&worker->mutex);
    if (!is_wanted)
        return;

    if (outcome->error == PAWL_E_STALE || outcome->error == PAWL_E_CANCELLED)
        task_return(task);
    else
        task_fail_unfetched(task, outcome);
}

static bool fetch_may_begin(void *user)
{
    struct pawl_task *task = user;
    return budget_input_may_begin(&task->worker->budget, &task->budget);
}

static void fetch_release(void *task)
{
    task_release(task);
}

static void task_fetch(struct pawl *pawl, struct pawl_worker *worker, struct pawl_task *task)
{
    const struct restoration restoration = {.value = task->handout.input,
                                            .namespace_name = task->handout.namespace_name,
                                            .is_of_step = true,
                                            .fence = task->handout.fence};
    const struct download_order order = {.restoration = &restoration,
                                         .is_unwanted = &task->is_ended,
                                         .may_begin = fetch_may_begin,
                                         .done = input_fetched,
                                         .release = fetch_release,
                                         .user = task};
    if (worker->has_budget)
        budget_input_queue(&worker->budget, &task->budget, value_whole_size(task->handout.input));
    task_hold(task);
    const bool is_started = download_start(pawl, &order) != NULL;
    if (!is_started)
        task_release(task);

    pthread_mutex_lock(&worker->mutex);
    const bool is_wanted = is_started && !worker->is_stopping;
    task_open(task);
    task->is_fetching = is_wanted;
    if (is_wanted)
        LIST_APPEND(&worker->fetching, task, waiting_link);
    pthread_mutex_unlock(&worker->mutex);
    if (!is_wanted)
        task_return(task);
}

void pool_take(struct pawl *pawl, const struct client_output *output)
{
    const struct msg_handout *handout = &output->handout;
    struct pawl_worker *worker = worker_of(pawl);
    const struct handler *handler = worker != NULL ? handler_find(worker, handout->type) : NULL;
    struct pawl_task *task = handler != NULL ? task_new(worker, handler, handout) : NULL;
    if (task != NULL) {
        task->late_at_ms = output->late_at_ms;
        task->arrived_ms = pawl->now_ms;
        worker_hold(worker); /* the task's */
        if (value_has_handle(handout->input))
            task_fetch(pawl, worker, task);
        else
            task_enter(pawl, worker, task);
    } else {
        handout_drop(pawl, handout);
    }
    if (worker != NULL)
        worker_release(worker);
}

/* Hand-outs are withdrawn */

static bool is_fence(const struct pawl_task *task, const struct msg_fence *fence)
{
    const struct msg_fence *own = &task->handout.fence;
    return own->partition == fence->partition && own->term == fence->term &&
           own->index == fence->index && own->ordinal == fence->ordinal;
}

void pool_withdraw(struct pawl *pawl, const struct msg_fence *fence, uint64_t silent_ms)
{
    struct pawl_worker *worker = worker_of(pawl);
    if (worker == NULL)
        return;
    pthread_mutex_lock(&worker->mutex);
    struct pawl_task *task = worker->open.first;
    while (task != NULL && !is_fence(task, fence))
        task = task->open_link.next;
    const bool is_waiting = task != NULL && queue_remove(worker, task);
    if (task != NULL && !is_waiting)
        task_hold(task);
    pthread_mutex_unlock(&worker->mutex);
    if (task != NULL && silent_ms > 0)
        task_lease_lapsed(task, silent_ms);
    if (is_waiting) {
        task_return(task);
    } else if (task != NULL) {
        task_withdraw(task);
        task_release(task);
    }
    worker_release(worker);
}

void pool_forget_returned(struct pawl *pawl, struct pawl_worker *worker)
{
    struct pawl_task *task;
    do {
        struct client_input input = {.kind = CLIENT_IN_DROP};
        pthread_mutex_lock(&worker->mutex);
        task = worker->open.first;
        while (task != NULL && (task->is_forgotten || !atomic_load(&task->is_returned)))
            task = task->open_link.next;
        if (task != NULL) {
            task->is_forgotten = true;
            input.fence = task->handout.fence;
        }
        pthread_mutex_unlock(&worker->mutex);
        if (task != NULL)
            (void)handle_step(pawl, input);
    } while (task != NULL);
}

void pool_stop(struct pawl_worker *worker)
{
    pthread_mutex_lock(&worker->mutex);
    for (struct pawl_task *at;
         (at = worker->fetching.first) != NULL && fetching_remove(worker, at);)
        LIST_APPEND(&worker->waiting, at, waiting_link);
    struct pawl_task *task = worker->waiting.first;
    worker->waiting.first = worker->waiting.last = NULL;
    worker->is_stopping = true;
    pthread_mutex_unlock(&worker->mutex);
    while (task != NULL) {
        struct pawl_task *next = task->waiting_link.next;
        task_return(task);
        task = next;
    }
}

void pool_return_crowded(struct pawl_worker *worker)
{
    for (;;) {
        pthread_mutex_lock(&worker->mutex);
        struct pawl_task *task = shares_surplus(worker);
        if (task != NULL)
            LIST_REMOVE(&worker->waiting, task, waiting_link);
        pthread_mutex_unlock(&worker->mutex);
        if (task == NULL)
            return;
        task_return(task);
    }
}

void pool_resume(struct pawl *pawl)
{
    struct pawl_worker *worker = worker_of(pawl);
    struct pawl_task *task = NULL;
    bool is_waiting;
    if (worker == NULL)
        return;
    do {
        if (task != NULL)
            run_here(pawl, task);
        pawl->now_ms = handle_now_ms(); /* its handler may have outlasted the lease */
        pthread_mutex_lock(&worker->mutex);
        pthread_cond_broadcast(&worker->work);
        is_waiting = worker->is_inline && worker->waiting.first != NULL;
        task = is_waiting && may_begin_here(pawl) ? queue_take(worker) : NULL;
        pthread_mutex_unlock(&worker->mutex);
    } while (task != NULL);
    if (is_waiting)
        handle_renew(pawl);
    worker_release(worker);
}

/* The threads */

/* The worker's mutex is held. */
static bool has_lease(const struct pawl_worker *worker, uint64_t now_ms)
{
    return worker->pawl == NULL || now_ms < atomic_load(&worker->pawl->lease_until_ms);
}

static void wait_for_lease(struct pawl_worker *worker)
{
    const struct timespec deadline = deadline_after(LAPSED_MS);
    handle_renew(worker->pawl);
    (void)pthread_cond_timedwait(&worker->work, &worker->mutex, &deadline);
}

/* What one thread of the pool is doing. */
struct turn {
    bool is_busy;
    struct share_use share;
    bool is_late; /* the time of its task is up */
};

/* The next that may begin. NULL: the threads are ending. */
static struct pawl_task *task_next(struct pawl_worker *worker, struct turn *turn)
{
    struct pawl_task *task = NULL;
    uint64_t now_ms = 0;
    pthread_mutex_lock(&worker->mutex);
    if (turn->is_busy && worker->shares.share_of != NULL) /* other workers save reading the clock */
        shares_leave(worker, turn->share, handle_now_ms());
    while (!worker->is_ending &&
           ((task = shares_next(worker)) == NULL || !has_lease(worker, now_ms = handle_now_ms())))
        if (task == NULL)
            pthread_cond_wait(&worker->work, &worker->mutex);
        else
            wait_for_lease(worker);
    if (worker->is_ending)
        task = worker->waiting.first;

    if (task != NULL) {
        LIST_REMOVE(&worker->waiting, task, waiting_link);
        *turn = (struct turn){.is_busy = true,
                              .share = shares_enter(worker, task),
                              .is_late = worker->is_ending || worker->pawl == NULL ||
                                         task->late_at_ms <= now_ms};
    }
    /* The end of one step can admit steps of several shares. */
    if (worker->shares.share_of != NULL && worker->waiting.first != NULL)
        pthread_cond_signal(&worker->work);
    pthread_mutex_unlock(&worker->mutex);
    return task;
}

static void *thread_run(void *self)
{
    struct pawl_worker *worker = self;
    struct turn turn = {.is_busy = false};
    for (struct pawl_task *task; (task = task_next(worker, &turn)) != NULL;)
        if (turn.is_late || pawl_task_is_withdrawn(task))
            task_return(task);
        else
            task_handle(task);
    return NULL;
}

void pool_end(struct pawl_worker *worker)
{
    pthread_mutex_lock(&worker->mutex);
    worker->is_ending = worker->is_stopping = true;
    pthread_cond_broadcast(&worker->work);
    pthread_mutex_unlock(&worker->mutex);
    for (size_t i = 0; i < worker->started_count; i++)
        pthread_join(worker->threads[i], NULL);
    worker->started_count = 0;
}

/* Signals belong to the program, so the threads of the pool take none. */
bool pool_start(struct pawl_worker *worker)
{
    sigset_t before;
    worker->threads = calloc(worker->thread_count + 1, sizeof *worker->threads);
    if (worker->threads == NULL)
        return false;
    signals_block(&before);
    while (worker->started_count < worker->thread_count &&
           pthread_create(&worker->threads[worker->started_count], NULL, thread_run, worker) == 0)
        worker->started_count++;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    return worker->started_count == worker->thread_count;
}
