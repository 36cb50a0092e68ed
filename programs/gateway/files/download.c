/* Sends and deletes files. One chunk is read while the previous one is sent. */
#include <ctype.h>
#include <microhttpd.h>
#include <stdio.h>

#include "programs/common/files/upkeep.h"
#include "programs/common/mentions/mentions.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/files/file_job.h"
#include "programs/gateway/http/connection.h"
#include "programs/gateway/http/reply.h"
#include "proto/text/url_escape.h"
#include "runtime/clock.h"

#include "programs/gateway/files/handlers.def"

/* ---- on the job's thread ---- */

static enum pawl_error chunk_read(struct file_job *job)
{
    size_t size = 0;
    buffer_reset(&job->chunk);
    uint8_t *data = buffer_extend(&job->chunk, FILE_CHUNK_BYTES);
    if (data == NULL)
        return PAWL_E_NO_MEMORY;

    TRY(file_reader_read(job->reader, data, FILE_CHUNK_BYTES, &size, &job->diag));
    job->chunk.size = size;
    return PAWL_OK;
}

static enum pawl_error first_chunk_read(struct file_job *job)
{
    TRY(file_reader_open(job->store, job->reference.space, &job->reference, 0, &job->reader,
                         &job->diag));
    return chunk_read(job);
}

static enum pawl_error disuse_check(struct file_job *job)
{
    struct pawl_diag why = {0};
    struct sweep sweep;
    sweep_init(&sweep, "", bytes_of(nullptr, 0), clock_wall_ms() / 1000);
    sweep_add(&sweep, bytes_string(job->reference.id), 0);
    const enum pawl_error error =
        sweep.has_failed ? PAWL_E_NO_MEMORY
                         : mentions_read_now(job->pawl, job->reference.space, &sweep, &why);
    const bool is_mentioned = error == PAWL_OK && sweep_has_seen(&sweep, job->reference.id);
    sweep_done(&sweep);

    /* A definition that was deleted during the search must not look like a missing file. */
    if (error != PAWL_OK)
        return diag_fail(&job->diag, error == PAWL_E_NOT_FOUND ? PAWL_E_BUSY : error,
                         "cannot tell whether a run needs the file: %s; nothing was deleted",
                         why.text);
    if (is_mentioned)
        return diag_fail(&job->diag, PAWL_E_CONFLICT,
                         "the file stays, because a run, an event, a schedule or a definition "
                         "mentions it; force=true deletes it for all of them");
    return PAWL_OK;
}

static enum pawl_error file_erase(struct file_job *job)
{
    if (job->pawl != nullptr)
        TRY(disuse_check(job));
    return file_store_erase(job->store, &job->reference, &job->diag);
}

/* ---- sending ---- */

static void chunk_wanted(struct request *request);

/* Does nothing until a chunk is both read and wanted. */
static void chunk_send(struct request *request)
{
    struct exchange *exchange = exchange_of(request);
    struct file_job *job = request->state;
    if (job->is_busy || !job->is_wanted)
        return;
    if (job->chunk.size == 0) {
        stream_end(exchange, true);
        return;
    }

    job->is_wanted = false;
    buffer_append(&exchange->out, job->chunk.data, job->chunk.size);
    file_job_run(job, chunk_read, chunk_send);
    stream_flush(exchange, chunk_wanted);
}

static void chunk_wanted(struct request *request)
{
    struct file_job *job = request->state;
    job->is_wanted = true;
    chunk_send(request);
}

/* As in RFC 8187, with a plain name for clients such as curl. */
static void disposition_add(struct request *request, const char *name)
{
    char text[4 * FILE_NAME_BYTES_MAX + 64], plain[FILE_NAME_BYTES_MAX + 1] = "";
    struct buffer escaped = {};
    url_escape(bytes_string(name), &escaped);
    for (size_t i = 0; name[i] != '\0'; i++)
        plain[i] = isalnum((uint8_t)name[i]) || strchr(".- ", name[i]) != NULL ? name[i] : '_';

    snprintf(text, sizeof text, "attachment; filename=\"%s\"; filename*=UTF-8''%.*s", plain,
             (int)escaped.size, (const char *)escaped.data);
    request_add_header(request, "Content-Disposition", escaped.is_failed ? "attachment" : text);
    buffer_done(&escaped);
}

