#include "programs/kafka/records/cloudevent.h"

#include <sodium.h>

#include "programs/common/resources/document.h"
#include "programs/common/shell/print.h"
#include "proto/text/json.h"

#define HEADER_PREFIX "ce_"

enum { HEADERS_MAX = 1000 };

void octets_pack(struct bytes octets, struct buffer *out)
{
    if (octets.data == NULL)
        pack_null(out);
    else if (utf8_is_valid(octets))
        pack_string(out, octets);
    else
        pack_binary(out, octets);
}

static bool is_repeated_later(const struct message *message, size_t index)
{
    for (size_t i = index + 1; i < message->header_count; i++)
        if (strcmp(message->headers[i].name, message->headers[index].name) == 0)
            return true;
    return false;
}

uint32_t headers_pack(const struct message *message, const char *prefix, struct buffer *out)
{
    uint32_t count = 0;
    for (size_t i = 0; i < message->header_count; i++) {
        const struct header *header = &message->headers[i];
        const struct bytes name = bytes_string(header->name);
        if (!bytes_have_prefix(name, bytes_string(prefix)) || !utf8_is_valid(name) ||
            is_repeated_later(message, i))
            continue;
        count++;
        if (out == NULL)
            continue;
        pack_text(out, header->name + strlen(prefix));
        octets_pack(header->value, out);
    }
    return count;
}

/* ---- reading ---- */

static enum pawl_error json_value_read(struct bytes text, struct buffer *out,
                                       struct pawl_diag *diag)
{
    struct pawl_diag cause = {0};
    const enum pawl_error error = json_read(text, NULL, out, &cause);
    if (error == PAWL_OK)
        return PAWL_OK;
    return diag_fail(diag, error, "the value cannot be read as JSON: %s (line %d, column %d)",
                     cause.text, cause.line, cause.column);
}

static enum pawl_error structured_decode(const struct message *message, struct buffer *event_out,
                                         struct buffer *data_out, struct pawl_diag *diag)
{
    struct buffer whole = {0};
    enum pawl_error error = json_value_read(message->value, &whole, diag);
    const struct bytes event = buffer_bytes(&whole);
    if (error == PAWL_OK && value_kind_of(event) != VALUE_MAP)
        error = diag_fail(diag, PAWL_E_INVALID, "a structured CloudEvent must be one JSON object");
    if (error == PAWL_OK) {
        struct bytes data = value_null;
        if (!node_get(event, "data", &data))
            (void)node_get(event, "data_base64", &data);
        pack_value(data_out, data);
        map_without(event, NAMES("data"), event_out);
    }
    buffer_done(&whole);
    return error;
}

static void base64_pack(struct bytes octets, struct buffer *out)
{
    const size_t size = sodium_base64_encoded_len(octets.size, sodium_base64_VARIANT_ORIGINAL);
    pack_string_head(out, (uint32_t)size - 1);
    char *text = (char *)buffer_extend(out, size);
    if (text == NULL)
        return;
    sodium_bin2base64(text, size, octets.data, octets.size, sodium_base64_VARIANT_ORIGINAL);
    out->size--; /* the NUL */
}

/* A binary CloudEvent, or a plain record. Without a content type, the value must be JSON. */
static enum pawl_error binary_decode(const struct message *message, struct bytes type,
                                     struct buffer *event_out, struct buffer *data_out,
                                     struct pawl_diag *diag)
{
    const struct bytes value = message->value;
    const bool is_event = message_header(message, HEADER_PREFIX "specversion").size > 0;
    const bool has_type = type.size > 0 && !message_header(message, "ce_datacontenttype").data;
    bool is_base64 = false;
    if (value.data == NULL || (is_event && value.size == 0))
        pack_null(data_out);
    else if (type.size == 0 || media_type_is_json(type))
        TRY(json_value_read(value, data_out, diag));
    else if ((is_base64 = !utf8_is_valid(value)))
        base64_pack(value, data_out);
    else
        pack_string(data_out, value);
    if (!is_event) {
        pack_null(event_out);
        return is_base64 ? diag_fail(diag, PAWL_E_INVALID, "the value is neither JSON nor UTF-8")
                         : PAWL_OK;
    }
    if (message_header(message, "ce_data").data || message_header(message, "ce_data_base64").data)
        return diag_fail(diag, PAWL_E_INVALID, "a header cannot hold the data of a CloudEvent");
    pack_map(event_out, headers_pack(message, HEADER_PREFIX, NULL) + has_type + is_base64);
    (void)headers_pack(message, HEADER_PREFIX, event_out);
    if (has_type) {
        pack_text(event_out, "datacontenttype");
        octets_pack(type, event_out);
    }
    if (is_base64) {
        pack_text(event_out, "data_base64");
        pack_value(event_out, buffer_bytes(data_out));
    }
    return PAWL_OK;
}

enum pawl_error cloudevent_decode(const struct message *message, struct buffer *event_out,
                                  struct buffer *data_out, struct pawl_diag *diag)
{
    const struct bytes type = message_header(message, "content-type");
    const struct bytes structured = BYTES_LITERAL("application/cloudevents");
    if (message->header_count > HEADERS_MAX)
        return diag_fail(diag, PAWL_E_LIMIT, "the record has more than %d headers", HEADERS_MAX);
    if (type.size >= structured.size &&
        word_is(bytes_of(type.data, structured.size), (const char *)structured.data))
        return structured_decode(message, event_out, data_out, diag);
    return binary_decode(message, type, event_out, data_out, diag);
}

/* ---- writing ---- */

/* Text that is not base64, which an emit task can give, is sent as it is. */
static struct bytes base64_decode(struct bytes text, struct arena *arena)
{
    uint8_t *octets = arena_alloc(arena, text.size + 1);
    size_t size;
    if (octets == NULL || sodium_base642bin(octets, text.size, (const char *)text.data, text.size,
                                            NULL, &size, NULL, sodium_base64_VARIANT_ORIGINAL) != 0)
        return text;
    return bytes_of(octets, size);
}

/* The value is never null: on a compacted topic, that would delete the workflow's records. */
static void data_encode(struct bytes event, struct arena *arena, struct message *message)
{
    struct bytes type = value_map_string(event, BYTES_LITERAL("datacontenttype")), data, text;
    if (value_string(member_of(event, "data_base64"), &text)) {
        message->value = base64_decode(text, arena);
        type = type.size > 0 ? type : BYTES_LITERAL("application/octet-stream");
    } else if (node_get(event, "data", &data)) {
        type = type.size > 0 ? type : BYTES_LITERAL("application/json");
        if (media_type_is_json(type) || !value_string(data, &message->value))
            message->value = message_json(message, arena, data);
    }
    if (type.size > 0)
        message_header_add(message, arena, "", BYTES_LITERAL("content-type"), type);
}

void cloudevent_encode(struct bytes event, bool is_data_omitted, struct arena *arena,
                       struct message *message)
{
    struct node_pair pair;
    message->value = BYTES_LITERAL("");
    for (struct node_pairs pairs = node_pairs_of(event); node_pair_next(&pairs, &pair);)
        if (!word_is(pair.key, "data") && !word_is(pair.key, "data_base64") &&
            !word_is(pair.key, "datacontenttype"))
            message_header_add_value(message, arena, HEADER_PREFIX, pair.key, pair.value);
    if (is_data_omitted)
        message_header_add(message, arena, HEADER_PREFIX, BYTES_LITERAL("dataomitted"),
                           BYTES_LITERAL("true"));
    else
        data_encode(event, arena, message);
}
