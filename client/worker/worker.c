#include "client/worker/worker.h"

#include <assert.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "client/lib/loop.h"
#include "client/lib/options.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"

enum {
    CONCURRENCY_DEFAULT = 16,
    THREADS_DEFAULT_MAX = 16,
    THREADS_MAX = 1024,
};

/* References */

static void worker_destroy(struct pawl_worker *worker)
{
    for (size_t i = 0; i < worker->handler_count; i++)
        free(worker->handlers[i].type);
    free(worker->handlers);
    free(worker->threads);
    free(worker->shares.busy);
    free(worker->progress.denial);
    pthread_cond_destroy(&worker->work);
    pthread_cond_destroy(&worker->idle);
    pthread_mutex_destroy(&worker->mutex);
    budget_done(&worker->budget);
    free(worker);
}

void worker_hold(struct pawl_worker *worker)
{
    atomic_fetch_add(&worker->reference_count, 1);
}

void worker_release(struct pawl_worker *worker)
{
    uint32_t before = atomic_fetch_sub(&worker->reference_count, 1);
    assert(before > 0);
    if (before == 1)
        worker_destroy(worker);
}

struct pawl_worker *worker_of(struct pawl *pawl)
{
    pthread_mutex_lock(&pawl->mutex);
    struct pawl_worker *worker = pawl->worker;
    if (worker != NULL)
        worker_hold(worker);
    pthread_mutex_unlock(&pawl->mutex);
    return worker;
}

void worker_orphan(struct pawl_worker *worker)
{
    if (worker == NULL)
        return;
    worker_status_change(worker, STATUS_STOPPED, NULL);
    pthread_mutex_lock(&worker->mutex);
    worker->pawl = NULL;
    pthread_cond_broadcast(&worker->idle);
    pthread_mutex_unlock(&worker->mutex);
}

/* Making */

static void worker_init(struct pawl_worker *worker, struct pawl *pawl,
                        const struct pawl_worker_options *options)
{
    pthread_condattr_t monotonic;
    pthread_condattr_init(&monotonic);
    pthread_condattr_setclock(&monotonic, CLOCK_MONOTONIC);
    pthread_mutex_init(&worker->mutex, NULL);
    pthread_cond_init(&worker->work, &monotonic);
    pthread_cond_init(&worker->idle, &monotonic);
    pthread_condattr_destroy(&monotonic);
    budget_init(&worker->budget);
    worker->pawl = pawl;
    atomic_init(&worker->reference_count, 1);
    worker->concurrency = options->concurrency != 0 ? options->concurrency : CONCURRENCY_DEFAULT;
    worker->is_in_loop = pawl->loop != NULL;
    worker->is_inline = options->is_inline || worker->is_in_loop;
    worker->thread_count = options->threads;
    if (options->threads == 0)
        worker->thread_count =
            worker->concurrency < THREADS_DEFAULT_MAX ? worker->concurrency : THREADS_DEFAULT_MAX;
    if (worker->is_inline)
        worker->thread_count = 0;
}

static enum pawl_error worker_options_check(const struct pawl_worker_options *options,
                                            struct pawl_diag *diag)
{
    if (options->concurrency > SESSION_CREDIT_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "the concurrency can be at most %d",
                         SESSION_CREDIT_MAX);
    if (options->threads > THREADS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "the number of threads can be at most %d",
                         THREADS_MAX);
    return PAWL_OK;
}

