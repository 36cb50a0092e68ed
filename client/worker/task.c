#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/lib/report.h"
#include "client/worker/assignment.h"
#include "client/worker/streams.h"
#include "client/worker/task.h"
#include "proto/messages/remote_messages.h"
#include "proto/text/json.h"
#include "proto/text/json_large.h"

static void report_answered(struct pawl *pawl, struct call *call, struct pawl_answer *answer);

static const char *text_copy(char **at, struct bytes text)
{
    char *copy = *at;
    if (text.size > 0)
        memcpy(copy, text.data, text.size);
    copy[text.size] = '\0';
    *at += text.size + 1;
    return copy;
}

static void texts_copy(struct pawl_task *task, const struct msg_handout *handout)
{
    char *at = task->texts;
    task->type = text_copy(&at, handout->type);
    task->namespace_name = text_copy(&at, handout->namespace_name);
    task->workflow_id = text_copy(&at, handout->workflow_id);
    task->idempotency_key = text_copy(&at, handout->idempotency_key);
    const char *callback_token = text_copy(&at, handout->callback_token);
    const char *output_filter = text_copy(&at, handout->output_filter);
    const char *baggage = text_copy(&at, handout->baggage);
    const char *argument_notes = text_copy(&at, handout->argument_notes);
    if (handout->input.size > 0)
        memcpy(at, handout->input.data, handout->input.size);
    task->handout = *handout;
    task->handout.checkpoint = bytes_of(NULL, 0);
    task->handout.callback_token = bytes_of(callback_token, handout->callback_token.size);
    task->handout.output_filter = bytes_of(output_filter, handout->output_filter.size);
    task->handout.baggage = bytes_of(baggage, handout->baggage.size);
    task->handout.argument_notes = bytes_of(argument_notes, handout->argument_notes.size);
    task->handout.input = bytes_of(at, handout->input.size);
    task->handout.type = bytes_string(task->type);
    task->handout.namespace_name = bytes_string(task->namespace_name);
    task->handout.workflow_id = bytes_string(task->workflow_id);
    task->handout.idempotency_key = bytes_string(task->idempotency_key);
}

struct pawl_task *task_new(struct pawl_worker *worker, const struct handler *handler,
                           const struct msg_handout *handout)
{
    enum { STRINGS = 8 };
    const struct msg_fence *fence = &handout->fence;
    size_t bytes = handout->type.size + handout->namespace_name.size + handout->workflow_id.size +
                   handout->idempotency_key.size + handout->callback_token.size +
                   handout->output_filter.size + handout->baggage.size +
                   handout->argument_notes.size + STRINGS + handout->input.size;
    struct pawl_task *task = calloc(1, sizeof *task + bytes);
    if (task == NULL)
        return NULL;
    if (handout->checkpoint.size > 0) {
        json_write(handout->checkpoint, JSON_COMPACT, &task->checkpoint_json);
        buffer_append(&task->checkpoint_json, "", 1);
    }
    if (task->checkpoint_json.is_failed) {
        buffer_done(&task->checkpoint_json);
        free(task);
        return NULL;
    }
    task->worker = worker;
    task->handler = handler;
    atomic_init(&task->reference_count, 2);
    texts_copy(task, handout);
    id128_format(handout->run, task->run);
    fence_format(fence, task->fence);
    traceparent_of_step(handout->run, handout->step, handout->attempt, task->traceparent);
    task->report.submission.run = call_run;
    task->report.answered = report_answered;
    task->report.request.kind = REQUEST_REPORT;
    task->report.request.fence = *fence;
    return task;
}

void task_hold(struct pawl_task *task)
{
    atomic_fetch_add(&task->reference_count, 1);
}

static void values_free(struct task_values *values)
{
    path_reader_done(&values->arguments);
    pawl_builder_free(values->output);
    free(values);
}

