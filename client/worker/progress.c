#include "client/worker/progress.h"

#include <stdatomic.h>
#include <stdlib.h>

#include "client/worker/streams.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/messages/remote_messages.h"
#include "proto/streams/chunks.h"
#include "proto/text/json.h"

enum { SEND_MS = 1000, REPEAT_MS = 5000 };

struct task_progress {
    uint64_t due_ms; /* 0: it has changed */
    size_t value_size, log_size;
    uint8_t value[3 * PROGRESS_BYTES_MAX]; /* msgpack, in which a float is longer than in JSON */
    uint8_t log[STEP_LOG_BYTES_MAX];
};

struct update {
    struct call call;
    struct pawl_worker *worker; /* holds a reference */
};

/* ---- sending ---- */

static void update_answered(struct pawl *pawl, struct call *call, struct pawl_answer *answer)
{
    struct pawl_worker *worker = ((struct update *)call)->worker;
    (void)pawl;
    pthread_mutex_lock(&worker->mutex);
    worker->progress.sending_count--;
    if (pawl_answer_error(answer) == PAWL_E_QUOTA && worker->progress.denial == NULL &&
        (worker->progress.denial = calloc(1, sizeof(struct pawl_diag))) != NULL)
        (void)diag_fail(worker->progress.denial, PAWL_E_QUOTA, "%s", pawl_answer_detail(answer));
    pthread_mutex_unlock(&worker->mutex);
    buffer_done(&call->body);
    free(call);
    worker_release(worker);
}

/* The worker's mutex is held. What cannot be sent is repeated later. */
static void update_submit(struct pawl *pawl, struct pawl_worker *worker, struct list steps)
{
    const struct msg_progress message = {
        .worker.namespace_name = bytes_string(pawl->namespace_name), .steps = steps};
    struct update *update = calloc(1, sizeof *update);
    if (update == NULL)
        return;
    update->worker = worker;
    update->call.submission.run = call_run;
    update->call.request.kind = REQUEST_PROGRESS;
    update->call.timeout_ms = REPEAT_MS;
    update->call.answered = update_answered;
    codec_encode(&schema_progress, &message, &update->call.body);
    if (update->call.body.is_failed || !handle_submit(pawl, &update->call.submission)) {
        buffer_done(&update->call.body);
        free(update);
        return;
    }
    worker_hold(worker);
    worker->progress.sending_count++;
}

/* The worker's mutex is held. Returns whether any task has progress. */
static bool updates_submit(struct pawl *pawl, struct pawl_worker *worker, uint64_t now_ms)
{
    struct msg_step_progress steps[PROGRESS_STEPS_MAX];
    size_t count = 0;
    bool has_any = false;
    for (struct pawl_task *task = worker->open.first; task != NULL; task = task->open_link.next) {
        struct task_progress *progress = task->progress;
        has_any |= progress != NULL;
        if (progress == NULL || progress->due_ms > now_ms || atomic_load(&task->is_ended))
            continue;
        progress->due_ms = now_ms + REPEAT_MS;
        steps[count++] =
            (struct msg_step_progress){.fence = task->handout.fence,
                                       .progress = bytes_of(progress->value, progress->value_size),
                                       .log = bytes_of(progress->log, progress->log_size)};
        if (count == PROGRESS_STEPS_MAX) {
            update_submit(pawl, worker, (struct list){steps, count});
            count = 0;
        }
    }
    if (count > 0)
        update_submit(pawl, worker, (struct list){steps, count});
    return has_any;
}

void progress_send(struct pawl *pawl)
{
    struct pawl_worker *worker = worker_of(pawl);
    const uint64_t now_ms = handle_now_ms();
    if (worker == NULL)
        return;
    pthread_mutex_lock(&worker->mutex);
    const bool has_streams = streams_refresh(worker);
    worker->progress.is_scheduled =
        worker->progress.sending_count > 0 || updates_submit(pawl, worker, now_ms) || has_streams;
    if (worker->progress.is_scheduled)
        pawl->worker_due_ms = now_ms + SEND_MS;
    pthread_mutex_unlock(&worker->mutex);
    worker_release(worker);
}

