#include "client/worker/streams.h"

#include <assert.h>
#include <stdatomic.h>
#include <stdlib.h>

#include "proto/base/limits.h"
#include "proto/messages/remote_messages.h"
#include "proto/streams/chunks.h"
#include "proto/value/counted.h"

enum { REQUEST_MS = 10 * 1000 };

struct task_stream {
    LIST_LINK(struct task_stream) due_link;
    struct pawl_task *task;
    struct chunks chunks;
    uint64_t next; /* that the leader needs */
    bool is_due;
    bool is_ending;              /* the report of its task waits for it */
    enum pawl_error rejection;   /* after which nothing is sent any more */
    struct task_stream **sender; /* its place in the request that is under way, or NULL */
};

struct update {
    struct call call;
    struct pawl_worker *worker; /* holds a reference */
    size_t count;
    struct task_stream *streams[PROGRESS_STEPS_MAX]; /* NULL: it has been freed since */
    bool has_last[PROGRESS_STEPS_MAX];
};

/* The reports that can leave, once the mutex is released. */
struct reports {
    LIST_OF(struct submission) list;
};

static void update_run(struct pawl *pawl, struct submission *submission);

/* ---- one stream ---- */

static void stream_free(struct task_stream *stream)
{
    if (stream->is_due)
        LIST_REMOVE(&stream->task->worker->streams.due, stream, due_link);
    if (stream->sender != NULL)
        *stream->sender = NULL;
    stream->task->stream = NULL;
    chunks_done(&stream->chunks);
    free(stream);
}

static void stream_finish(struct task_stream *stream, struct reports *reports)
{
    assert(stream->is_ending);
    LIST_APPEND(&reports->list, &stream->task->report.submission, link);
    stream_free(stream);
}

static void reports_run(struct pawl *pawl, struct reports *reports)
{
    while (reports->list.first != NULL) {
        struct submission *report = reports->list.first;
        LIST_REMOVE(&reports->list, report, link);
        report->run = call_run;
        if (!handle_submit(pawl, report))
            call_end(pawl, (struct call *)report, PAWL_E_CANCELLED);
    }
}

static void stream_want(struct task_stream *stream)
{
    if (stream->is_due || stream->rejection != PAWL_OK)
        return;
    stream->is_due = true;
    LIST_APPEND(&stream->task->worker->streams.due, stream, due_link);
}

/* Returns false if streams are due, but no request can be made. */
static bool update_submit(struct pawl *pawl, struct pawl_worker *worker)
{
    if (worker->streams.is_sending || worker->streams.due.first == NULL)
        return true;
    struct update *update = calloc(1, sizeof *update);
    if (update == NULL)
        return false;

    update->worker = worker;
    update->call.submission.run = update_run;
    if (pawl == NULL || handle_enter(pawl) != PAWL_OK ||
        !handle_submit(pawl, &update->call.submission)) {
        free(update);
        return false;
    }
    worker_hold(worker);
    worker->streams.is_sending = true;
    return true;
}

/* The same on the library's thread, where it must not leave a report waiting. */
static void update_continue(struct pawl *pawl, struct pawl_worker *worker, struct reports *reports)
{
    if (update_submit(pawl, worker))
        return;
    for (struct task_stream *at = worker->streams.due.first, *next; at != NULL; at = next) {
        next = at->due_link.next;
        if (at->is_ending)
            stream_finish(at, reports);
    }
}

/* ---- a request ---- */

static enum pawl_error next_take(struct value_cursor *numbers, uint64_t *next_out)
{
    struct value_head head;
    if (value_next(numbers, &head) != PAWL_OK || head.kind != VALUE_INTEGER || head.integer < 0)
        return PAWL_E_CORRUPT;
    *next_out = (uint64_t)head.integer;
    return PAWL_OK;
}

static void stream_answered(struct task_stream *stream, enum pawl_error error, uint64_t next,
                            bool had_last, struct reports *reports)
{
    stream->sender = NULL;
    if (error == PAWL_OK)
        stream->next = next;
    else if (!pawl_error_is_retryable(error))
        stream->rejection = error;

    const bool is_behind = stream->next < stream->chunks.count;
    if (stream->is_ending && (error != PAWL_OK || (had_last && !is_behind)))
        stream_finish(stream, reports);
    else if (error == PAWL_OK && (is_behind || stream->is_ending))
        stream_want(stream);
}

static void update_end(struct pawl *pawl, struct update *update, enum pawl_error error,
                       struct bytes answer)
{
    struct pawl_worker *worker = update->worker;
    struct value_cursor numbers = value_cursor_of(value_map_part(answer, BYTES_LITERAL("next")));
    struct value_head head;
    if (error == PAWL_OK && value_next(&numbers, &head) != PAWL_OK)
        error = PAWL_E_CORRUPT;

    struct reports reports = {0};
    pthread_mutex_lock(&worker->mutex);
    for (size_t i = 0; i < update->count; i++) {
        uint64_t next = 0;
        const enum pawl_error own = error != PAWL_OK ? error : next_take(&numbers, &next);
        if (update->streams[i] != NULL)
            stream_answered(update->streams[i], own, next, update->has_last[i], &reports);
    }
    worker->streams.is_sending = false;
    update_continue(pawl, worker, &reports);
    pthread_mutex_unlock(&worker->mutex);

    reports_run(pawl, &reports);
    buffer_done(&update->call.body);
    free(update);
    worker_release(worker);
}

static void update_answered(struct pawl *pawl, struct call *call, struct pawl_answer *answer)
{
    size_t size = 0;
    const void *value = pawl_answer_msgpack(answer, &size);
    update_end(pawl, (struct update *)call, pawl_answer_error(answer), bytes_of(value, size));
}

