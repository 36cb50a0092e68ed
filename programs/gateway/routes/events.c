/* Signals and published events: the HTTP binding of CloudEvents 1.0. */
#include <ctype.h>
#include <strings.h>

#include "client/lib/answer.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/routes/route.h"
#include "programs/gateway/routes/signals.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/text/base64.h"
#include "proto/text/json.h"

static const char form_type[] = "application/x-www-form-urlencoded";

struct binary_event {
    struct request *request;
    struct buffer pairs;
    uint32_t pair_count;
    bool has_version; /* as from an SDK, whose known deviations from the binding are accepted */
    enum pawl_error error;
};

static bool has_suffix(const char *text, const char *suffix)
{
    const size_t size = strlen(text), suffix_size = strlen(suffix);
    return size >= suffix_size && strcmp(text + size - suffix_size, suffix) == 0;
}

static enum pawl_error read_json_body(struct request *request, struct buffer *value_out)
{
    struct pawl_diag diag = {0};
    const enum pawl_error error = json_read(request->raw_body, NULL, value_out, &diag);
    if (error == PAWL_OK)
        return PAWL_OK;
    return diag_fail(&request->diag, error, "cannot read the body as JSON: line %d, column %d: %s",
                     diag.line, diag.column, diag.text);
}

static bool has_stray_percent(struct bytes text)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] == '%' &&
            (i + 2 >= text.size || !isxdigit(text.data[i + 1]) || !isxdigit(text.data[i + 2])))
            return true;
    return false;
}

static struct bytes latin1_decode(struct bytes text, struct arena *arena)
{
    uint8_t *out = arena_room(arena, 2 * text.size);
    size_t size = 0;
    for (size_t i = 0; out != NULL && i < text.size; i++) {
        const uint8_t byte = text.data[i];
        if (byte >= 0x80)
            out[size++] = (uint8_t)(0xc0 | byte >> 6);
        out[size++] = byte >= 0x80 ? byte & 0xbf : byte;
    }
    return bytes_of(out, size);
}

/* Section 3.1.3.2 of the binding. Several SDKs do not percent-encode, and their HTTP clients send
 * ISO 8859-1. */
static enum pawl_error value_decode(const struct binary_event *event, const char *line,
                                    const char **value_out)
{
    struct arena *arena = &event->request->arena;
    struct bytes text = field_unquote(text_trim(bytes_string(line)), arena);
    if (event->has_version && !utf8_is_valid(text))
        text = latin1_decode(text, arena);
    if (text.data == NULL)
        return PAWL_E_NO_MEMORY;
    if (!event->has_version || !has_stray_percent(text))
        return percent_decode(text, false, arena, value_out);
    *value_out = arena_string(arena, text);
    return *value_out != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}

static bool has_attribute(const struct binary_event *event, const char *name)
{
    struct value_cursor cursor = value_cursor_of(buffer_bytes(&event->pairs));
    struct value_head key, value;
    while (value_next(&cursor, &key) == PAWL_OK && value_next(&cursor, &value) == PAWL_OK)
        if (text_is(key.bytes, name))
            return true;
    return false;
}

static enum pawl_error add_attribute(struct binary_event *event, const char *header,
                                     const char *encoded)
{
    struct request *request = event->request;
    char *name = arena_string(&request->arena, bytes_string(header + strlen("ce-")));
    const char *value;
    if (name == NULL)
        return PAWL_E_NO_MEMORY;
    for (char *at = name; *at != '\0'; at++)
        *at = (char)tolower((unsigned char)*at);
    if (name[strspn(name, "abcdefghijklmnopqrstuvwxyz0123456789")] != '\0' ||
        strcmp(name, "data") == 0 || strcmp(name, "datacontenttype") == 0)
        return diag_fail(&request->diag, PAWL_E_INVALID,
                         "the header %s is not a CloudEvents attribute; names have only letters "
                         "and digits, the body is the data, and Content-Type is its type",
                         header);
    if (has_attribute(event, name))
        return diag_fail(&request->diag, PAWL_E_INVALID,
                         "the header %s is repeated; an attribute has one value", header);
    const enum pawl_error error = value_decode(event, encoded, &value);
    if (error == PAWL_E_INVALID)
        return diag_fail(&request->diag, error,
                         "the header %s is not percent-encoded UTF-8; write %% as %%25", header);
    TRY(error);
    pack_pair_string(&event->pairs, name, bytes_string(value));
    event->pair_count++;
    return PAWL_OK;
}

static void on_header(void *user, const char *name, const char *value)
{
    struct binary_event *event = user;
    if (event->error == PAWL_OK && strncasecmp(name, "ce-", strlen("ce-")) == 0)
        event->error = add_attribute(event, name, value);
}

