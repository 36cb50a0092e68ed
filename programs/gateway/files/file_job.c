#include "programs/gateway/files/file_job.h"

#include <assert.h>
#include <microhttpd.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "programs/common/shell/session.h"
#include "programs/gateway/http/bounds.h"
#include "programs/gateway/routes/route.h"

enum { CLOSE_MS = 2000, CLOSE_POLL_MS = 5 };

static _Atomic unsigned thread_count;

static void job_free(struct file_job *job)
{
    pawl_close(job->pawl);
    file_reader_close(job->reader);
    file_writer_close(job->writer);
    buffer_done(&job->received);
    buffer_done(&job->chunk);
    if (job->finished.fd >= 0)
        close(job->finished.fd);
    (void)pthread_cond_destroy(&job->changed);
    (void)pthread_mutex_destroy(&job->mutex);
    free(job);
}

static void *steps_run(void *self)
{
    struct file_job *job = self;
    pthread_mutex_lock(&job->mutex);
    while (!job->is_abandoned) {
        const file_step step = job->step;
        if (step == NULL) {
            pthread_cond_wait(&job->changed, &job->mutex);
            continue;
        }

        pthread_mutex_unlock(&job->mutex);
        const enum pawl_error error = step(job);
        pthread_mutex_lock(&job->mutex);
        job->error = error;
        job->step = NULL;
        (void)eventfd_write(job->finished.fd, 1);
    }
    pthread_mutex_unlock(&job->mutex);

    job_free(job);
    thread_count--;
    return NULL;
}

static void step_finished(struct watch *watch, uint32_t events)
{
    struct file_job *job = watch->user;
    struct request *request = job->request;
    eventfd_t count;
    (void)events;
    if (eventfd_read(watch->fd, &count) != 0)
        return;

    pthread_mutex_lock(&job->mutex);
    const enum pawl_error error = job->error;
    pthread_mutex_unlock(&job->mutex);
    job->is_busy = false;
    if (exchange_of(request)->phase == PHASE_DONE)
        return;
    if (error == PAWL_OK) {
        job->on_finished(request);
        return;
    }

    if (exchange_of(request)->phase == PHASE_STREAMING)
        log_message(&request->gateway->log, "warn", "a download was cut off: %s", job->diag.text);
    request_fail_with(request, &(struct problem){.error = error, .detail = job->diag.text});
}

static void request_ended(struct request *request)
{
    struct file_job *job = request->state;
    loop_unwatch(request->loop, &job->finished);
    share_release(&job->share);

    pthread_mutex_lock(&job->mutex);
    job->is_abandoned = true;
    pthread_cond_signal(&job->changed);
    pthread_mutex_unlock(&job->mutex);
}

static bool job_start(struct file_job *job)
{
    pthread_t thread;
    (void)pthread_mutex_init(&job->mutex, NULL);
    (void)pthread_cond_init(&job->changed, NULL);
    job->finished = (struct watch){
        .fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK), .ready = step_finished, .user = job};
    if (job->finished.fd < 0 || loop_watch(job->request->loop, &job->finished, EPOLLIN) != PAWL_OK)
        return false;
    if (pthread_create(&thread, NULL, steps_run, job) != 0) {
        loop_unwatch(job->request->loop, &job->finished);
        return false;
    }

    (void)pthread_detach(thread);
    thread_count++;
    return true;
}

struct file_job *file_job_new(struct request *request)
{
    struct share_claim share = {0};
    if (!share_take(&share, request->holder, RESOURCE_FILES, 1)) {
        request_fail_with(request,
                          &(struct problem){.error = PAWL_E_BUSY,
                                            .status = MHD_HTTP_TOO_MANY_REQUESTS,
                                            .detail = "the credential has reached its share of the "
                                                      "gateway's file transfers; retry later"});
        return NULL;
    }

    struct file_job *job = malloc(sizeof *job);
    if (job != NULL)
        *job = (struct file_job){
            .request = request, .share = share, .store = request->gateway->file_store};
    if (job != NULL && job_start(job)) {
        request->state = job;
        request_on_end(request, request_ended);
        return job;
    }

    if (job != NULL)
        job_free(job);
    share_release(&share);
    request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
    return NULL;
}

void file_job_run(struct file_job *job, file_step step, request_handler on_finished)
{
    assert(!job->is_busy);
    job->is_busy = true;
    job->on_finished = on_finished;

    pthread_mutex_lock(&job->mutex);
    job->step = step;
    pthread_cond_signal(&job->changed);
    pthread_mutex_unlock(&job->mutex);
}

void file_jobs_close(struct file_store *store)
{
    for (unsigned waited_ms = 0; thread_count > 0 && waited_ms < CLOSE_MS;
         waited_ms += CLOSE_POLL_MS)
        pause_ms(CLOSE_POLL_MS);
    if (thread_count == 0)
        file_store_close(store);
}

/* Unlike credential_require, this accepts `serve` for any one step type. */
static bool is_allowed(struct request *request, struct bytes whoami, enum verb verb)
{
    for (struct members at = members_of(value_member(whoami, "can")); members_next(&at);) {
        struct bytes text;
        struct list held;
        const char *permission =
            value_string(at.value, &text) ? arena_string(&request->arena, text) : NULL;
        if (permission != NULL &&
            rights_parse(permission, bytes_of(NULL, 0), &request->arena, &held, NULL) == PAWL_OK &&
            rights_allow(&held, verb, bytes_string(request->namespace_name), bytes_of(NULL, 0)))
            return true;
    }
    return false;
}

bool files_permit(struct request *request, struct pawl_answer *whoami, const enum verb *verbs)
{
    for (const enum verb *other = verbs + 1;
         pawl_answer_error(whoami) == PAWL_OK && *other != VERB_NONE; other++)
        if (is_allowed(request, answer_value(whoami), *other))
            return true;
    return route_permits(request, whoami, verb_rule((uint8_t)verbs[0])->text);
}