/* Appends the array of the next chunks. Their bytes are set once `arrays` no longer moves. */
static struct msg_stream message_of(const struct task_stream *stream, struct buffer *arrays)
{
    const struct chunks *chunks = &stream->chunks;
    const uint64_t first = stream->next > chunks->oldest ? stream->next : chunks->oldest;
    uint64_t end = first;
    const struct counted array = counted_array(arrays);
    for (const struct chunk *chunk = chunks_find(chunks, first);
         chunk != NULL && arrays->size < CHUNKS_SENT_BYTES; chunk = chunk->link.next, end++)
        pack_value(arrays, bytes_of(chunk->value, chunk->size));
    counted_close(array);

    return (struct msg_stream){.fence = stream->task->handout.fence,
                               .oldest = chunks->oldest,
                               .first = first,
                               .chunks.size = arrays->size - array.head,
                               .is_last = stream->is_ending && end >= chunks->count};
}

static void update_fill(struct pawl *pawl, struct update *update)
{
    struct pawl_worker *worker = update->worker;
    struct msg_stream messages[PROGRESS_STEPS_MAX];
    struct buffer arrays = {0};
    assert(update->count == 0);

    while (worker->streams.due.first != NULL && update->count < PROGRESS_STEPS_MAX &&
           arrays.size < CHUNKS_SENT_BYTES) {
        struct task_stream *stream = worker->streams.due.first;
        LIST_REMOVE(&worker->streams.due, stream, due_link);
        stream->is_due = false;

        const size_t place = update->count++;
        messages[place] = message_of(stream, &arrays);
        update->has_last[place] = messages[place].is_last;
        update->streams[place] = stream;
        stream->sender = &update->streams[place];
    }

    for (size_t i = 0, at = 0; i < update->count && !arrays.is_failed; i++) {
        messages[i].chunks.data = arrays.data + at;
        at += messages[i].chunks.size;
    }
    const struct msg_progress message = {.worker.namespace_name =
                                             bytes_string(pawl->namespace_name),
                                         .streams = {messages, update->count}};
    if (!arrays.is_failed)
        codec_encode(&schema_progress, &message, &update->call.body);
    update->call.body.is_failed |= arrays.is_failed;
    buffer_done(&arrays);
}

/* Takes the chunks only now, so that it has all that have arrived since it was submitted. */
static void update_run(struct pawl *pawl, struct submission *submission)
{
    struct update *update = (struct update *)submission;
    pthread_mutex_lock(&update->worker->mutex);
    update_fill(pawl, update);
    pthread_mutex_unlock(&update->worker->mutex);
    if (update->count == 0 || update->call.body.is_failed) {
        update_end(pawl, update, PAWL_E_NO_MEMORY, bytes_of(NULL, 0));
        return;
    }

    update->call.request.kind = REQUEST_PROGRESS;
    update->call.timeout_ms = REQUEST_MS;
    update->call.answered = update_answered;
    call_run(pawl, submission);
}

/* ---- for the worker ---- */

enum pawl_error stream_append(struct pawl_task *task, struct bytes chunk, struct pawl_diag *diag)
{
    if (atomic_load(&task->is_ended))
        return diag_fail(diag, PAWL_E_CONFLICT, "the task is already finished");
    if (task->stream == NULL && (task->stream = calloc(1, sizeof *task->stream)) != NULL)
        task->stream->task = task;

    struct task_stream *stream = task->stream;
    if (stream != NULL && stream->rejection != PAWL_OK)
        return diag_fail(diag, stream->rejection, "the leader has rejected the step's chunks: %s",
                         pawl_error_text(stream->rejection));
    if (stream == NULL || !chunks_append(&stream->chunks, chunk))
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the chunk");

    stream_want(stream);
    (void)update_submit(task->worker->pawl, task->worker); /* the next refresh tries again */
    return PAWL_OK;
}

bool streams_refresh(struct pawl_worker *worker)
{
    bool has_any = false;
    for (struct pawl_task *task = worker->open.first; task != NULL; task = task->open_link.next) {
        has_any |= task->stream != NULL;
        if (task->stream != NULL)
            stream_want(task->stream);
    }
    (void)update_submit(worker->pawl, worker);
    return has_any;
}

static void report_run(struct pawl *pawl, struct submission *submission)
{
    struct pawl_task *task = (struct pawl_task *)submission;
    struct pawl_worker *worker = task->worker;
    struct reports reports = {0};

    pthread_mutex_lock(&worker->mutex);
    task->stream->is_ending = true;
    if (task->stream->rejection != PAWL_OK) {
        stream_finish(task->stream, &reports);
    } else {
        stream_want(task->stream);
        update_continue(pawl, worker, &reports);
    }
    pthread_mutex_unlock(&worker->mutex);
    reports_run(pawl, &reports);
}

void stream_hold_report(struct pawl_task *task)
{
    assert(task->stream != NULL);
    task->report.submission.run = report_run;
}

void stream_abandon(struct pawl_task *task)
{
    stream_free(task->stream);
}

void streams_release_reports(struct pawl *pawl, struct pawl_worker *worker)
{
    struct reports reports = {0};
    pthread_mutex_lock(&worker->mutex);
    for (struct pawl_task *task = worker->open.first; task != NULL; task = task->open_link.next)
        if (task->stream != NULL && task->stream->is_ending)
            stream_finish(task->stream, &reports);
    pthread_mutex_unlock(&worker->mutex);

    while (reports.list.first != NULL) {
        struct submission *report = reports.list.first;
        LIST_REMOVE(&reports.list, report, link);
        call_run(pawl, report);
    }
}