void task_release(struct pawl_task *task)
{
    if (atomic_fetch_sub(&task->reference_count, 1) != 1)
        return;
    buffer_done(&task->input_json);
    if (task->checkpoint_json.size > 0)
        buffer_done(&task->checkpoint_json);
    if (task->warning.data != NULL)
        buffer_done(&task->warning);
    if (task->doubt.data != NULL)
        buffer_done(&task->doubt);
    if (task->progress != NULL)
        free(task->progress);
    if (task->values != NULL)
        values_free(task->values);
    if (task->restored.data != NULL)
        buffer_done(&task->restored);
    buffer_done(&task->report.body);
    parcel_done(&task->report.parcel);
    free(atomic_load(&task->refusal));
    if (task->worker->has_budget)
        budget_release(&task->worker->budget, &task->budget);
    worker_release(task->worker);
    free(task);
}

void task_open(struct pawl_task *task)
{
    LIST_PREPEND(&task->worker->open, task, open_link);
    task->worker->running_count++;
}

/* Its report was answered, or never will be. */
static void task_close(struct pawl_task *task)
{
    struct pawl_worker *worker = task->worker;
    pthread_mutex_lock(&worker->mutex);
    LIST_REMOVE(&worker->open, task, open_link);
    worker->running_count--;
    if (worker->running_count == 0)
        pthread_cond_broadcast(&worker->idle);
    pthread_mutex_unlock(&worker->mutex);
}

static void lease_loss_tell(const struct pawl_task *task, uint64_t silent_ms)
{
    const struct pawl_worker *worker = task->worker;
    struct pawl_diag diag;
    if (worker->lease_lost == NULL)
        return;

    (void)diag_fail(&diag, PAWL_E_STALE,
                    "lost the lease on the step %s of the workflow %s after %llu s without contact "
                    "with the leader",
                    task->type, task->workflow_id, (unsigned long long)(silent_ms + 500) / 1000);
    worker->lease_lost(task, diag.text, worker->lease_lost_user);
}

void task_lease_lapsed(struct pawl_task *task, uint64_t silent_ms)
{
    if (atomic_load(&task->is_withdrawn) || atomic_load(&task->is_returned))
        return;

    /* The assignment is also gone if its report arrived and only the answer was lost. */
    if (atomic_load(&task->is_ended))
        task->silent_ms = silent_ms;
    else
        lease_loss_tell(task, silent_ms);
}

static void report_answered(struct pawl *pawl, struct call *call, struct pawl_answer *answer)
{
    (void)pawl;
    struct pawl_task *task = (struct pawl_task *)call;
    struct pawl_worker *worker = task->worker;
    if (task->silent_ms > 0 && pawl_answer_error(answer) == PAWL_E_STALE)
        lease_loss_tell(task, task->silent_ms);
    if (worker->acknowledged != NULL && !atomic_load(&task->is_returned))
        worker->acknowledged(task, pawl_answer_error(answer), worker->acknowledged_user);
    task_close(task);
    task_release(task);
}

/* Submit the report; the task has ended. */
static enum pawl_error report_submit(struct pawl_task *task)
{
    struct pawl_worker *worker = task->worker;
    if (wire_is_inherited()) /* a thread of the parent may hold the mutex */
        return PAWL_E_CLOSED;
    pthread_mutex_lock(&worker->mutex);
    if (task->stream != NULL)
        stream_hold_report(task);
    bool is_taken = worker->pawl != NULL && handle_submit(worker->pawl, &task->report.submission);
    if (!is_taken && task->stream != NULL)
        stream_abandon(task);
    pthread_mutex_unlock(&worker->mutex);
    if (is_taken)
        return PAWL_OK;
    task_close(task);
    task_release(task);
    return PAWL_E_CLOSED;
}

/* Takes the parcel, which may be NULL, unless the task does not end. */
static enum pawl_error task_end_with(struct pawl_task *task, const struct msg_report *report,
                                     struct parcel *parcel, struct pawl_diag *diag)
{
    struct buffer body = {0};
    codec_encode(&schema_report, report, &body);
    if (body.is_failed) {
        buffer_done(&body);
        return codec_explain(&schema_report, report, diag);
    }
    if (atomic_exchange(&task->is_ended, true)) {
        buffer_done(&body);
        return diag_fail(diag, PAWL_E_CONFLICT, "the task is already finished");
    }
    task->report.body = body;
    if (parcel != NULL && parcel->count > 0) {
        task->report.parcel = *parcel;
        task->report.keeps_body = true;
        *parcel = (struct parcel){0};
    }
    enum pawl_error error = report_submit(task);
    return error == PAWL_OK ? error : diag_fail(diag, error, "the handle is closed");
}

