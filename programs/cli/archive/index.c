#include "programs/cli/archive/index.h"

#include <assert.h>
#include <sodium.h>
#include <unistd.h>

#include "proto/value/value.h"
#include "workflow/time/timestamp.h"

enum { MAGIC = 0x184D2A5A, HEAD_BYTES = 8, HASH_BYTES = 4, SUM_BYTES = 8, TAIL_BYTES = 28 };
enum { FRAME_BYTES_MAX = 16 << 20 };

static void number_put(struct buffer *out, uint64_t number, size_t size)
{
    for (size_t i = 0; i < size; i++)
        buffer_append(out, &(uint8_t){(uint8_t)(number >> (8 * i))}, 1);
}

static uint64_t number_get(const uint8_t *at, size_t size)
{
    uint64_t number = 0;
    for (size_t i = 0; i < size; i++)
        number |= (uint64_t)at[i] << (8 * i);
    return number;
}

static uint64_t hash_of(struct bytes data)
{
    static const uint8_t key[crypto_shorthash_siphash24_KEYBYTES];
    uint8_t hash[crypto_shorthash_siphash24_BYTES];
    (void)crypto_shorthash_siphash24(hash, data.size > 0 ? data.data : key, data.size, key);
    return number_get(hash, sizeof hash);
}

static uint32_t id_hash(struct bytes space, struct bytes id)
{
    return (uint32_t)((hash_of(space) >> 32) ^ hash_of(id));
}

int64_t index_start_us(struct bytes workflow)
{
    const struct bytes text = value_map_string(workflow, BYTES_LITERAL("startedAt"));
    int64_t us = 0;
    return text.size > 0 && timestamp_parse(text, &us) == NULL ? us : 0;
}

void index_add(struct archive_index *index, struct bytes workflow)
{
    const struct bytes space = value_map_string(workflow, BYTES_LITERAL("namespace"));
    const struct bytes id = value_map_string(workflow, BYTES_LITERAL("workflowId"));
    const struct bytes run = value_map_string(workflow, BYTES_LITERAL("run"));
    const int64_t start_us = index_start_us(workflow);

    number_put(&index->hashes, id_hash(space, id), HASH_BYTES);
    number_put(&index->hashes, id_hash(bytes_of(NULL, 0), run), HASH_BYTES);
    if (start_us > index->newest_us)
        index->newest_us = start_us;
}

bool index_may_have(const struct archive_index *index, struct bytes space, struct bytes id)
{
    const uint32_t hash = id_hash(space, id);
    for (size_t at = 0; at + HASH_BYTES <= index->hashes.size; at += HASH_BYTES)
        if (number_get(index->hashes.data + at, HASH_BYTES) == hash)
            return true;
    return index->hashes.is_failed;
}

void index_done(struct archive_index *index)
{
    buffer_done(&index->hashes);
    *index = (struct archive_index){0};
}

void index_pack(const struct archive_index *index, struct buffer *out)
{
    const size_t size = index->hashes.size + TAIL_BYTES;
    assert(out->size == 0);

    number_put(out, MAGIC, 4);
    number_put(out, size, 4);
    buffer_append(out, index->hashes.data, index->hashes.size);
    number_put(out, (uint64_t)index->newest_us, 8);
    number_put(out, index->data_bytes, 8);
    number_put(out, size, 4);
    number_put(out, hash_of(buffer_bytes(out)), SUM_BYTES);
    out->is_failed |= index->hashes.is_failed;
}

static bool end_read(int fd, uint64_t file_bytes, uint8_t *out, size_t size)
{
    return out != NULL && size <= file_bytes &&
           pread(fd, out, size, (off_t)(file_bytes - size)) == (ssize_t)size;
}

bool index_read(int fd, uint64_t file_bytes, struct archive_index *out)
{
    uint8_t tail[TAIL_BYTES];
    if (!end_read(fd, file_bytes, tail, sizeof tail))
        return false;

    const uint64_t size = HEAD_BYTES + number_get(tail + 16, 4);
    if (size < HEAD_BYTES + TAIL_BYTES || size > FRAME_BYTES_MAX ||
        number_get(tail + 8, 8) + size != file_bytes)
        return false;

    struct buffer frame = {0};
    const bool is_intact = end_read(fd, file_bytes, buffer_extend(&frame, size), size) &&
                           hash_of(bytes_of(frame.data, size - SUM_BYTES)) ==
                               number_get(tail + TAIL_BYTES - SUM_BYTES, SUM_BYTES);
    if (is_intact) {
        *out = (struct archive_index){.newest_us = (int64_t)number_get(tail, 8)};
        buffer_append(&out->hashes, frame.data + HEAD_BYTES, size - HEAD_BYTES - TAIL_BYTES);
    }
    buffer_done(&frame);
    return is_intact;
}
