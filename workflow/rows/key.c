/* Keys of rows: built in an arena, in the order in which rows are wanted. */
#include <assert.h>

#include "workflow/rows/state.h"

/* A key being put together; data NULL: no memory. */
struct key {
    uint8_t *data;
    size_t size;
};

static struct key key_begin(struct arena *arena, size_t room)
{
    return (struct key){arena_room(arena, room), 0};
}

static void key_add(struct key *key, struct bytes part)
{
    if (key->data == NULL || part.size == 0)
        return;
    memcpy(key->data + key->size, part.data, part.size);
    key->size += part.size;
}

static void key_add_text(struct key *key, struct bytes text)
{
    key_add(key, text);
    key_add(key, bytes_of("", 1));
}

static void key_add_u64(struct key *key, uint64_t number)
{
    uint8_t bytes[8];
    be64_put(bytes, number);
    key_add(key, bytes_of(bytes, sizeof bytes));
}

static void key_add_u32(struct key *key, uint32_t number)
{
    uint8_t bytes[4];
    be32_put(bytes, number);
    key_add(key, bytes_of(bytes, sizeof bytes));
}

static struct bytes key_bytes(const struct key *key)
{
    assert(key->size <= ROW_KEY_BYTES_MAX);
    return key->data == NULL ? bytes_of(NULL, 0) : bytes_of(key->data, key->size);
}

struct bytes key_definition(struct arena *arena, struct bytes namespace_name, struct bytes name,
                            struct bytes version)
{
    struct key key = key_begin(arena, namespace_name.size + name.size + version.size + 2);
    key_add_text(&key, namespace_name);
    key_add_text(&key, name);
    key_add(&key, version);
    return key_bytes(&key);
}

struct bytes key_name(struct arena *arena, struct bytes namespace_name, struct bytes name)
{
    struct key key = key_begin(arena, namespace_name.size + name.size + 1);
    key_add_text(&key, namespace_name);
    key_add(&key, name);
    return key_bytes(&key);
}

struct bytes key_namespace(struct bytes key)
{
    return bytes_of(key.data, strnlen((const char *)key.data, key.size));
}

struct bytes key_run(struct arena *arena, struct id128 run)
{
    struct key key = key_begin(arena, 16);
    key_add(&key, id128_bytes(&run));
    return key_bytes(&key);
}

struct bytes key_audit(struct arena *arena, uint64_t number)
{
    struct key key = key_begin(arena, 8);
    key_add_u64(&key, number);
    return key_bytes(&key);
}

struct bytes key_run_number(struct arena *arena, struct id128 run, uint32_t number)
{
    struct key key = key_begin(arena, 20);
    key_add(&key, id128_bytes(&run));
    key_add_u32(&key, number);
    return key_bytes(&key);
}

enum {
    READY_PRIORITY_BASE = 0x80 - PRIORITY_USUAL,
    READY_TAIL_BYTES = 8 + 16 + 4,
};

struct bytes key_ready_prefix(struct arena *arena, struct bytes type)
{
    struct key key = key_begin(arena, type.size + 1);
    key_add_text(&key, type);
    return key_bytes(&key);
}

struct bytes key_ready_queue(struct arena *arena, struct bytes type, struct bytes queue)
{
    struct key key = key_begin(arena, type.size + queue.size + 2);
    key_add_text(&key, type);
    key_add_text(&key, queue);
    return key_bytes(&key);
}

struct bytes key_ready(struct arena *arena, struct bytes type, struct bytes queue,
                       const struct ready_place *place)
{
    const uint8_t priority = (uint8_t)(READY_PRIORITY_BASE + place->priority);
    struct key key = key_begin(arena, type.size + queue.size + 3 + READY_TAIL_BYTES);
    key_add_text(&key, type);
    key_add_text(&key, queue);
    key_add(&key, bytes_of(&priority, 1));
    key_add_u64(&key, place->ready_us);
    key_add(&key, id128_bytes(&place->run));
    key_add_u32(&key, place->step);
    return key_bytes(&key);
}

struct bytes key_ready_next_priority(struct arena *arena, struct bytes key)
{
    return key_end(arena, bytes_of(key.data, key.size - READY_TAIL_BYTES));
}

bool key_ready_parse(struct bytes key, struct ready_place *place_out)
{
    if (key.size < READY_TAIL_BYTES + 4)
        return false;
    const uint8_t *tail = key.data + key.size - READY_TAIL_BYTES;
    place_out->priority = (uint8_t)(tail[-1] - READY_PRIORITY_BASE);
    place_out->ready_us = be64_get(tail);
    memcpy(place_out->run.byte, tail + 8, 16);
    place_out->step = be32_get(tail + 24);
    return true;
}

struct bytes key_lane(struct arena *arena, struct bytes type, struct bytes queue)
{
    struct key key = key_begin(arena, type.size + queue.size + 1);
    key_add_text(&key, type);
    key_add(&key, queue);
    return key_bytes(&key);
}

struct bytes key_turn(struct arena *arena, struct bytes type, uint8_t place, uint64_t by,
                      struct bytes queue)
{
    struct key key = key_begin(arena, type.size + queue.size + 10);
    key_add_text(&key, type);
    key_add(&key, bytes_of(&place, 1));
    key_add_u64(&key, by);
    key_add(&key, queue);
    return key_bytes(&key);
}

