#include "programs/connect/stream/download.h"

#include <stdlib.h>
#include <strings.h>

#include "programs/connect/stream/media_type.h"
#include "programs/connect/stream/upload.h"

enum { ESCAPE_BYTES_MAX = 6 }; /* for one byte of a secret, as JSON can spell it */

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

    if (masks_occur(download->secrets, buffer_bytes(tail)))
        return diag_fail(&download->diag, PAWL_E_FORBIDDEN,
                         "the response contains a secret of the step or of its login, so it is "
                         "not stored as a file");

    for (size_t i = 0; i < download->secrets->count; i++) {
        const size_t longest = ESCAPE_BYTES_MAX * download->secrets->texts[i].size;
        kept = longest > kept ? longest : kept;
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

/* An object that is stored with Content-Encoding: gzip arrives unpacked, under its packed name. */
static void label_correct(const struct answer *answer, struct file_reference *reference)
{
    const char *coding = answer_header(answer, "Content-Encoding");
    if (coding == NULL || strcasestr(coding, "gzip") == NULL ||
        bytes_have_prefix(answer->body, BYTES_LITERAL("\x1f\x8b")))
        return;

    struct file_reference given = *reference;
    char *extension = strrchr(given.name, '.');
    if (extension != NULL && strcasecmp(extension, ".gz") == 0)
        *extension = '\0';
    else if (extension != NULL && strcasecmp(extension, ".tgz") == 0)
        memcpy(extension, ".tar", sizeof ".tar");

    const char *type =
        strcasestr(given.type, "gzip") != NULL ? media_type_of(given.name) : given.type;
    file_reference_label(reference, bytes_string(given.name), bytes_string(type));
}

enum pawl_error download_finish(struct download *download, const struct answer *answer,
                                struct bytes name, struct buffer *out)
{
    struct file_reference reference;
    if (download->has_begun || download_write(download, answer, answer->body))
        download->error =
            file_writer_commit(download->writer, name, answer->type, &reference, &download->diag);
    if (download->error != PAWL_OK)
        return download_check(download);

    label_correct(answer, &reference);
    file_reference_pack(&reference, out);
    return PAWL_OK;
}
