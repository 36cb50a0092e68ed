#include "programs/kafka/records/cloudevent.h"

#include <sodium.h>

#include "programs/common/resources/document.h"
#include "programs/common/shell/print.h"
#include "programs/kafka/formats/octets.h"
#include "proto/value/counted.h"

#define HEADER_PREFIX "ce_"

static bool is_repeated_later(const struct message *message, size_t index)
{
    for (size_t i = index + 1; i < message->header_count; i++)
        if (strcmp(message->headers[i].name, message->headers[index].name) == 0)
            return true;
    return false;
}

void headers_pack(const struct message *message, const char *prefix, struct buffer *out)
{
    for (size_t i = 0; i < message->header_count; i++) {
        const struct header *header = &message->headers[i];
        const struct bytes name = bytes_string(header->name);
        if (!bytes_have_prefix(name, bytes_string(prefix)) || !utf8_is_valid(name) ||
            is_repeated_later(message, i))
            continue;
        pack_text(out, header->name + strlen(prefix));
        octets_pack(header->value, out);
    }
}

/* ---- reading ---- */

static bool is_binary_event(const struct message *message)
{
    return message_header(message, HEADER_PREFIX "specversion").size > 0;
}

static bool is_structured_event(const struct message *message, enum record_format format)
{
    const struct bytes type = message_header(message, "content-type");
    const struct bytes structured = BYTES_LITERAL("application/cloudevents");
    return format != FORMAT_TEXT && format != FORMAT_BYTES && type.size >= structured.size &&
           word_is(bytes_of(type.data, structured.size), (const char *)structured.data);
}

/* Returns FORMAT_AUTO for a value that is JSON or has a schema. */
static enum record_format format_detect(const struct message *message,
                                        const struct schema_source *schemas)
{
    const struct bytes type = message_header(message, "content-type");
    if (type.size == 0 || media_type_is_json(type))
        return FORMAT_AUTO;
    if (schemas->find != NULL && has_schema_prefix(message->value) &&
        (memmem(type.data, type.size, "avro", 4) || memmem(type.data, type.size, "protobuf", 8)))
        return FORMAT_AUTO;
    return utf8_is_valid(message->value) ? FORMAT_TEXT : FORMAT_BYTES;
}

bool value_has_schema(const struct message *message, enum record_format format,
                      const struct schema_source *schemas)
{
    if (!has_schema_prefix(message->value))
        return false;
    if (format == FORMAT_AUTO && !is_structured_event(message, format))
        format = format_detect(message, schemas);
    return format != FORMAT_TEXT && format != FORMAT_BYTES;
}

static enum pawl_error structured_decode(const struct message *message, enum record_format format,
                                         const struct schema_source *schemas,
                                         struct buffer *event_out, struct buffer *data_out,
                                         struct buffer *rounded_out, struct pawl_diag *diag)
{
    struct buffer whole = {0}, rounded = {0};
    enum pawl_error error =
        format_decode(format, schemas, "value", message->value, &whole, &rounded, diag);
    const struct bytes event = buffer_bytes(&whole);
    if (error == PAWL_OK && value_kind_of(event) != VALUE_MAP)
        error = diag_fail(diag, PAWL_E_INVALID, "a structured CloudEvent must be one JSON object");
    if (error == PAWL_OK) {
        struct bytes data = value_null;
        if (!node_get(event, "data", &data))
            (void)node_get(event, "data_base64", &data);
        if (data_out != NULL)
            pack_value(data_out, data);
        if (data_out != NULL && node_get(buffer_bytes(&rounded), "data", &data))
            pack_value(rounded_out, data);
        map_without(event, NAMES("data"), event_out);
    }
    buffer_done(&whole);
    buffer_done(&rounded);
    return error;
}

/* The attributes of a CloudEvent in binary mode, whose data is read in `format`. */
static enum pawl_error attributes_pack(const struct message *message, enum record_format format,
                                       struct buffer *out, struct pawl_diag *diag)
{
    const struct bytes type = message_header(message, "content-type");
    const bool has_type = type.size > 0 && !message_header(message, "ce_datacontenttype").data;
    const bool is_base64 = format == FORMAT_BYTES && message->value.size > 0;
    const bool is_converted =
        format != FORMAT_TEXT && format != FORMAT_BYTES && !media_type_is_json(type);
    if (message_header(message, "ce_data").data || message_header(message, "ce_data_base64").data)
        return diag_fail(diag, PAWL_E_INVALID, "a header cannot hold the data of a CloudEvent");
    const struct counted map = counted_map(out);
    headers_pack(message, HEADER_PREFIX, out);
    if (has_type) {
        pack_text(out, "datacontenttype");
        octets_pack(is_converted ? BYTES_LITERAL("application/json") : type, out);
    }
    if (is_base64) {
        pack_text(out, "data_base64");
        base64_pack(message->value, out);
    }
    counted_close(map);
    return PAWL_OK;
}

enum pawl_error cloudevent_decode(const struct message *message, enum record_format format,
                                  const struct schema_source *schemas, struct buffer *event_out,
                                  struct buffer *data_out, struct buffer *rounded_out,
                                  struct pawl_diag *diag)
{
    if (is_structured_event(message, format))
        return structured_decode(message, format, schemas, event_out, data_out, rounded_out, diag);
    const enum record_format used =
        format == FORMAT_AUTO ? format_detect(message, schemas) : format;
    const bool is_event = is_binary_event(message);
    if (is_event)
        TRY(attributes_pack(message, used, event_out, diag));
    else
        pack_null(event_out);
    if (data_out == NULL)
        return PAWL_OK;
    if (!is_event && format == FORMAT_AUTO && used == FORMAT_BYTES)
        return diag_fail(diag, PAWL_E_INVALID, "the value is neither JSON nor UTF-8");
    const bool is_absent = is_event && message->value.size == 0;
    return format_decode(used, schemas, "value", is_absent ? bytes_of(NULL, 0) : message->value,
                         data_out, rounded_out, diag);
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
    if (value_string(value_member(event, "data_base64"), &text)) {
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