static enum pawl_error task_end(struct pawl_task *task, const struct msg_report *report,
                                struct pawl_diag *diag)
{
    return task_end_with(task, report, NULL, diag);
}

static struct msg_report report_of(const struct pawl_task *task, enum report_outcome outcome)
{
    /* The library's thread can give a step back while its handler adds to the report. */
    const bool has_outcome = outcome != REPORT_RETURNED && outcome != REPORT_HANDED_OVER;
    return (struct msg_report){
        .run = task->handout.run,
        .step = task->handout.step,
        .fence = task->handout.fence,
        .is_keyless = has_outcome && task->is_keyless,
        .is_unsent = has_outcome && task->is_unsent,
        .warning = has_outcome ? buffer_bytes(&task->warning) : bytes_of(NULL, 0),
        .doubt = outcome == REPORT_COMPLETED ? buffer_bytes(&task->doubt) : bytes_of(NULL, 0),
        .outcome = (uint8_t)outcome};
}

/* A handler that has seen its cancellation may have left its work unfinished. */
static bool is_stopped(const struct pawl_task *task)
{
    return atomic_load(&task->is_stop_seen) && !task->worker->has_trusted_results;
}

static enum pawl_error task_fail_stopped(struct pawl_task *task, struct pawl_diag *diag)
{
    const struct pawl_problem problem = {
        .size = sizeof problem,
        .status = 500,
        .title = "Step cancelled",
        .detail = "the handler has seen its cancellation, so its work may be incomplete",
        .effect = PAWL_EFFECT_UNKNOWN};
    return pawl_task_fail_as(task, &problem, diag);
}

/* An output that cannot be taken. Not every handler looks: its step shall fail for that reason. */
static enum pawl_error output_refuse(struct pawl_task *task, enum pawl_error error,
                                     const struct pawl_diag *diag)
{
    atomic_store(&task->is_too_large, error == PAWL_E_LIMIT);
    free(atomic_exchange(&task->refusal, strdup(diag->text)));
    return error;
}

static enum pawl_error output_report(struct pawl_task *task, struct bytes output,
                                     struct pawl_diag *diag)
{
    struct lifting lifting = {.namespace_name = task->handout.namespace_name};
    struct msg_report report = report_of(task, REPORT_COMPLETED);
    report.output = output;
    enum pawl_error error = lifting_take(&lifting, &report.output, diag);
    error = error == PAWL_OK ? task_end_with(task, &report, &lifting.parcel, diag)
                             : output_refuse(task, error, diag);
    lifting_done(&lifting);
    return error;
}

enum pawl_error pawl_task_complete_msgpack(struct pawl_task *task, const void *output, size_t size,
                                           struct pawl_diag *diag)
{
    if (is_stopped(task))
        return task_fail_stopped(task, diag);

    struct pawl_diag own;
    return output_report(task, size == 0 ? value_null : bytes_of(output, size),
                         diag != NULL ? diag : &own);
}

enum pawl_error pawl_task_complete_json(struct pawl_task *task, const char *output,
                                        struct pawl_diag *diag)
{
    if (is_stopped(task))
        return task_fail_stopped(task, diag);

    struct pawl_diag own;
    struct buffer value = {0};
    struct msg_report report = report_of(task, REPORT_COMPLETED);
    diag = diag != NULL ? diag : &own;
    enum pawl_error error = json_read_large(bytes_string(output != NULL ? output : "null"),
                                            &value_limits_large, false, &value, diag);
    if (error == PAWL_OK && value.size > VALUE_BYTES_MAX) {
        error = output_report(task, buffer_bytes(&value), diag);
    } else if (error == PAWL_OK) {
        report.output = buffer_bytes(&value);
        error = task_end(task, &report, diag);
    } else {
        error = output_refuse(task, error, diag);
    }
    buffer_done(&value);
    return error;
}

