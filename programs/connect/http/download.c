#include "programs/connect/http/download.h"

#include <stdlib.h>
#include <strings.h>

#include "programs/connect/call/values.h"
#include "programs/connect/http/url.h"
#include "programs/connect/upload/upload.h"

/* ---- the bytes ---- */

void download_done(struct download *download)
{
    file_writer_close(download->writer);
    download->writer = NULL;
    download->has_begun = false;
    buffer_done(&download->tail);
}

enum pawl_error download_check(struct download *download)
{
    return store_check(download->call, download->error, &download->diag);
}

enum pawl_error download_prepare(struct download *download)
{
    if (download->writer != NULL && !download->has_begun)
        return PAWL_OK;

    download_done(download);
    download->error =
        file_writer_open(download->call->connector->store, upload_space(download->call),
                         FILE_SIZE_UNKNOWN, &download->writer, &download->diag);
    return download_check(download);
}

/* A masked file would be corrupt, so a response that repeats the login is not stored. */
static enum pawl_error secrets_check(struct download *download, struct bytes chunk)
{
    struct buffer *tail = &download->tail;
    size_t kept = 0;
    if (download->secrets == NULL || download->secrets->count == 0 || chunk.size == 0)
        return PAWL_OK;
    buffer_append(tail, chunk.data, chunk.size);
    if (tail->is_failed)
        return PAWL_E_NO_MEMORY;

    for (size_t i = 0; i < download->secrets->count; i++) {
        const struct bytes secret = download->secrets->texts[i];
        if (memmem(tail->data, tail->size, secret.data, secret.size) != NULL)
            return diag_fail(&download->diag, PAWL_E_FORBIDDEN,
                             "the response contains a secret of the service's login, so it is not "
                             "stored as a file");
        kept = secret.size > kept ? secret.size : kept;
    }

    kept = kept < tail->size ? kept : tail->size;
    memmove(tail->data, tail->data + tail->size - kept, kept);
    tail->size = kept;
    return PAWL_OK;
}

static enum pawl_error chunk_store(struct download *download, const struct answer *answer,
                                   struct bytes chunk)
{
    if (!download->has_begun && chunk.size > 0) {
        const char *length = answer_header(answer, "Content-Length");
        download->has_begun = true;
        if (length != NULL)
            TRY(file_writer_expect(download->writer, strtoull(length, NULL, 10), &download->diag));
    }

    TRY(secrets_check(download, chunk));
    return chunk.size > 0 ? file_writer_write(download->writer, chunk, &download->diag) : PAWL_OK;
}

bool download_write(struct download *download, const struct answer *answer, struct bytes chunk)
{
    download->error = chunk_store(download, answer, chunk);
    return download->error == PAWL_OK;
}

/* ---- the name ---- */

/* RFC 6266. Returns false if the header names no file. */
static bool disposition_read(const char *header, struct buffer *name)
{
    const char *encoded = strcasestr(header, "filename*=utf-8'");
    const char *quote = encoded != NULL ? strchr(encoded + strlen("filename*=utf-8'"), '\'') : NULL;
    if (quote != NULL) {
        url_unescape(bytes_of(quote + 1, strcspn(quote + 1, "; ")), name);
        return name->size > 0;
    }

    const char *at = strcasestr(header, "filename=");
    if (at == NULL)
        return false;
    at += strlen("filename=");
    const char end = *at == '"' ? *at++ : ';';
    for (; *at != '\0' && *at != end; at++) {
        at += at[0] == '\\' && at[1] == '"';
        buffer_append(name, at, 1);
    }
    return name->size > 0;
}

/* The address can be a secret, so it is masked before it is cut. */
static struct bytes name_of(struct call *call, const struct answer *answer)
{
    const char *disposition = answer_header(answer, "Content-Disposition");
    struct buffer name = {0}, masked = {0};

    if (disposition == NULL || !disposition_read(disposition, &name)) {
        masks_write(&call->masks, bytes_string(answer->uri), &masked);
        const char *uri = (const char *)arena_take(&call->arena, &masked).data;
        const struct bytes path = url_without_query(uri != NULL ? uri : "");
        const uint8_t *slash = path.size > 0 ? memrchr(path.data, '/', path.size) : NULL;
        if (slash != NULL)
            url_unescape(bytes_of(slash + 1, (size_t)(path.data + path.size - slash) - 1), &name);
    }

    masked = (struct buffer){0};
    masks_write(&call->masks, buffer_bytes(&name), &masked);
    buffer_done(&name);
    return arena_take(&call->arena, &masked);
}

enum pawl_error download_finish(struct download *download, const struct answer *answer,
                                struct buffer *out)
{
    struct file_reference reference;
    if (download->has_begun || download_write(download, answer, answer->body))
        download->error = file_writer_commit(download->writer, name_of(download->call, answer),
                                             answer->type, &reference, &download->diag);
    if (download->error != PAWL_OK)
        return download_check(download);

    file_reference_pack(&reference, out);
    return PAWL_OK;
}
