#include "programs/kafka/records/request.h"

#include <sodium.h>
#include <stdio.h>

#include "programs/kafka/records/cloudevent.h"
#include "proto/base/limits.h"

/* ---- identity ---- */

/* librdkafka 2.0 does not report topic IDs. The timestamp and the content tell apart the records
 * that a recreated or truncated topic has at the same offset, even if the generation is unchanged.
 */
static void id_derive(const struct mapping *mapping, const struct in_topic *topic,
                      const struct message *message, char id_out[REQUEST_UUID_BYTES])
{
    uint8_t position[20];
    be32_put(position, (uint32_t)message->partition);
    be64_put(position + 4, (uint64_t)message->offset);
    be64_put(position + 12, (uint64_t)message->timestamp_ms);
    const struct bytes parts[] = {bytes_string(mapping->name),
                                  bytes_string(topic->name),
                                  bytes_string(topic->generation),
                                  bytes_of(position, sizeof position),
                                  message->key,
                                  message->value};
    uuid_derive(parts, sizeof parts / sizeof *parts, id_out);
}

/* A collision only orders two records that need no order. */
static uint64_t ordering_key(struct bytes key)
{
    static const uint8_t seed[crypto_shorthash_KEYBYTES];
    uint8_t hash[crypto_shorthash_BYTES];
    if (key.size == 0)
        return 0;
    crypto_shorthash(hash, key.data, key.size, seed);
    return le64_get(hash) | 1;
}

/* ---- rules ---- */

static void record_pack(const struct message *message, const char *id, struct buffer *out)
{
    pack_map(out, 7);
    pack_pair_string(out, "id", bytes_string(id));
    pack_pair_string(out, "topic", bytes_string(message->topic));
    pack_pair_unsigned(out, "partition", (uint64_t)message->partition);
    pack_pair_unsigned(out, "offset", (uint64_t)message->offset);
    pack_text(out, "timestamp");
    pack_integer(out, message->timestamp_ms);
    pack_text(out, "key");
    octets_pack(message->key, out);
    pack_text(out, "headers");
    const uint32_t count = headers_pack(message, "", NULL);
    pack_map(out, count);
    (void)headers_pack(message, "", out);
}

enum pawl_error request_make(const struct mapping *mapping, const struct in_topic *topic,
                             const struct message *message, struct arena *scratch,
                             struct request *request, struct pawl_diag *diag)
{
    struct buffer record = {0}, event = {0}, data = {0};
    id_derive(mapping, topic, message, request->id);
    enum pawl_error error = cloudevent_decode(message, &event, &data, diag);
    if (error == PAWL_OK)
        record_pack(message, request->id, &record);
    if (record.is_failed || event.is_failed || data.is_failed)
        error = diag_fail(diag, PAWL_E_LIMIT, "the decoded record is larger than %zu MiB",
                          BUFFER_BYTES_MAX >> 20);
    const struct rule_input input = {
        .rules = topic->rules,
        .rule_count = topic->rule_count,
        .scope = {mapping->name, topic->name},
        .data = buffer_bytes(&data),
        .description = buffer_bytes(&record),
        .event = buffer_bytes(&event),
        .traceparent = message_header(message, "traceparent"),
        .now_us = message->timestamp_ms > 0 ? (uint64_t)message->timestamp_ms * 1000 : 0};
    if (error == PAWL_OK)
        error = request_build(&input, scratch, request, diag);
    if (error == PAWL_E_NO_MEMORY) /* it would recur at every delivery */
        error = diag_fail(diag, PAWL_E_LIMIT,
                          "the record or its rule needs more than %zu MiB of memory",
                          HEAVY_ARENA_MAX >> 20);
    buffer_done(&record);
    buffer_done(&event);
    buffer_done(&data);
    return error;
}

void request_keys(const struct request *request, const struct in_topic *topic,
                  const struct message *message, uint64_t keys_out[WINDOW_KEYS])
{
    keys_out[KEY_RECORD] = topic->is_ordered_by_key ? ordering_key(message->key) : 1;
    keys_out[KEY_WORKFLOW] = ordering_key(bytes_string(request->start.workflow_id));
    keys_out[KEY_SIGNAL] = request->rule->action == ACTION_SIGNAL ? keys_out[KEY_WORKFLOW] : 0;
}

/* ---- dead letters ---- */

void dead_letter_make(struct message *message, const char *topic, const char *id,
                      enum pawl_error error, const char *reason, bool is_shortened,
                      struct arena *arena)
{
    char partition[16], offset[24];
    snprintf(partition, sizeof partition, "%d", message->partition);
    snprintf(offset, sizeof offset, "%lld", (long long)message->offset);
    const char *const headers[][2] = {{"id", id},
                                      {"topic", message->topic},
                                      {"partition", partition},
                                      {"offset", offset},
                                      {"error", pawl_error_name(error)},
                                      {"reason", reason},
                                      {"omitted", is_shortened ? "true" : NULL}};
    if (is_shortened)
        *message = (struct message){.key = bytes_string(id), .value = BYTES_LITERAL("")};
    message->topic = topic;
    for (size_t i = 0; i < sizeof headers / sizeof *headers && headers[i][1] != NULL; i++)
        message_header_add(message, arena, "pawl_", bytes_string(headers[i][0]),
                           bytes_string(headers[i][1]));
}