enum pawl_error pawl_task_fail_as(struct pawl_task *task, const struct pawl_problem *given,
                                  struct pawl_diag *diag)
{
    struct arena texts = {0};
    struct msg_report report = report_of(task, REPORT_FAILED);
    enum pawl_error error = report_fault_read(given, &texts, &report.fault, diag);
    if (error == PAWL_OK)
        error = task_end(task, &report, diag);
    arena_done(&texts);
    return error;
}

enum pawl_error pawl_task_fail(struct pawl_task *task, const char *type, uint32_t status,
                               const char *detail, bool is_final)
{
    const struct pawl_problem problem = {.size = sizeof problem,
                                         .type = type,
                                         .status = status,
                                         .detail = detail,
                                         .is_final = is_final};
    return pawl_task_fail_as(task, &problem, NULL);
}

void task_report_give(const struct pawl_task *task, enum report_outcome outcome, struct call *call)
{
    const struct msg_report report = report_of(task, outcome);
    call->request.kind = REQUEST_REPORT;
    call->request.fence = task->handout.fence;
    codec_encode(&schema_report, &report, &call->body);
}

enum pawl_error pawl_task_hand_over(struct pawl_task *task)
{
    const struct msg_report report = report_of(task, REPORT_HANDED_OVER);
    return task_end(task, &report, NULL);
}

enum pawl_error pawl_task_detach(struct pawl_task *task)
{
    const struct msg_report report = report_of(task, REPORT_DETACHED);
    return task_end(task, &report, NULL);
}

enum pawl_error assignment_return(struct pawl_task *task)
{
    const struct msg_report report = report_of(task, REPORT_RETURNED);
    return task_end(task, &report, NULL);
}

static void task_end_unbegun(struct pawl_task *task, const struct msg_report *report)
{
    atomic_store(&task->is_returned, true);
    if (task_end(task, report, NULL) == PAWL_E_LIMIT) { /* no memory: its lease ends it */
        task_close(task);
        task_release(task);
    }
    task_release(task);
}

void task_return(struct pawl_task *task)
{
    const struct msg_report report = report_of(task, REPORT_RETURNED);
    task_end_unbegun(task, &report);
}

void task_fail_unfetched(struct pawl_task *task, const struct pawl_answer *failure)
{
    struct pawl_diag detail;
    (void)diag_fail(&detail, failure->error, "cannot fetch the input of the step: %s",
                    failure->words);
    const struct pawl_problem problem = {.size = sizeof problem,
                                         .detail = detail.text,
                                         .is_final = !pawl_error_is_retryable(failure->error),
                                         .effect = PAWL_EFFECT_NONE};
    struct arena texts = {0};
    struct msg_report report = report_of(task, REPORT_FAILED);
    if (report_fault_read(&problem, &texts, &report.fault, NULL) != PAWL_OK)
        report = report_of(task, REPORT_RETURNED);
    task_end_unbegun(task, &report);
    arena_done(&texts);
}

/* The handler may have done some of its work before it read the argument. */
static void task_fail_argument(struct pawl_task *task)
{
    const bool is_invalid = task->values->arguments.error == PAWL_E_INVALID;
    const struct pawl_problem problem = {.size = sizeof problem,
                                         .type = is_invalid ? "validation" : NULL,
                                         .detail = task->values->arguments.diag.text,
                                         .is_final = is_invalid,
                                         .effect = PAWL_EFFECT_UNKNOWN};
    (void)pawl_task_fail_as(task, &problem, NULL);
}

/* An output that is too large would be as large in another attempt, which would do the step's work
 * again. */
