/* The job belongs to the loop, and keeps the claim on memory until its thread has ended. So a
 * client that hangs up frees no room for another body before that. */
#include "programs/gateway/bodies/large_body.h"

#include <pthread.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "programs/gateway/bodies/shrink.h"
#include "programs/gateway/http/bounds.h"
#include "programs/gateway/http/dispatch.h"
#include "proto/reasons/reasons.h"

struct shrink_job {
    struct request *request; /* NULL once it has ended */
    struct loop *loop;
    struct share_claim share;
    struct watch finished;
    pthread_t thread;

    /* The thread's, until it is joined */
    struct shrink shrink;
    enum pawl_error error;
    char namespace_name[];
};

static void *thread_run(void *self)
{
    struct shrink_job *job = self;
    job->error = shrink_run(&job->shrink);
    (void)eventfd_write(job->finished.fd, 1);
    return NULL;
}

static void job_free(struct shrink_job *job)
{
    loop_unwatch(job->loop, &job->finished);
    if (job->finished.fd >= 0)
        close(job->finished.fd);
    share_release(&job->share);
    shrink_done(&job->shrink);
    free(job);
}

static void request_ended(struct request *request)
{
    struct shrink_job *job = request->state;
    job->request = NULL;
}

static void job_reject(struct shrink_job *job, struct request *request)
{
    struct problem problem = {.error = job->error, .detail = job->shrink.diag.text};
    if (job->shrink.is_value_too_large)
        problem.reason = REASON_WITH(&request->arena, VALUE_TOO_LARGE,
                                     named_number("limit", LARGE_VALUE_BYTES_MAX));
    request_fail_with(request, &problem);
}

static void output_errors_keep(const struct shrink_job *job, struct request *request)
{
    const char **kept = request_alloc(request, REMOTE_REPORTS_MAX * sizeof *kept);
    for (size_t i = 0; kept != NULL && i < REMOTE_REPORTS_MAX; i++) {
        const char *text = job->shrink.repairs.output_errors[i];
        if (text != NULL)
            kept[i] = (const char *)request_keep(request, bytes_string(text)).data;
    }
    request->output_errors = kept;
}

static void job_deliver(struct shrink_job *job, struct request *request)
{
    struct exchange *exchange = exchange_of(request);
    struct shrink *shrink = &job->shrink;
    if (shrink->has_reports)
        output_errors_keep(job, request);

    exchange->large.parcel = shrink->lifting.parcel;
    shrink->lifting.parcel = (struct parcel){0};
    share_force(&exchange->body_share, request->holder, RESOURCE_LARGE_VALUES,
                parcel_bytes(&exchange->large.parcel) + shrink->text.size);
    share_release(&job->share);
    exchange_take_shrunk(exchange, &shrink->text, buffer_bytes(&shrink->value));
}

static void job_finished(struct watch *watch, uint32_t events)
{
    struct shrink_job *job = watch->user;
    struct request *request = job->request;
    (void)events;
    (void)pthread_join(job->thread, NULL);

    if (request != NULL) {
        request_on_end(request, NULL);
        request->state = NULL;
    }
    if (request != NULL && exchange_of(request)->phase == PHASE_HANDLING) {
        if (job->error == PAWL_OK)
            job_deliver(job, request);
        else
            job_reject(job, request);
    }
    job_free(job);
}

static bool job_start(struct shrink_job *job)
{
    job->finished = (struct watch){
        .fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK), .ready = job_finished, .user = job};
    return job->finished.fd >= 0 && loop_watch(job->loop, &job->finished, EPOLLIN) == PAWL_OK &&
           pthread_create(&job->thread, NULL, thread_run, job) == 0;
}

void large_body_take(struct request *request)
{
    struct exchange *exchange = exchange_of(request);
    const char *name = request->namespace_name != NULL ? request->namespace_name : "";
    struct shrink_job *job = calloc(1, sizeof *job + strlen(name) + 1);
    if (job == NULL) {
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
        return;
    }

    job->request = request;
    job->loop = request->loop;
    job->shrink.has_reports = strcmp(request->operation->id, "reportSteps") == 0;
    job->shrink.is_finish = strcmp(request->operation->id, "completeStep") == 0;
    job->shrink.lifting.namespace_name = bytes_string(strcpy(job->namespace_name, name));
    job->shrink.text = exchange->received;
    exchange->received = (struct buffer){0};
    job->share = exchange->body_share;
    exchange->body_share = (struct share_claim){0};
    request_body_release(request);

    if (!job_start(job)) {
        job_free(job);
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
        return;
    }
    request->state = job;
    request_on_end(request, request_ended);
}
