/* Stores a request's body while it arrives. One chunk is received while the previous one is
 * written, so a slow disk slows the client. */
#include <microhttpd.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/gateway/base/fields.h"
#include "programs/gateway/files/file_job.h"
#include "programs/gateway/http/connection.h"

#include "programs/gateway/files/handlers.def"

/* ---- on the job's thread ---- */

static enum pawl_error writer_open(struct file_job *job)
{
    TRY(file_writer_open(job->store, job->reference.space, job->reference.size, &job->writer,
                         &job->diag));
    file_writer_set_owner(job->writer, bytes_string(job->owner));
    return PAWL_OK;
}

/* A rejected file is gone before the client hears of it. */
static enum pawl_error writer_end(struct file_job *job, enum pawl_error error)
{
    file_writer_close(job->writer);
    job->writer = NULL;
    return error;
}

static enum pawl_error chunk_write(struct file_job *job)
{
    const enum pawl_error error =
        job->chunk.is_failed
            ? PAWL_E_NO_MEMORY
            : file_writer_write(job->writer, buffer_bytes(&job->chunk), &job->diag);
    return error == PAWL_OK ? PAWL_OK : writer_end(job, error);
}

static enum pawl_error last_chunk_write(struct file_job *job)
{
    const struct file_reference label = job->reference;
    TRY(chunk_write(job));
    return writer_end(job,
                      file_writer_commit(job->writer, bytes_string(label.name),
                                         bytes_string(label.type), &job->reference, &job->diag));
}

/* ---- on the loop ---- */

static void reference_reply(struct request *request)
{
    const struct file_job *job = request->state;
    struct buffer value = {0};
    file_reference_pack(&job->reference, &value);
    request_reply_take(request, MHD_HTTP_CREATED, &value);
}

static void body_resume(struct request *request)
{
    struct connection *connection = exchange_of(request)->connection;
    loop_timer_start(request->loop, &connection->deadline,
                     request->gateway->config->read_timeout_ms);
    connection_resume(connection);
}

static bool part_take(struct request *request, struct bytes part)
{
    struct file_job *job = request->state;
    struct timer *deadline = &exchange_of(request)->connection->deadline;
    const bool is_last = part.size == 0;
    const bool is_chunk_due = is_last || job->received.size + part.size > FILE_CHUNK_BYTES;
    if (is_chunk_due)
        loop_timer_stop(request->loop, deadline); /* the client is not to blame for this wait */
    if (is_chunk_due && job->is_busy)
        return false;

    if (is_chunk_due) {
        const struct buffer spare = job->chunk;
        job->chunk = job->received;
        job->received = spare;
        buffer_reset(&job->received);
        file_job_run(job, is_last ? last_chunk_write : chunk_write,
                     is_last ? reference_reply : body_resume);
    }
    if (!is_last) {
        buffer_append(&job->received, part.data, part.size);
        loop_timer_start(request->loop, deadline, request->gateway->config->read_timeout_ms);
    }
    return true;
}

static void writer_opened(struct request *request)
{
    exchange_of(request)->upload.on_part = part_take;
    body_resume(request);
}

static void caller_known(struct request *request, struct pawl_answer *whoami)
{
    static const enum verb verbs[] = {VERB_START, VERB_SIGNAL,  VERB_SERVE,
                                      VERB_WORK,  VERB_REQUEST, VERB_NONE};
    const char *length = request_header(request, "Content-Length");
    const char *encoding = request_header(request, "Content-Encoding");
    const struct bytes media_type = bytes_string(request->media_type);
    if (!files_permit(request, whoami, verbs))
        return;
    if (text_is(media_type, "multipart/form-data") ||
        (encoding != NULL && !list_has("identity", bytes_string(encoding)))) {
        request_fail_with(request,
                          &(struct problem){.error = PAWL_E_UNSUPPORTED,
                                            .status = MHD_HTTP_UNSUPPORTED_MEDIA_TYPE,
                                            .detail = "send the file itself as the body, not as a "
                                                      "form and without Content-Encoding"});
        return;
    }

    struct file_job *job = file_job_new(request);
    if (job == NULL)
        return;
    /* curl sends the type of a form unless it is given another. */
    const bool has_type = !text_is(media_type, "application/x-www-form-urlencoded");
    file_reference_label(&job->reference, bytes_string(request_text(request, "name")),
                         bytes_string(has_type ? request_header(request, "Content-Type") : NULL));
    snprintf(job->reference.space, sizeof job->reference.space, "%s", request->namespace_name);
    job->reference.size = length != NULL ? strtoull(length, NULL, 10) : FILE_SIZE_UNKNOWN;

    const char *owner = pawl_answer_text(whoami, "name");
    snprintf(job->owner, sizeof job->owner, "%s", owner != NULL ? owner : "");
    file_job_run(job, writer_open, writer_opened);
}

void files_upload(struct request *request)
{
    if (exchange_of(request)->upload.is_streamed)
        REQUEST_CALL(request, caller_known, pawl_whoami);
    else
        request_fail(request, PAWL_E_INVALID, "send the file to a path that ends with /files");
}
