#include "client/core/outbox.h"

#include <assert.h>
#include <stdlib.h>

#include "proto/base/array.h"

void outbox_done(struct outbox *outbox)
{
    free(outbox->outputs);
    buffer_done(&outbox->frames);
}

void outbox_reset(struct outbox *outbox)
{
    enum { FRAMES_BYTES_KEPT = 1 << 20 };
    outbox->count = outbox->reserved = 0;
    if (outbox->frames.capacity > FRAMES_BYTES_KEPT)
        buffer_done(&outbox->frames);
    else
        buffer_reset(&outbox->frames);
}

bool outbox_reserve(struct outbox *outbox, size_t count)
{
    if (!ARRAY_RESERVE(&outbox->outputs, &outbox->capacity, outbox->reserved + count))
        return false;
    outbox->reserved += count;
    return true;
}

struct client_output *outbox_add(struct outbox *outbox, enum client_output_kind kind)
{
    assert(outbox->count < outbox->reserved);
    struct client_output *output = &outbox->outputs[outbox->count++];
    *output = (struct client_output){.kind = kind};
    return output;
}

bool outbox_send(struct outbox *outbox, uint64_t connection, uint8_t type,
                 const struct schema *schema, const void *message)
{
    size_t begin = outbox->frames.size;
    if (!outbox_reserve(outbox, 1))
        return false;
    codec_encode(schema, message, &outbox->frames);
    if (outbox->frames.is_failed) {
        outbox->frames.is_failed = false;
        outbox->frames.size = begin;
        return false;
    }
    struct client_output *output = outbox_add(outbox, CLIENT_OUT_SEND);
    output->connection = connection;
    output->type = type;
    output->body.size = outbox->frames.size - begin;
    return true;
}

struct client_outputs outbox_finish(struct outbox *outbox)
{
    const uint8_t *at = outbox->frames.data;
    for (size_t i = 0; i < outbox->count; i++) {
        struct client_output *output = &outbox->outputs[i];
        if (output->kind != CLIENT_OUT_SEND)
            continue;
        output->body.data = at;
        at += output->body.size;
    }
    return (struct client_outputs){.output = outbox->outputs, .count = outbox->count};
}