void task_fail_unreported(struct pawl_task *task, const char *refusal, bool is_too_large)
{
    if (is_stopped(task)) {
        (void)task_fail_stopped(task, NULL);
        return;
    }
    if (task->values != NULL && task->values->arguments.error != PAWL_OK) {
        task_fail_argument(task);
        return;
    }

    char detail[sizeof((struct pawl_diag *)NULL)->text + 64];
    if (refusal == NULL && task->is_out_of_memory)
        snprintf(detail, sizeof detail, "no memory for the arguments or the output");
    else if (refusal == NULL)
        snprintf(detail, sizeof detail, "the handler returned without ending its task");
    else
        snprintf(detail, sizeof detail, "the output of the handler cannot be taken: %s", refusal);
    const struct pawl_problem problem = {.size = sizeof problem,
                                         .title = refusal != NULL ? REPORT_UNDELIVERABLE : NULL,
                                         .detail = detail,
                                         .is_final = is_too_large,
                                         .effect = refusal != NULL ? PAWL_EFFECT_DONE
                                                                   : PAWL_EFFECT_UNKNOWN};
    (void)pawl_task_fail_as(task, &problem, NULL);
}

void task_handle(struct pawl_task *task)
{
    enum pawl_task_state state = task->handler->run(task, task->handler->user);
    if (state == PAWL_TASK_DONE && !atomic_load(&task->is_ended))
        task_fail_unreported(task, atomic_load(&task->refusal), atomic_load(&task->is_too_large));
    task_release(task);
}

void task_withdraw(struct pawl_task *task)
{
    const struct pawl_worker *worker = task->worker;
    if (!atomic_exchange(&task->is_withdrawn, true) && !atomic_load(&task->is_ended) &&
        worker->withdrawn != NULL) {
        atomic_store(&task->is_stop_seen, true);
        worker->withdrawn(task, worker->withdrawn_user);
    }
}

/* What a handler may ask */

const char *pawl_task_type(const struct pawl_task *task)
{
    return task->type;
}

const char *pawl_task_namespace(const struct pawl_task *task)
{
    return task->namespace_name;
}

const char *pawl_task_workflow_id(const struct pawl_task *task)
{
    return task->workflow_id;
}

const char *pawl_task_run(const struct pawl_task *task)
{
    return task->run;
}

uint32_t pawl_task_step(const struct pawl_task *task)
{
    return task->handout.step;
}

uint32_t pawl_task_attempt(const struct pawl_task *task)
{
    return task->handout.attempt;
}

struct pawl_fence pawl_task_fence(const struct pawl_task *task)
{
    const struct msg_fence *fence = &task->handout.fence;
    return (struct pawl_fence){.partition = fence->partition,
                               .term = fence->term,
                               .index = fence->index,
                               .ordinal = fence->ordinal};
}

const char *pawl_task_fence_text(const struct pawl_task *task)
{
    return task->fence;
}

const char *pawl_task_idempotency_key(const struct pawl_task *task)
{
    return task->idempotency_key;
}

const char *pawl_task_traceparent(const struct pawl_task *task)
{
    return task->traceparent;
}

const char *pawl_task_baggage(const struct pawl_task *task)
{
    return task->handout.baggage.size > 0 ? (const char *)task->handout.baggage.data : NULL;
}

uint64_t pawl_task_deadline_ms(const struct pawl_task *task)
{
    return task->handout.deadline_ms;
}

bool pawl_task_is_withdrawn(const struct pawl_task *task)
{
    if (!atomic_load(&task->is_withdrawn))
        return false;

    /* No task is a constant object, and the handler cannot observe this member. */
    atomic_store(&((struct pawl_task *)(uintptr_t)task)->is_stop_seen, true);
    return true;
}

const char *pawl_task_input_json(struct pawl_task *task)
{
    if (task->input_json.size == 0) {
        struct bytes input = task->handout.input;
        task->input_json.limit = LARGE_BUFFER_BYTES_MAX;
        json_write(input.size > 0 ? input : value_null, JSON_COMPACT, &task->input_json);
        buffer_append(&task->input_json, "", 1);
    }
    return task->input_json.is_failed ? NULL : (const char *)task->input_json.data;
}

const void *pawl_task_input_msgpack(const struct pawl_task *task, size_t *size_out)
{
    struct bytes input = task->handout.input.size > 0 ? task->handout.input : value_null;
    *size_out = input.size;
    return input.data;
}
