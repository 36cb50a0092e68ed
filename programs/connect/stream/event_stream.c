#include "programs/connect/stream/event_stream.h"

#include "proto/base/text_place.h"

/* Returns false if the line has another field. */
static bool field_read(struct bytes line, struct bytes name, struct bytes *value_out)
{
    if (!bytes_have_prefix(line, name))
        return false;

    const size_t skipped = name.size + (line.size > name.size && line.data[name.size] == ' ');
    *value_out = bytes_of(line.data + skipped, line.size - skipped);
    return true;
}

/* The field `error` is no standard, but llama.cpp has used it. */
static void line_take(struct event_stream *stream, struct bytes line)
{
    struct bytes value;
    if (field_read(line, BYTES_LITERAL("event:"), &value))
        stream->is_error = bytes_equal(value, BYTES_LITERAL("error"));

    const bool is_error = field_read(line, BYTES_LITERAL("error:"), &value);
    if (!is_error && !field_read(line, BYTES_LITERAL("data:"), &value))
        return;
    stream->is_error |= is_error;
    if (stream->data.size > 0)
        buffer_append(&stream->data, "\n", 1);
    buffer_append(&stream->data, value.data, value.size);
}

bool event_stream_next(struct event_stream *stream, struct bytes body, struct bytes *data_out)
{
    if (stream->is_complete) {
        buffer_reset(&stream->data);
        stream->is_error = false;
    }
    stream->is_complete = false;
    while (stream->at < body.size && !stream->is_complete) {
        const size_t at = stream->at++, line_at = stream->line_at;
        if (body.data[at] != '\r' && body.data[at] != '\n')
            continue;
        const struct bytes line = bytes_of(body.data + line_at, at - line_at);
        stream->line_at = stream->at;
        if (line.size > 0)
            line_take(stream, line_at == 0 ? text_unmarked(line) : line);
        else if (at == 0 || body.data[at] != '\n' || body.data[at - 1] != '\r')
            stream->is_complete = stream->data.size > 0;
    }
    *data_out = buffer_bytes(&stream->data);
    return stream->is_complete;
}

void event_stream_discard(struct event_stream *stream, struct buffer *body)
{
    if (stream->line_at <= 1)
        return;

    /* The last line's end remains, because it may be the first half of a CRLF. */
    const size_t count = stream->line_at - 1;
    memmove(body->data, body->data + count, body->size - count);
    body->size -= count;
    stream->line_at -= count;
    stream->at -= count;
}