static void timer_start(struct pawl *pawl, struct submission *submission)
{
    pawl->worker_due_ms = handle_now_ms();
    free(submission);
}

/* The worker's mutex is held. */
static void schedule(struct pawl_worker *worker)
{
    if (worker->progress.is_scheduled || worker->pawl == NULL ||
        handle_enter(worker->pawl) != PAWL_OK)
        return;
    struct submission *submission = calloc(1, sizeof *submission);
    if (submission == NULL)
        return;
    submission->run = timer_start;
    worker->progress.is_scheduled = handle_submit(worker->pawl, submission);
    if (!worker->progress.is_scheduled)
        free(submission);
}

/* ---- what a handler calls ---- */

static void value_set(struct task_progress *progress, struct bytes value)
{
    memcpy(progress->value, value.data, value.size);
    progress->value_size = value.size;
}

static void log_append(struct task_progress *progress, struct bytes line)
{
    const struct bytes kept =
        step_log_tail(bytes_of(progress->log, progress->log_size), STEP_LOG_BYTES_MAX - line.size);
    memmove(progress->log, kept.data, kept.size);
    memcpy(progress->log + kept.size, line.data, line.size);
    progress->log_size = kept.size + line.size;
}

static enum pawl_error change(struct pawl_task *task,
                              void (*apply)(struct task_progress *, struct bytes),
                              struct bytes bytes, struct pawl_diag *diag)
{
    struct pawl_worker *worker = task->worker;
    enum pawl_error error = PAWL_OK;
    TRY(wire_fork_check(diag));
    pthread_mutex_lock(&worker->mutex);
    if (task->progress == NULL)
        task->progress = calloc(1, sizeof *task->progress);
    if (task->progress != NULL) {
        apply(task->progress, bytes);
        task->progress->due_ms = 0;
        schedule(worker);
    } else {
        error = diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the progress");
    }
    if (worker->progress.denial != NULL)
        error = diag_fail(diag, PAWL_E_QUOTA, "%s", worker->progress.denial->text);
    free(worker->progress.denial);
    worker->progress.denial = NULL;
    pthread_mutex_unlock(&worker->mutex);
    return error;
}

enum pawl_error pawl_task_progress_json(struct pawl_task *task, const char *value,
                                        struct pawl_diag *diag)
{
    struct buffer packed = {0};
    enum pawl_error error =
        json_read(bytes_string(value != NULL ? value : "null"), NULL, &packed, diag);
    if (error == PAWL_OK)
        error = progress_value_check(buffer_bytes(&packed), diag);
    if (error == PAWL_OK && packed.size > sizeof task->progress->value)
        error = diag_fail(diag, PAWL_E_LIMIT, "the progress value has too many numbers");
    if (error == PAWL_OK)
        error = change(task, value_set, buffer_bytes(&packed), diag);
    buffer_done(&packed);
    return error;
}

enum pawl_error pawl_task_log(struct pawl_task *task, const char *text, struct pawl_diag *diag)
{
    struct buffer line = {0};
    utf8_repair(step_log_tail(bytes_string(text), STEP_LOG_BYTES_MAX), &line);
    if (line.size == 0 || line.data[line.size - 1] != '\n')
        buffer_append(&line, "\n", 1);
    const enum pawl_error error =
        line.is_failed ? diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the log")
                       : change(task, log_append,
                                step_log_tail(buffer_bytes(&line), STEP_LOG_BYTES_MAX), diag);
    buffer_done(&line);
    return error;
}

/* ---- chunks; the functions that add them need the worker's mutex ---- */

/* Even with six bytes of JSON for each of these, a text fits into a chunk. */
enum { PIECE_BYTES = 8192 };

static enum pawl_error chunk_add(struct pawl_task *task, const struct buffer *chunk,
                                 struct pawl_diag *diag)
{
    if (chunk->is_failed)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the chunk");
    TRY(chunk_check(buffer_bytes(chunk), diag));
    return stream_append(task, buffer_bytes(chunk), diag);
}

