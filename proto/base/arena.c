#include "proto/base/arena.h"

#include <stdalign.h>
#include <stdlib.h>

#include "proto/base/limits.h"

struct arena_chunk {
    struct arena_chunk *next;
    size_t size; /* bytes of memory */
    alignas(max_align_t) uint8_t memory[];
};

static size_t limit_of(const struct arena *arena)
{
    return arena->limit != 0 ? arena->limit : ARENA_BYTES_MAX;
}

/* The whole newest chunk is free, as far as the limit allows. */
static void newest_begin(struct arena *arena)
{
    const size_t left = limit_of(arena) - arena->used, size = arena->chunks->size;
    arena->at = arena->chunks->memory;
    arena->end = arena->at + (size < left ? size : left);
}

static bool chunk_add(struct arena *arena, size_t size)
{
    enum { CHUNK_BYTES_MIN = 4096 };
    size_t wanted = arena->chunks != NULL ? arena->chunks->size * 2 : CHUNK_BYTES_MIN;
    if (wanted > ARENA_CHUNK_BYTES_MAX)
        wanted = ARENA_CHUNK_BYTES_MAX;
    if (wanted < size)
        wanted = size;
    struct arena_chunk *chunk = malloc(sizeof *chunk + wanted);
    if (chunk == NULL)
        return false;
    *chunk = (struct arena_chunk){.next = arena->chunks, .size = wanted};
    arena->chunks = chunk;
    newest_begin(arena);
    return true;
}

void (*arena_exhaustion_handler)(const struct arena *arena, enum arena_refusal refusal);

static void *refuse(struct arena *arena, enum arena_refusal refusal, struct buffer *held)
{
    arena->is_past_limit |= refusal == ARENA_PAST_LIMIT;
    if (held != NULL)
        buffer_done(held);
    if (arena_exhaustion_handler != NULL)
        arena_exhaustion_handler(arena, refusal);
    return NULL;
}

void *arena_room_for(struct arena *arena, size_t size, struct buffer *held)
{
    const size_t left = limit_of(arena) - arena->used;
    if (size > left)
        return refuse(arena, ARENA_PAST_LIMIT, held);
    size = (size + ARENA_ALIGNMENT - 1) / ARENA_ALIGNMENT * ARENA_ALIGNMENT;
    if (size > left)
        return refuse(arena, ARENA_PAST_LIMIT, held);
    if ((arena->chunks == NULL || size > (size_t)(arena->end - arena->at)) &&
        !chunk_add(arena, size))
        return refuse(arena, ARENA_MALLOC_FAILED, held);
    void *at = arena->at;
    arena->at += size;
    arena->used += size;
    return at;
}

void *arena_room_slowly(struct arena *arena, size_t size)
{
    return arena_room_for(arena, size, NULL);
}

struct bytes arena_copy(struct arena *arena, struct bytes bytes)
{
    if (bytes.size == 0)
        return (struct bytes){NULL, 0};
    uint8_t *copy = arena_room(arena, bytes.size);
    if (copy == NULL)
        return (struct bytes){NULL, 0};
    memcpy(copy, bytes.data, bytes.size);
    return (struct bytes){copy, bytes.size};
}

struct bytes arena_next(struct arena *arena, struct bytes bytes)
{
    const char *copy = arena_string(arena, bytes);
    return bytes_of(copy, copy != NULL ? bytes.size + 1 : 0);
}

char *arena_string(struct arena *arena, struct bytes bytes)
{
    char *text = arena_room(arena, bytes.size + 1);
    if (text == NULL)
        return NULL;
    if (bytes.size > 0)
        memcpy(text, bytes.data, bytes.size);
    text[bytes.size] = '\0';
    return text;
}

/* All but one: the newest, which is the largest, of those that may be kept. */
__attribute__((noinline)) static void chunks_give_back(struct arena *arena)
{
    struct arena_chunk *kept = NULL;
    for (struct arena_chunk *chunk = arena->chunks, *older; chunk != NULL; chunk = older) {
        older = chunk->next;
        if (kept == NULL && chunk->size <= ARENA_KEPT_BYTES_MAX)
            kept = chunk;
        else
            free(chunk);
    }
    if (kept != NULL)
        kept->next = NULL;
    arena->chunks = kept;
    arena->at = arena->end = NULL;
}

/* Mostly there is one chunk, and it stays. */
void arena_reset(struct arena *arena)
{
    const struct arena_chunk *newest = arena->chunks;
    if (newest != NULL && (newest->next != NULL || newest->size > ARENA_KEPT_BYTES_MAX))
        chunks_give_back(arena);
    arena->used = 0;
    arena->is_past_limit = false;
    if (arena->chunks != NULL)
        newest_begin(arena);
}

void arena_done(struct arena *arena)
{
    arena_reset(arena);
    free(arena->chunks);
    arena->chunks = NULL;
    arena->at = arena->end = NULL;
}