static enum pawl_error add_base64(struct binary_event *event, struct bytes data)
{
    pack_text(&event->pairs, "data_base64");
    base64_pack(data, &event->pairs);
    return event->pairs.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static bool is_printable(struct bytes body)
{
    for (size_t i = 0; i < body.size; i++)
        if (iscntrl(body.data[i]) && !isspace(body.data[i]))
            return false;
    return true;
}

static bool starts_with_any(struct bytes body, const char *characters)
{
    const struct bytes text = text_trim(body);
    return text.size > 0 && text.data[0] != '\0' && strchr(characters, text.data[0]) != NULL;
}

/* By default the Python SDK sends no type, and the JavaScript SDK sends this one with any data. */
static bool is_type_unknown(const struct binary_event *event, struct bytes type)
{
    return type.size == 0 ||
           (event->has_version && text_is(type, "application/json; charset=utf-8") &&
            !starts_with_any(event->request->raw_body, "{[\""));
}

/* Returns PAWL_E_LIMIT if the event, with its attributes, cannot hold the body as a value. */
static enum pawl_error json_check(const struct binary_event *event)
{
    struct value_limits limits = value_limits_default;
    struct buffer value = {0};
    limits.bytes_max = PUBLISH_BYTES_MAX;
    limits.depth_max--;
    const enum pawl_error error = json_read(event->request->raw_body, &limits, &value, NULL);
    buffer_done(&value);
    return error;
}

/* Stores the body as the JSON event format does: as a value, as a string, or in base64. */
static enum pawl_error add_data(struct binary_event *event)
{
    struct request *request = event->request;
    const struct bytes type = bytes_string(request_header(request, "Content-Type"));
    const char *media_type = request->media_type;
    if (request->raw_body.size == 0)
        return PAWL_OK;
    if (!utf8_is_valid(type))
        return diag_fail(&request->diag, PAWL_E_INVALID, "the Content-Type header is not UTF-8");
    if (type.size > 0)
        pack_pair_string(&event->pairs, "datacontenttype", type);
    event->pair_count += type.size > 0 ? 2 : 1;
    const bool is_unknown = is_type_unknown(event, type);
    const enum pawl_error json_error = is_unknown ? json_check(event) : PAWL_OK;
    if (json_error == PAWL_E_LIMIT && type.size == 0)
        return add_base64(event, request->raw_body);
    if (is_unknown ? json_error != PAWL_E_INVALID
                   : has_suffix(media_type, "/json") || has_suffix(media_type, "+json")) {
        pack_text(&event->pairs, "data");
        return read_json_body(request, &event->pairs);
    }
    const bool is_text = bytes_have_prefix(bytes_string(media_type), BYTES_LITERAL("text/")) ||
                         has_suffix(media_type, "/xml") || has_suffix(media_type, "+xml") ||
                         strcmp(media_type, form_type) == 0 ||
                         (is_unknown && is_printable(request->raw_body));
    if (!is_text || !utf8_is_valid(request->raw_body))
        return add_base64(event, request->raw_body);
    pack_pair_string(&event->pairs, "data", request->raw_body);
    return PAWL_OK;
}

static enum pawl_error read_binary(struct request *request, struct buffer *event_out)
{
    struct binary_event event = {.request = request,
                                 .has_version = request_header(request, "ce-specversion") != NULL};
    request_each_header(request, on_header, &event);
    if (event.error == PAWL_OK)
        event.error = add_data(&event);
    pack_map(event_out, event.pair_count);
    buffer_append(event_out, event.pairs.data, event.pairs.size);
    event_out->is_failed |= event.pairs.is_failed;
    buffer_done(&event.pairs);
    return event.error;
}

static enum pawl_error read_structured(struct request *request, struct buffer *event_out)
{
    if (request->raw_body.size == 0)
        return diag_fail(&request->diag, PAWL_E_INVALID,
                         "the request has no event; send a body such as {\"type\": "
                         "\"order.paid\", \"data\": {}}, or a ce-type header");
    return read_json_body(request, event_out);
}

enum content_mode { MODE_UNSUPPORTED, MODE_STRUCTURED, MODE_BINARY };

static enum content_mode content_mode_of(struct request *request)
{
    const struct bytes type = bytes_string(request->media_type);
    if (bytes_have_prefix(type, BYTES_LITERAL("application/cloudevents")))
        return text_is(type, "application/cloudevents+json") ? MODE_STRUCTURED : MODE_UNSUPPORTED;
    /* curl sends this type by default, so with JSON it means that the header was forgotten. */
    if (text_is(type, form_type) && starts_with_any(request->raw_body, "{["))
        return MODE_UNSUPPORTED;
    if (request_header(request, "ce-type") != NULL ||
        request_header(request, "ce-specversion") != NULL)
        return MODE_BINARY;
    return text_is(type, "application/json") || request->raw_body.size == 0 ? MODE_STRUCTURED
                                                                            : MODE_UNSUPPORTED;
}

static void reject_media_type(struct request *request)
{
    (void)diag_fail(&request->diag, PAWL_E_INVALID,
                    "cannot read an event with the Content-Type '%.*s'; send one event as "
                    "application/json or application/cloudevents+json (with curl, add -H "
                    "'Content-Type: application/json')",
                    SHOWN(bytes_string(request->media_type)));
    request_fail_with(
        request,
        &(struct problem){.error = PAWL_E_INVALID, .status = 415, .detail = request->diag.text});
}

static void event_send(struct request *request, struct buffer *event)
{
    const char *event_json = route_take_json(request, event);
    if (event_json == NULL)
        return;
    const struct pawl_publish publish = {.size = sizeof publish,
                                         .event_json = event_json,
                                         .workflow_id = request_text(request, "workflowId"),
                                         .run = request_text(request, "run"),
                                         .started_run = request_text(request, "Pawl-Started-Run"),
                                         .visit = request_text(request, "visit"),
                                         .reply = request_flag(request, "reply"),
                                         .keep_ms = (uint64_t)request_integer(request, "ttlMs", 0)};
    REQUEST_CALL(request, route_event_sent, pawl_publish, &publish);
}

void route_send_event(struct request *request)
{
    const enum content_mode mode = content_mode_of(request);
    struct buffer event = {0};
    if (mode == MODE_UNSUPPORTED) {
        reject_media_type(request);
        return;
    }
    const enum pawl_error error =
        mode == MODE_BINARY ? read_binary(request, &event) : read_structured(request, &event);
    if (error != PAWL_OK) {
        buffer_done(&event);
        route_fail(request, error);
        return;
    }
    event_send(request, &event);
}
