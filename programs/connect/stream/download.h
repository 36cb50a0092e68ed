/* `output: file`: the body of a successful response goes into the file store as it arrives. */
#ifndef PAWL_CONNECT_STREAM_DOWNLOAD_H
#define PAWL_CONNECT_STREAM_DOWNLOAD_H

#include "programs/common/files/store.h"
#include "programs/connect/call/call.h"

struct download {
    struct call *call;
    const struct masks *secrets; /* which the file must not contain; NULL: none */

    struct file_writer *writer;
    bool has_begun;
    struct buffer tail; /* the last bytes, in which a secret may have begun */
    enum pawl_error error;
    struct pawl_diag diag;
};

/* Call this before each request. Discards an earlier response, and fails the call unless the store
 * can take a file. */
MUST_USE enum pawl_error download_prepare(struct download *download);
/* Returns false if the chunk cannot be stored. download_check then fails the call. */
bool download_write(struct download *download, const struct answer *answer, struct bytes chunk);
MUST_USE enum pawl_error download_check(struct download *download);
/* Makes the file durable, and appends its reference. If nothing was written, as for a redirect that
 * is the result, the file is the answer's `body`. */
MUST_USE enum pawl_error download_finish(struct download *download, const struct answer *answer,
                                         struct bytes name, struct buffer *out);
/* Leaves nothing of a file that is not finished. */
void download_done(struct download *download);

#endif