enum pawl_error pawl_worker_new(struct pawl *pawl, const struct pawl_worker_options *given,
                                struct pawl_worker **worker_out, struct pawl_diag *diag)
{
    struct pawl_worker_options options = {.size = sizeof options};
    TRY(options_take(&options, sizeof options, given, diag));
    TRY(worker_options_check(&options, diag));
    if (handle_enter(pawl) != PAWL_OK)
        return diag_fail(diag, PAWL_E_CLOSED, "the handle belongs to the parent process");
    if (pawl->scope.root != pawl)
        return diag_fail(diag, PAWL_E_INVALID, "a worker needs a handle, not a scope");
    if (pawl->loop != NULL && options.threads != 0)
        return diag_fail(diag, PAWL_E_INVALID,
                         "a worker in a loop has no threads; set `threads` to 0, or open the "
                         "handle without a loop");
    if (pawl->loop != NULL && pawl->is_closing)
        return diag_fail(diag, PAWL_E_CLOSED, "the handle's loop was freed");
    struct pawl_worker *worker = calloc(1, sizeof *worker);
    if (worker == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a worker");
    worker_init(worker, pawl, &options);
    pthread_mutex_lock(&pawl->mutex);
    bool is_first = pawl->worker == NULL;
    if (is_first)
        pawl->worker = worker;
    pthread_mutex_unlock(&pawl->mutex);
    if (!is_first) {
        worker_destroy(worker);
        return diag_fail(diag, PAWL_E_EXISTS, "the handle already has a worker");
    }
    if (worker->is_in_loop)
        loop_share(pawl);
    *worker_out = worker;
    return PAWL_OK;
}

const struct handler *handler_find(const struct pawl_worker *worker, struct bytes type)
{
    for (size_t i = 0; i < worker->handler_count; i++)
        if (bytes_equal(bytes_string(worker->handlers[i].type), type))
            return &worker->handlers[i];
    return NULL;
}

static enum pawl_error handler_check(const struct pawl_worker *worker, const char *type,
                                     pawl_handler handler, struct pawl_diag *diag)
{
    struct bytes name = bytes_string(type);
    if (worker->state != WORKER_NEW)
        return diag_fail(diag, PAWL_E_CONFLICT, "the worker is already started");
    if (handler == NULL || name.size == 0 || name.size > NAME_BYTES_MAX || !utf8_is_valid(name))
        return diag_fail(diag, PAWL_E_INVALID,
                         "a step type needs a handler and a name of 1 to %d bytes of UTF-8",
                         NAME_BYTES_MAX);
    TRY(text_edges_check(type, "the step type", diag));
    if (handler_find(worker, name) != NULL)
        return diag_fail(diag, PAWL_E_EXISTS, "%s already has a handler", type);
    if (worker->handler_count == SESSION_TYPES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "a worker can serve at most %d step types",
                         SESSION_TYPES_MAX);
    return PAWL_OK;
}

enum pawl_error pawl_worker_handle(struct pawl_worker *worker, const char *type,
                                   pawl_handler handler, void *user, struct pawl_diag *diag)
{
    TRY(handler_check(worker, type, handler, diag));
    struct handler *handlers =
        realloc(worker->handlers, (worker->handler_count + 1) * sizeof *handlers);
    if (handlers == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a handler");
    worker->handlers = handlers;
    char *name = strdup(type);
    if (name == NULL)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a handler");
    handlers[worker->handler_count++] =
        (struct handler){.type = name, .run = handler, .user = user};
    return PAWL_OK;
}

void pawl_worker_on_acknowledged(struct pawl_worker *worker, pawl_acknowledged acknowledged,
                                 void *user)
{
    worker->acknowledged = acknowledged;
    worker->acknowledged_user = user;
}

void pawl_worker_on_withdrawn(struct pawl_worker *worker, pawl_withdrawn withdrawn, void *user)
{
    worker->withdrawn = withdrawn;
    worker->withdrawn_user = user;
}

void pawl_worker_on_refused(struct pawl_worker *worker, pawl_refused refused, void *user)
{
    worker->refused = refused;
    worker->refused_user = user;
}

void pawl_worker_on_lease_lost(struct pawl_worker *worker, pawl_lease_lost lease_lost, void *user)
{
    worker->lease_lost = lease_lost;
    worker->lease_lost_user = user;
}

void worker_refused(struct pawl *pawl, enum pawl_error error, struct bytes detail)
{
    struct pawl_diag diag = {0};
    pthread_mutex_lock(&pawl->mutex);
    struct pawl_worker *worker = pawl->worker;
    if (worker != NULL)
        worker_hold(worker);
    pthread_mutex_unlock(&pawl->mutex);
    if (worker == NULL)
        return;
    (void)diag_fail(&diag, error, "%.*s", (int)detail.size, (const char *)detail.data);
    worker_status_change(worker, STATUS_REJECTED, &diag);
    if (worker->refused != NULL)
        worker->refused(error, diag.text, worker->refused_user);
    worker_release(worker);
}

void worker_status_change(struct pawl_worker *worker, enum status_event event,
                          const struct pawl_diag *cause)
{
    if (wire_is_inherited()) /* a thread of the parent may hold the mutex */
        return;

    pthread_mutex_lock(&worker->mutex);
    enum pawl_worker_state state = worker->status.state;
    if (status_advance(&state, event)) {
        worker->status.state = state;
        worker->status.cause = cause != NULL ? *cause : (struct pawl_diag){0};
    }
    pthread_mutex_unlock(&worker->mutex);
}

enum pawl_worker_state pawl_worker_get_state(struct pawl_worker *worker, struct pawl_diag *diag)
{
    if (wire_fork_check(diag) != PAWL_OK)
        return PAWL_WORKER_FAILED;

    pthread_mutex_lock(&worker->mutex);
    const enum pawl_worker_state state = worker->status.state;
    if (diag != NULL)
        *diag = worker->status.cause;
    pthread_mutex_unlock(&worker->mutex);
    return state;
}

void worker_follow_offer(struct pawl *pawl)
{
    struct pawl_diag cause = {0};
    struct pawl_worker *worker = worker_of(pawl);
    if (worker == NULL)
        return;

    /* Before this worker is offered, the state is that of the handle's previous one. */
    if (worker->status.is_offered && pawl->offer_state == OFFER_ACCEPTED) {
        worker_status_change(worker, STATUS_ACCEPTED, NULL);
    } else if (worker->status.is_offered && pawl->offer_state == OFFER_PENDING) {
        client_offer_explain(pawl->core, &cause);
        worker_status_change(worker, STATUS_PENDING, &cause);
    }
    worker_release(worker);
}

void worker_left(struct pawl *pawl)
{
    struct pawl_worker *worker = pawl->leaving;
    pawl->leaving = NULL;
    pthread_mutex_lock(&worker->mutex);
    worker->is_leave_taken = true;
    pthread_cond_broadcast(&worker->idle);
    pthread_mutex_unlock(&worker->mutex);
    worker_release(worker);
}