bool key_turn_parse(struct bytes key, struct bytes type, uint8_t *place_out, uint64_t *by_out,
                    struct bytes *queue_out)
{
    const size_t begin = type.size + 1;
    if (key.size < begin + 9 || !bytes_have_prefix(key, type))
        return false;
    *place_out = key.data[begin];
    *by_out = be64_get(key.data + begin + 1);
    *queue_out = bytes_of(key.data + begin + 9, key.size - begin - 9);
    return true;
}

enum { FENCE_BYTES = 24 }; /* in a key */

static void key_add_fence(struct key *key, const struct msg_fence *fence)
{
    key_add_u32(key, fence->partition);
    key_add_u64(key, fence->term);
    key_add_u64(key, fence->index);
    key_add_u32(key, fence->ordinal);
}

struct bytes key_handout(struct arena *arena, struct id128 session, const struct msg_fence *fence)
{
    struct key key = key_begin(arena, 16 + FENCE_BYTES);
    key_add(&key, id128_bytes(&session));
    key_add_fence(&key, fence);
    return key_bytes(&key);
}

struct bytes key_attempt(struct arena *arena, struct id128 run, uint32_t step,
                         const struct msg_fence *fence)
{
    struct key key = key_begin(arena, 20 + FENCE_BYTES);
    key_add(&key, id128_bytes(&run));
    key_add_u32(&key, step);
    key_add_fence(&key, fence);
    return key_bytes(&key);
}

struct bytes key_timer(struct arena *arena, uint64_t due_us, struct id128 run, uint32_t number)
{
    struct key key = key_begin(arena, TIMER_KEY_BYTES);
    key_add_u64(&key, due_us);
    key_add(&key, id128_bytes(&run));
    key_add_u32(&key, number);
    return key_bytes(&key);
}

bool key_timer_parse(struct bytes key, uint64_t *due_out, struct id128 *run_out,
                     uint32_t *number_out)
{
    if (key.size != TIMER_KEY_BYTES)
        return false;
    *due_out = be64_get(key.data);
    memcpy(run_out->byte, key.data + 8, 16);
    *number_out = be32_get(key.data + 24);
    return true;
}

struct bytes key_expiry(struct arena *arena, uint64_t due_us, struct id128 run)
{
    struct key key = key_begin(arena, 24);
    key_add_u64(&key, due_us);
    key_add(&key, id128_bytes(&run));
    return key_bytes(&key);
}

bool key_expiry_parse(struct bytes key, uint64_t *due_out, struct id128 *run_out)
{
    if (key.size != 24)
        return false;
    *due_out = be64_get(key.data);
    memcpy(run_out->byte, key.data + 8, 16);
    return true;
}

/* FNV-1a, with what parts the texts. */
static uint64_t hash_add(uint64_t hash, struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        hash = (hash ^ text.data[i]) * UINT64_C(0x100000001b3);
    return hash * UINT64_C(0x100000001b3);
}

uint64_t incident_cause(struct bytes definition, const struct incident_row *incident)
{
    uint64_t hash = UINT64_C(0xcbf29ce484222325);
    hash = hash_add(hash, definition);
    hash = hash_add(hash, incident->kind);
    if (incident->doubt.size > 0) /* one answer resolves all that have the same ID */
        return hash_add(hash, value_map_string(incident->doubt, BYTES_LITERAL("id")));
    return hash_add(hash, incident->pointer);
}

uint64_t incident_error_cause(uint64_t cause, const struct incident_row *incident)
{
    /* An earlier release recorded only the message of a fault. */
    const bool has_only_detail =
        incident->error_type.size == 0 && bytes_equal(incident->kind, BYTES_LITERAL("fault"));
    uint8_t status[8];
    be64_put(status, incident->error_status);

    uint64_t hash = hash_add(cause, bytes_of(status, sizeof status));
    hash = hash_add(hash, incident->error_type);
    hash = hash_add(hash, has_only_detail ? incident->detail : incident->error_title);

    /* The lowest bit always differs, so that the ID of a part is never that of the whole. */
    return cause ^ (hash >> 8 * CAUSE_PREFIX_BYTES | 1);
}

enum { STOPPED_TAIL_BYTES = 8 + 16 + 4 };

struct bytes key_stopped(struct arena *arena, struct bytes namespace_name,
                         const struct incident_place *stopped)
{
    struct key key = key_begin(arena, namespace_name.size + 1 + STOPPED_TAIL_BYTES);
    key_add_text(&key, namespace_name);
    key_add_u64(&key, stopped->cause);
    key_add(&key, id128_bytes(&stopped->run));
    key_add_u32(&key, stopped->incident);
    return key_bytes(&key);
}

bool key_stopped_parse(struct bytes key, struct incident_place *stopped_out)
{
    if (key.size <= STOPPED_TAIL_BYTES)
        return false;
    const uint8_t *tail = key.data + key.size - STOPPED_TAIL_BYTES;
    stopped_out->cause = be64_get(tail);
    memcpy(stopped_out->run.byte, tail + 8, 16);
    stopped_out->incident = be32_get(tail + 24);
    return true;
}

struct bytes key_journal(struct arena *arena, uint64_t index, uint32_t ordinal)
{
    struct key key = key_begin(arena, 12);
    key_add_u64(&key, index);
    key_add_u32(&key, ordinal);
    return key_bytes(&key);
}

struct bytes key_end(struct arena *arena, struct bytes prefix)
{
    while (prefix.size > 0 && prefix.data[prefix.size - 1] == 0xff)
        prefix.size--;
    struct key key = key_begin(arena, prefix.size + 1);
    key_add(&key, prefix);
    if (key.data != NULL && key.size > 0)
        key.data[key.size - 1]++;
    return key_bytes(&key);
}
