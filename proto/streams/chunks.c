#include "proto/streams/chunks.h"

#include <assert.h>
#include <stdlib.h>

#include "proto/base/limits.h"
#include "proto/text/json.h"
#include "proto/value/value.h"

const struct bytes chunk_omitted = BYTES_INITIAL("\x81\xacpawl.omitted\xc3");

enum pawl_error chunk_check(struct bytes value, struct pawl_diag *diag)
{
    enum { JSON_GROWTH_MAX = 8 }; /* a control character takes six bytes */
    struct value_limits limits = value_limits_default;
    limits.depth_max = PROGRESS_DEPTH_MAX;
    TRY(value_check(value, &limits, diag));
    if (value.size <= CHUNK_BYTES_MAX / JSON_GROWTH_MAX)
        return PAWL_OK;

    struct buffer text = {0};
    json_write(value, JSON_COMPACT, &text);
    const size_t bytes = text.size;
    const bool is_failed = text.is_failed;
    buffer_done(&text);
    if (is_failed)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the chunk");
    if (bytes > CHUNK_BYTES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT,
                         "the chunk has %zu bytes as JSON; the limit is %d; split it", bytes,
                         CHUNK_BYTES_MAX);
    return PAWL_OK;
}

void chunks_drop_oldest(struct chunks *chunks)
{
    struct chunk *chunk = chunks->kept.first;
    assert(chunk != NULL && chunks->oldest < chunks->count);
    assert(chunk->link.previous == NULL);
    assert((chunk->link.next == NULL) == (chunk == chunks->kept.last));

    LIST_REMOVE(&chunks->kept, chunk, link);
    chunks->bytes -= chunk->size;
    chunks->oldest++;
    free(chunk);
}

void chunks_done(struct chunks *chunks)
{
    while (chunks->kept.first != NULL)
        chunks_drop_oldest(chunks);
    assert(chunks->oldest == chunks->count && chunks->bytes == 0);
}

bool chunks_append(struct chunks *chunks, struct bytes value)
{
    assert(value.size > 0 && value.size <= CHUNKS_KEPT_BYTES);
    struct chunk *chunk = malloc(sizeof *chunk + value.size);
    if (chunk == NULL)
        return false;

    chunk->size = value.size;
    memcpy(chunk->value, value.data, value.size);
    LIST_APPEND(&chunks->kept, chunk, link);
    chunks->bytes += value.size;
    chunks->count++;

    while (chunks->bytes > CHUNKS_KEPT_BYTES || chunks->count - chunks->oldest > CHUNKS_KEPT_MAX)
        chunks_drop_oldest(chunks);
    return true;
}

void chunks_receive(struct chunks *chunks, uint64_t oldest, uint64_t first, struct bytes array)
{
    assert(oldest <= first);
    if (chunks->count < oldest) {
        chunks_done(chunks);
        chunks->oldest = chunks->count = oldest;
    }

    struct value_cursor cursor = value_cursor_of(array);
    struct value_head head;
    if (first > chunks->count || array.size == 0 || value_next(&cursor, &head) != PAWL_OK)
        return;

    struct bytes value;
    for (uint64_t number = first; value_take(&cursor, &value) == PAWL_OK; number++)
        if (number == chunks->count && !chunks_append(chunks, value))
            return;
}

const struct chunk *chunks_find(const struct chunks *chunks, uint64_t number)
{
    if (number < chunks->oldest || number >= chunks->count)
        return NULL;

    /* Most readers want the newest chunk, and a late one wants the oldest. */
    const uint64_t from_first = number - chunks->oldest;
    const uint64_t from_last = chunks->count - 1 - number;
    const bool is_forward = from_first < from_last;
    const struct chunk *chunk = is_forward ? chunks->kept.first : chunks->kept.last;
    for (uint64_t left = is_forward ? from_first : from_last; left > 0; left--)
        chunk = is_forward ? chunk->link.next : chunk->link.previous;
    return chunk;
}

size_t chunks_memory_bytes(const struct chunks *chunks)
{
    return chunks->bytes + (size_t)(chunks->count - chunks->oldest) * CHUNK_OVERHEAD_BYTES;
}
