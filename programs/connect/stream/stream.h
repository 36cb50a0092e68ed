/* The body of a request or a mail, made of text and files. A stored file is read while it is sent,
 * so its size does not matter. The last bytes of a corrupt one are never returned. */
#ifndef PAWL_CONNECT_STREAM_STREAM_H
#define PAWL_CONNECT_STREAM_STREAM_H

#include "programs/connect/stream/upload.h"

enum stream_coding {
    CODING_NONE,
    CODING_BASE64,
    CODING_BASE64_LINES, /* of 76 characters, each with CR LF */
};

struct stream;

/* The stream belongs to the call. Returns NULL if there is no memory. */
struct stream *stream_new(struct call *call);
/* These append to a stream, and accept NULL. They return PAWL_E_NO_MEMORY for that, and for text
 * whose `data` is NULL. The text must last as long as the call. */
MUST_USE enum pawl_error stream_add_text(struct stream *stream, struct bytes text);
MUST_USE enum pawl_error stream_add_file(struct stream *stream, const struct upload *upload,
                                         enum stream_coding coding);
uint64_t stream_size(const struct stream *stream);

/* Returns false if a file cannot be read. A size of 0 is the end. */
bool stream_read(struct stream *stream, void *data, size_t capacity, size_t *size_out);
void stream_rewind(struct stream *stream);

/* Fails the call if one of its streams has failed. */
MUST_USE enum pawl_error streams_check(struct call *call);
/* Closes the files of the call's streams. */
void streams_close(struct call *call);

#endif