/* Whatever the file contains, a browser must not run it with the console's origin. */
static void response_begin(struct request *request)
{
    const struct file_job *job = request->state;
    disposition_add(request, job->reference.name);
    request_add_header(request, "Content-Security-Policy", "sandbox; default-src 'none'");
    reply_headers_add(request, "application/octet-stream");
    stream_begin_sized(exchange_of(request), file_reader_size(job->reader));
    chunk_wanted(request);
}

/* ---- handlers ---- */

/* Returns NAMESPACE/ID. */
static struct bytes path_of(struct request *request, char out[OBJECT_KEY_BYTES])
{
    snprintf(out, OBJECT_KEY_BYTES, "%s/%s", request->namespace_name,
             request_text(request, "fileId"));
    return bytes_string(out);
}

/* Returns NULL after failing the request. */
static struct file_job *job_new(struct request *request)
{
    char path[OBJECT_KEY_BYTES];
    struct file_job *job = file_job_new(request);
    if (job == NULL)
        return NULL;
    if (file_reference_parse(path_of(request, path), &job->reference, NULL) != PAWL_OK) {
        request_fail(request, PAWL_E_INVALID, "the ID of a file has 64 hexadecimal digits");
        return NULL;
    }

    file_reference_label(&job->reference, bytes_string(request_text(request, "name")),
                         bytes_of(NULL, 0));
    return job;
}

static void download_begin(struct request *request)
{
    struct file_job *job = job_new(request);
    if (job != nullptr)
        file_job_run(job, first_chunk_read, response_begin);
}

static void reader_known(struct request *request, struct pawl_answer *whoami)
{
    if (files_permit(request, whoami, (const enum verb[]){VERB_READ, VERB_SERVE, VERB_NONE}))
        download_begin(request);
}

void files_download(struct request *request)
{
    REQUEST_CALL(request, reader_known, pawl_whoami);
}

/* The cluster has decided what the caller may see of the task or the request. */
static void view_known(struct request *request, struct pawl_answer *view)
{
    char path[OBJECT_KEY_BYTES];
    if (request_relay_error(request, view))
        return;

    if (file_path_is_in(answer_value(view), path_of(request, path)))
        download_begin(request);
    else
        request_fail(request, PAWL_E_NOT_FOUND, "the %s shows no such file",
                     request_text(request, "taskId") != NULL ? "task" : "request");
}

void files_download_of_task(struct request *request)
{
    const char *id = request_text(request, "taskId");
    if (request_flag(request, "decided"))
        REQUEST_CALL(request, view_known, pawl_human_task_show_decided, id);
    else
        REQUEST_CALL(request, view_known, pawl_human_task_show, id);
}

void files_download_of_request(struct request *request)
{
    REQUEST_CALL(request, view_known, pawl_request_show, request_text(request, "id"));
}

static void erased(struct request *request)
{
    request_reply(request, MHD_HTTP_NO_CONTENT, value_null);
}

static void eraser_known(struct request *request, struct pawl_answer *whoami)
{
    const bool searches = !request_flag(request, "force");
    if (!files_permit(request, whoami, (const enum verb[]){VERB_CONTROL, VERB_NONE}) ||
        (searches && !files_permit(request, whoami, (const enum verb[]){VERB_READ, VERB_NONE})))
        return;
    struct file_job *job = job_new(request);
    if (job == nullptr)
        return;

    const enum pawl_error error =
        searches ? caller_open_blocking(&exchange_of(request)->use, &job->pawl, &job->diag)
                 : PAWL_OK;
    if (error == PAWL_OK)
        file_job_run(job, file_erase, erased);
    else
        request_fail(request, error, "%s", job->diag.text);
}

void files_delete(struct request *request)
{
    REQUEST_CALL(request, eraser_known, pawl_whoami);
}
