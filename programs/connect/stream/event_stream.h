/* Reads the data of server-sent events (text/event-stream) from a growing body. No I/O. */
#ifndef PAWL_CONNECT_STREAM_EVENT_STREAM_H
#define PAWL_CONNECT_STREAM_EVENT_STREAM_H

#include "proto/base/bytes.h"

/* A zeroed one is at the start of a body. Free `data` with buffer_done. */
struct event_stream {
    size_t line_at, at; /* offsets of the current line, and of the next byte */
    struct buffer data; /* of the current event */
    bool is_error;      /* the event has that type, or its data is in a field of that name */
    bool is_complete;   /* `data` has been returned */
};

/* Returns the data of the next complete event, or false until `body` has grown by one. Events
 * without data are skipped. The data is valid until the next call. */
bool event_stream_next(struct event_stream *stream, struct bytes body, struct bytes *data_out);
/* Removes the lines that have been read from the body. */
void event_stream_discard(struct event_stream *stream, struct buffer *body);

#endif
