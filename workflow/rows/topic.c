#include "workflow/rows/topic.h"

/* A number among the fields around it, with two keys. */
#define NUMBER(structure, member, key)                                                             \
    FIELD(structure, member.index, (key), FIELD_U64),                                              \
        FIELD(structure, member.ordinal, (key) + 1, FIELD_U32)

static const struct field event_row_fields[] = {
    FIELD(struct event_row, event, 1, FIELD_BINARY),
    FIELD(struct event_row, publisher.name, 2, FIELD_STRING),
    FIELD(struct event_row, publisher.subject, 3, FIELD_BINARY),
};
const struct schema schema_event_row = SCHEMA("event-row", struct event_row, event_row_fields);

static const struct field events_row_fields[] = {
    FIELD(struct events_row, count, 1, FIELD_U64),
    FIELD(struct events_row, bytes, 2, FIELD_U64),
    NUMBER(struct events_row, next, 3),
    NUMBER(struct events_row, owed, 5),
    FIELD(struct events_row, owed_to, 7, FIELD_ID),
    FIELD(struct events_row, expiry_us, 8, FIELD_U64),
    NUMBER(struct events_row, range, 9),
    FIELD(struct events_row, streak, 11, FIELD_U32),
};
const struct schema schema_events_row = SCHEMA("events-row", struct events_row, events_row_fields);

static const struct field event_use_fields[] = {
    FIELD(struct event_use, definition, 1, FIELD_U64),
    FIELD(struct event_use, index, 2, FIELD_U64),
    FIELD(struct event_use, parent, 3, FIELD_ID),
};
static const struct schema schema_event_use =
    SCHEMA("event-use", struct event_use, event_use_fields);

static const struct field event_id_row_fields[] = {
    NUMBER(struct event_id_row, number, 1),
    FIELD(struct event_id_row, bytes, 3, FIELD_U32),
    FIELD(struct event_id_row, until_us, 4, FIELD_U64),
    FIELD(struct event_id_row, topics, 5, FIELD_BINARY),
    FIELD(struct event_id_row, telling, 6, FIELD_U32),
    FIELD(struct event_id_row, is_over, 7, FIELD_BOOL),
    FIELD(struct event_id_row, timer_last, 8, FIELD_U32),
    FIELD(struct event_id_row, closed_us, 9, FIELD_U64),
    FIELD(struct event_id_row, request, 10, FIELD_ID),
    FIELD(struct event_id_row, run, 17, FIELD_ID),
    FIELD(struct event_id_row, uses, 18, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_event_use),
};
const struct schema schema_event_id_row =
    SCHEMA("event-id-row", struct event_id_row, event_id_row_fields);

static const struct field question_row_fields[] = {
    FIELD(struct question_row, text, 1, FIELD_STRING),
    FIELD(struct question_row, used_us, 2, FIELD_U64),
    NUMBER(struct question_row, next, 3),
    NUMBER(struct question_row, since, 5),
};
const struct schema schema_question_row =
    SCHEMA("question-row", struct question_row, question_row_fields);

static const struct field listening_filter_fields[] = {
    FIELD(struct listening_filter, topic.question, 1, FIELD_U64),
    FIELD(struct listening_filter, topic.answer, 2, FIELD_U64),
    FIELD(struct listening_filter, expected, 3, FIELD_BINARY),
    FIELD(struct listening_filter, is_met, 4, FIELD_BOOL),
};
static const struct schema schema_listening_filter =
    SCHEMA("listening-filter", struct listening_filter, listening_filter_fields);

static const struct field event_link_fields[] = {
    FIELD(struct event_link, name, 1, FIELD_STRING),
    FIELD(struct event_link, value, 2, FIELD_BINARY),
};
static const struct schema schema_event_link =
    SCHEMA("event-link", struct event_link, event_link_fields);

static const struct field listening_fields[] = {
    FIELD(struct listening, number, 1, FIELD_U32),
    NUMBER(struct listening, seen, 2),
    FIELD(struct listening, is_behind, 4, FIELD_BOOL),
    FIELD(struct listening, has_passed, 5, FIELD_BOOL),
    FIELD(struct listening, filters, 6, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_listening_filter),
    FIELD(struct listening, links, 7, FIELD_MESSAGE, .is_list = true, .schema = &schema_event_link),
    NUMBER(struct listening, aside, 8),
    NUMBER(struct listening, since, 10),
    FIELD(struct listening, ignores_used, 12, FIELD_BOOL),
};
const struct schema schema_listening = SCHEMA("listening", struct listening, listening_fields);

static const struct field pending_event_fields[] = {
    FIELD(struct pending_event, value, 1, FIELD_U32),
    FIELD(struct pending_event, number.index, 2, FIELD_U64),
    FIELD(struct pending_event, number.ordinal, 3, FIELD_U32),
    FIELD(struct pending_event, mode, 4, FIELD_U8),
    FIELD(struct pending_event, at_us, 10, FIELD_U64),
    FIELD(struct pending_event, digest, 11, FIELD_ID),
    FIELD(struct pending_event, wants_reply, 12, FIELD_BOOL),
    FIELD(struct pending_event, is_used, 13, FIELD_BOOL),
    FIELD(struct pending_event, sender.name, 14, FIELD_STRING),
    FIELD(struct pending_event, sender.subject, 15, FIELD_BINARY),
};
const struct schema schema_pending_event =
    SCHEMA("pending-event", struct pending_event, pending_event_fields);