/* Splits a text that is too large. */
static enum pawl_error text_add(struct pawl_task *task, struct bytes text, struct pawl_diag *diag)
{
    struct buffer chunk = {0};
    pack_string(&chunk, text);
    const bool fits = chunk.is_failed || chunk_check(buffer_bytes(&chunk), NULL) != PAWL_E_LIMIT;

    enum pawl_error error = fits ? chunk_add(task, &chunk, diag) : PAWL_OK;
    for (size_t at = 0; !fits && at < text.size && error == PAWL_OK;) {
        const struct bytes piece = utf8_cut(bytes_of(text.data + at, text.size - at), PIECE_BYTES);
        buffer_reset(&chunk);
        pack_string(&chunk, piece);
        error = chunk_add(task, &chunk, diag);
        at += piece.size;
    }
    buffer_done(&chunk);
    return error;
}

/* Returns how many bytes at the end of a text begin a character without completing it. */
static size_t cut_bytes_of(struct bytes text)
{
    for (size_t count = 1; count <= 3 && count <= text.size; count++) {
        const uint8_t byte = text.data[text.size - count];
        const size_t needed = byte > 0xf4 ? 0 : byte >= 0xf0 ? 4 : byte >= 0xe0 ? 3 : 2;
        if ((byte & 0xc0) != 0x80)
            return byte >= 0xc2 && count < needed ? count : 0;
    }
    return 0;
}

static enum pawl_error text_continue(struct pawl_task *task, struct bytes text,
                                     struct pawl_diag *diag)
{
    struct buffer joined = {0}, repaired = {0};
    buffer_append(&joined, task->cut, task->cut_bytes);
    buffer_append(&joined, text.data, text.size);

    task->cut_bytes = (uint8_t)cut_bytes_of(buffer_bytes(&joined));
    const size_t size = joined.size - task->cut_bytes;
    if (task->cut_bytes > 0)
        memcpy(task->cut, joined.data + size, task->cut_bytes);
    if (size > 0)
        utf8_repair(bytes_of(joined.data, size), &repaired);

    enum pawl_error error = PAWL_OK;
    if (joined.is_failed || repaired.is_failed)
        error = diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the chunk");
    else if (size > 0 || task->cut_bytes == 0)
        error = text_add(task, buffer_bytes(&repaired), diag);
    buffer_done(&joined);
    buffer_done(&repaired);
    return error;
}

enum pawl_error pawl_task_stream(struct pawl_task *task, const char *text, size_t size,
                                 struct pawl_diag *diag)
{
    TRY(wire_fork_check(diag));

    pthread_mutex_lock(&task->worker->mutex);
    const enum pawl_error error = text_continue(task, bytes_of(text, size), diag);
    schedule(task->worker);
    pthread_mutex_unlock(&task->worker->mutex);
    return error;
}

static enum pawl_error value_stream(struct pawl_task *task, struct bytes value,
                                    struct pawl_diag *diag)
{
    struct bytes text;
    if (value_string(value, &text))
        return pawl_task_stream(task, (const char *)text.data, text.size, diag);

    enum pawl_error error = chunk_check(value, diag);
    if (error != PAWL_E_LIMIT)
        TRY(error);
    TRY(wire_fork_check(diag));

    pthread_mutex_lock(&task->worker->mutex);
    error = stream_append(task, error == PAWL_OK ? value : chunk_omitted, diag);
    schedule(task->worker);
    pthread_mutex_unlock(&task->worker->mutex);
    return error;
}

enum pawl_error pawl_task_stream_json(struct pawl_task *task, const char *value,
                                      struct pawl_diag *diag)
{
    struct buffer chunk = {0};
    enum pawl_error error =
        json_read(bytes_string(value != NULL ? value : "null"), NULL, &chunk, diag);
    if (error == PAWL_OK || error == PAWL_E_LIMIT)
        error = value_stream(task, error == PAWL_OK ? buffer_bytes(&chunk) : chunk_omitted, diag);
    buffer_done(&chunk);
    return error;
}
