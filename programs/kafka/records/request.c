#include "programs/kafka/records/request.h"

#include <sodium.h>
#include <stdio.h>

#include "programs/kafka/formats/octets.h"
#include "programs/kafka/records/cloudevent.h"
#include "proto/base/limits.h"
#include "proto/value/counted.h"

enum { HEADERS_MAX = 1000 };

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

/* The parts of a record that rules have needed so far. An empty buffer is not decoded yet. */
struct decoded {
    const struct message *message;
    struct schema_source schemas;
    const char *id;
    enum record_format key_format, value_format;
    bool has_schema; /* in `record` */
    struct buffer record, event, data, rounded;
    struct rule_input input;
};

static enum pawl_error record_pack(struct decoded *decoded, struct pawl_diag *diag)
{
    const struct message *message = decoded->message;
    struct buffer *out = &decoded->record;
    if (message->header_count > HEADERS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "the record has more than %d headers", HEADERS_MAX);
    const struct counted map = counted_map(out);
    pack_pair_string(out, "id", bytes_string(decoded->id));
    pack_pair_string(out, "topic", bytes_string(message->topic));
    pack_pair_unsigned(out, "partition", (uint64_t)message->partition);
    pack_pair_unsigned(out, "offset", (uint64_t)message->offset);
    pack_text(out, "timestamp");
    pack_integer(out, message->timestamp_ms);
    pack_text(out, "key");
    if (decoded->key_format == FORMAT_AUTO)
        octets_pack(message->key, out);
    else
        TRY(format_decode(decoded->key_format, &decoded->schemas, "key", message->key, out, NULL,
                          diag));
    pack_text(out, "headers");
    const struct counted headers = counted_map(out);
    headers_pack(message, "", out);
    counted_close(headers);
    if (decoded->has_schema) {
        pack_text(out, "schema");
        TRY(format_schema_pack(decoded->value_format, &decoded->schemas, message->value, out,
                               diag));
    }
    counted_close(map);
    return PAWL_OK;
}

static enum pawl_error parts_decode(struct decoded *decoded, const struct rule_formats *formats,
                                    struct record_parts parts, struct pawl_diag *diag)
{
    const bool has_schema =
        parts.has_schema && value_has_schema(decoded->message, formats->value, &decoded->schemas);
    const bool is_other_format =
        decoded->value_format != formats->value ||
        !bytes_equal(bytes_string(decoded->schemas.type_field), bytes_string(formats->type_field));
    if (is_other_format || (has_schema && !decoded->has_schema) ||
        (parts.has_key && decoded->key_format != formats->key)) {
        decoded->key_format = parts.has_key ? formats->key : FORMAT_AUTO;
        decoded->value_format = formats->value;
        decoded->schemas.type_field = formats->type_field;
        decoded->has_schema = has_schema;
        buffer_reset(&decoded->record);
    }
    if (decoded->record.size == 0)
        TRY(record_pack(decoded, diag));
    if (is_other_format || (parts.has_data && decoded->data.size == 0)) {
        buffer_reset(&decoded->event);
        buffer_reset(&decoded->data);
        buffer_reset(&decoded->rounded);
    }
    if ((parts.has_event || parts.has_data) && decoded->event.size == 0)
        TRY(cloudevent_decode(decoded->message, formats->value, &decoded->schemas, &decoded->event,
                              parts.has_data ? &decoded->data : NULL, &decoded->rounded, diag));
    if (decoded->record.is_failed || decoded->event.is_failed || decoded->data.is_failed ||
        decoded->rounded.is_failed)
        return diag_fail(diag, PAWL_E_LIMIT, "the decoded record is larger than %zu MiB",
                         BUFFER_BYTES_MAX >> 20);
    decoded->input.description = buffer_bytes(&decoded->record);
    decoded->input.event = parts.has_event ? buffer_bytes(&decoded->event) : value_null;
    decoded->input.rounded = buffer_bytes(&decoded->rounded);
    decoded->input.data = parts.has_data ? buffer_bytes(&decoded->data) : value_null;
    return PAWL_OK;
}

static enum pawl_error rules_apply(const struct in_topic *topic, struct decoded *decoded,
                                   struct arena *scratch, struct request *request,
                                   struct pawl_diag *diag)
{
    static const struct record_parts all = {true, true, true, true};
    struct rule_run run = rule_run_of(&decoded->input, scratch);
    for (size_t i = 0; i < topic->rule_count; i++) {
        const struct rule_formats *formats = &topic->formats[i];
        bool is_match;
        TRY(parts_decode(decoded, formats, formats->tested, diag));
        const enum pawl_error error = rule_test(&run, &topic->rules[i], &is_match, diag);
        request->is_undecided = run.is_doubtful;
        TRY(error);
        if (!is_match)
            continue;
        TRY(parts_decode(decoded, formats, all, diag));
        return rule_apply(&run, &topic->rules[i], request, diag);
    }
    return PAWL_OK;
}

enum pawl_error request_make(const struct mapping *mapping, const struct in_topic *topic,
                             const struct message *message, struct arena *scratch,
                             struct request *request, struct pawl_diag *diag)
{
    struct decoded decoded = {.message = message,
                              .schemas = mapping->schemas,
                              .id = request->id,
                              .input = {.scope = {mapping->name, topic->name},
                                        .traceparent = message_header(message, "traceparent"),
                                        .now_us = message->timestamp_ms > 0
                                                      ? (uint64_t)message->timestamp_ms * 1000
                                                      : 0}};
    id_derive(mapping, topic, message, request->id);
    enum pawl_error error = rules_apply(topic, &decoded, scratch, request, diag);
    if (error == PAWL_E_NO_MEMORY) /* it would recur at every delivery */
        error = diag_fail(diag, PAWL_E_LIMIT,
                          "the record or its rule needs more than %zu MiB of memory",
                          HEAVY_ARENA_MAX >> 20);
    buffer_done(&decoded.record);
    buffer_done(&decoded.event);
    buffer_done(&decoded.data);
    buffer_done(&decoded.rounded);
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