/* ---- keys ---- */

enum { NUMBER_BYTES = 12, RUN_BYTES = 16, LISTENER_BYTES = RUN_BYTES + 4 };
/* What stands at a topic. */
enum { AT_TOPIC_EVENT = 1, AT_TOPIC_RUN = 2 };

struct key {
    uint8_t *data;
    size_t size;
};

static void add(struct key *key, const void *data, size_t size)
{
    if (key->data == NULL || size == 0)
        return;
    memcpy(key->data + key->size, data, size);
    key->size += size;
}

static void add_u64(struct key *key, uint64_t number)
{
    uint8_t bytes[8];
    be64_put(bytes, number);
    add(key, bytes, sizeof bytes);
}

static void add_u32(struct key *key, uint32_t number)
{
    uint8_t bytes[4];
    be32_put(bytes, number);
    add(key, bytes, sizeof bytes);
}

static void add_number(struct key *key, struct event_number number)
{
    add_u64(key, number.index);
    add_u32(key, number.ordinal);
}

/* Of a namespace, with room for more. */
static struct key key_in(struct arena *arena, struct bytes namespace_name, size_t room)
{
    struct key key = {arena_room(arena, namespace_name.size + 1 + room), 0};
    add(&key, namespace_name.data, namespace_name.size);
    add(&key, "", 1);
    return key;
}

static struct bytes key_bytes(const struct key *key)
{
    return bytes_of(key->data, key->size);
}

struct bytes key_event(struct arena *arena, struct bytes namespace_name, struct event_number number)
{
    struct key key = key_in(arena, namespace_name, NUMBER_BYTES);
    add_number(&key, number);
    return key_bytes(&key);
}

struct bytes key_events(struct arena *arena, struct bytes namespace_name)
{
    return key_event(arena, namespace_name, (struct event_number){0, 0});
}

struct bytes key_event_id(struct arena *arena, struct bytes namespace_name, struct bytes id,
                          const uint64_t sum[2])
{
    enum { ID_BYTES_MAX = 64 };
    const size_t id_bytes = id.size < ID_BYTES_MAX ? id.size : ID_BYTES_MAX;
    struct key key = key_in(arena, namespace_name, id_bytes + 16);
    add(&key, id.data, id_bytes);
    add_u64(&key, sum[0]);
    add_u64(&key, sum[1]);
    return key_bytes(&key);
}

struct bytes key_question(struct arena *arena, struct bytes namespace_name, struct bytes type,
                          uint64_t question)
{
    struct key key = key_in(arena, namespace_name, type.size + 1 + 8);
    add(&key, type.data, type.size);
    add(&key, "", 1);
    if (question != 0)
        add_u64(&key, question);
    return key_bytes(&key);
}

static struct key key_at_topic(struct arena *arena, struct bytes namespace_name, struct topic topic,
                               uint8_t kind)
{
    struct key key = key_in(arena, namespace_name, TOPIC_GROUP_BYTES + LISTENER_BYTES);
    add_u64(&key, topic.question);
    add(&key, &kind, 1);
    if (topic.answer != 0)
        add_u64(&key, topic.answer);
    return key;
}

struct bytes key_topic_event(struct arena *arena, struct bytes namespace_name, struct topic topic,
                             struct event_number number)
{
    struct key key = key_at_topic(arena, namespace_name, topic, AT_TOPIC_EVENT);
    add_number(&key, number);
    return key_bytes(&key);
}

struct bytes key_topic_run(struct arena *arena, struct bytes namespace_name, struct topic topic,
                           struct id128 run, uint32_t number)
{
    struct key key = key_at_topic(arena, namespace_name, topic, AT_TOPIC_RUN);
    add(&key, run.byte, sizeof run.byte);
    add_u32(&key, number);
    return key_bytes(&key);
}

struct bytes key_topic_events(struct arena *arena, struct bytes namespace_name, struct topic topic)
{
    const struct key key = key_at_topic(arena, namespace_name, topic, AT_TOPIC_EVENT);
    return key_bytes(&key);
}

struct bytes key_topic_runs(struct arena *arena, struct bytes namespace_name, struct topic topic)
{
    const struct key key = key_at_topic(arena, namespace_name, topic, AT_TOPIC_RUN);
    return key_bytes(&key);
}

struct event_number key_topic_number(struct bytes key)
{
    const uint8_t *at = key.data + key.size - NUMBER_BYTES;
    return (struct event_number){be64_get(at), be32_get(at + 8)};
}

struct id128 key_topic_listener(struct bytes key)
{
    struct id128 run;
    memcpy(run.byte, key.data + key.size - LISTENER_BYTES, sizeof run.byte);
    return run;
}

struct bytes key_topic_runs_of(struct bytes key)
{
    return bytes_of(key.data, key.size - LISTENER_BYTES);
}

struct bytes key_taken(struct arena *arena, struct id128 run, const uint64_t sum[2])
{
    struct key key = {arena_room(arena, 32), 0};
    add(&key, run.byte, sizeof run.byte);
    add_u64(&key, sum[0]);
    add_u64(&key, sum[1]);
    return key_bytes(&key);
}
