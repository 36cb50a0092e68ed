#include "programs/traces/otlp.h"

enum wire_type { VARINT = 0, FIXED64 = 1, DELIMITED = 2, FIXED32 = 5 };

/* Field numbers, as MESSAGE_FIELD. */
enum { REQUEST_RESOURCE_SPANS = 1, RESOURCE_SPANS_RESOURCE = 1, RESOURCE_SPANS_SCOPE_SPANS = 2 };
enum { RESOURCE_ATTRIBUTES = 1, SCOPE_SPANS_SCOPE = 1, SCOPE_SPANS_SPANS = 2 };
enum { SCOPE_NAME = 1, SCOPE_VERSION = 2 };
enum { SPAN_TRACE_ID = 1, SPAN_ID = 2, SPAN_PARENT = 4, SPAN_NAME = 5, SPAN_KIND = 6 };
enum { SPAN_START = 7, SPAN_END = 8, SPAN_ATTRIBUTES = 9, SPAN_LINKS = 13, SPAN_STATUS = 15 };
enum { LINK_TRACE_ID = 1, LINK_SPAN_ID = 2, LINK_ATTRIBUTES = 4 };
enum { STATUS_MESSAGE = 2, STATUS_CODE = 3, RPC_STATUS_MESSAGE = 2 };
enum { PAIR_KEY = 1, PAIR_VALUE = 2, ANY_STRING = 1, ANY_INTEGER = 3 };
enum { RESPONSE_PARTIAL_SUCCESS = 1, PARTIAL_REJECTED = 1, PARTIAL_MESSAGE = 2 };

enum { SPAN_KIND_INTERNAL = 1, STATUS_CODE_ERROR = 2, VARINT_BYTES_MAX = 10 };

/* Writing */

static size_t varint_encode(uint64_t number, uint8_t out[VARINT_BYTES_MAX])
{
    size_t size = 0;
    for (; number >= 0x80; number >>= 7)
        out[size++] = (uint8_t)(number | 0x80);
    out[size] = (uint8_t)number;
    return size + 1;
}

static void varint_put(struct buffer *out, uint64_t number)
{
    uint8_t bytes[VARINT_BYTES_MAX];
    buffer_append(out, bytes, varint_encode(number, bytes));
}

static void number_put(struct buffer *out, unsigned field, uint64_t number)
{
    varint_put(out, field << 3 | VARINT);
    varint_put(out, number);
}

static void bytes_put(struct buffer *out, unsigned field, struct bytes bytes)
{
    varint_put(out, field << 3 | DELIMITED);
    varint_put(out, bytes.size);
    buffer_append(out, bytes.data, bytes.size);
}

static void time_put(struct buffer *out, unsigned field, uint64_t us)
{
    uint8_t bytes[8];
    le64_put(bytes, us * 1000);
    varint_put(out, field << 3 | FIXED64);
    buffer_append(out, bytes, sizeof bytes);
}

static void span_id_put(struct buffer *out, unsigned field, uint64_t id)
{
    uint8_t bytes[8];
    be64_put(bytes, id);
    bytes_put(out, field, bytes_of(bytes, sizeof bytes));
}

/* Starts a field whose length nested_end inserts. */
static size_t nested_begin(struct buffer *out, unsigned field)
{
    varint_put(out, field << 3 | DELIMITED);
    return out->size;
}

static void nested_end(struct buffer *out, size_t begin)
{
    uint8_t length[VARINT_BYTES_MAX];
    const size_t size = out->size - begin, length_size = varint_encode(size, length);
    if (buffer_extend(out, length_size) == NULL)
        return;
    memmove(out->data + begin + length_size, out->data + begin, size);
    memcpy(out->data + begin, length, length_size);
}

/* The value is `text`, or `integer` if that is not NULL. */
static void pair_put(struct buffer *out, unsigned field, struct bytes key, struct bytes text,
                     const int64_t *integer)
{
    const size_t pair = nested_begin(out, field);
    bytes_put(out, PAIR_KEY, key);
    const size_t value = nested_begin(out, PAIR_VALUE);
    if (integer != NULL)
        number_put(out, ANY_INTEGER, (uint64_t)*integer);
    else
        bytes_put(out, ANY_STRING, text);
    nested_end(out, value);
    nested_end(out, pair);
}

void otlp_span(struct buffer *batch, const struct span *span, struct bytes fields)
{
    const size_t begin = nested_begin(batch, SCOPE_SPANS_SPANS);
    const struct bytes prefix = bytes_string(span->prefix);
    bytes_put(batch, SPAN_TRACE_ID, id128_bytes(&span->context.trace));
    span_id_put(batch, SPAN_ID, span->context.span);
    if (span->parent != 0)
        span_id_put(batch, SPAN_PARENT, span->parent);
    const size_t name = nested_begin(batch, SPAN_NAME);
    buffer_append(batch, prefix.data, prefix.size);
    buffer_append(batch, span->name.data, span->name.size);
    nested_end(batch, name);
    number_put(batch, SPAN_KIND, SPAN_KIND_INTERNAL);
    time_put(batch, SPAN_START, span->start_us);
    time_put(batch, SPAN_END, span->end_us);
    buffer_append(batch, fields.data, fields.size);
    nested_end(batch, begin);
}

void otlp_span_text(struct buffer *fields, const char *key, struct bytes text)
{
    if (text.size > 0)
        pair_put(fields, SPAN_ATTRIBUTES, bytes_string(key), text, NULL);
}

void otlp_span_integer(struct buffer *fields, const char *key, int64_t integer)
{
    pair_put(fields, SPAN_ATTRIBUTES, bytes_string(key), bytes_of(NULL, 0), &integer);
}

void otlp_span_link(struct buffer *fields, struct span_context target, const char *relation)
{
    const size_t link = nested_begin(fields, SPAN_LINKS);
    bytes_put(fields, LINK_TRACE_ID, id128_bytes(&target.trace));
    span_id_put(fields, LINK_SPAN_ID, target.span);
    pair_put(fields, LINK_ATTRIBUTES, BYTES_LITERAL("pawl.link"), bytes_string(relation), NULL);
    nested_end(fields, link);
}

void otlp_span_error(struct buffer *fields, struct bytes message)
{
    const size_t status = nested_begin(fields, SPAN_STATUS);
    bytes_put(fields, STATUS_MESSAGE, message);
    number_put(fields, STATUS_CODE, STATUS_CODE_ERROR);
    nested_end(fields, status);
}

void otlp_resource_text(struct buffer *resource, struct bytes key, struct bytes text)
{
    pair_put(resource, RESOURCE_ATTRIBUTES, key, text, NULL);
}

void otlp_request(struct buffer *out, struct bytes resource, struct bytes batch)
{
    const size_t resource_spans = nested_begin(out, REQUEST_RESOURCE_SPANS);
    bytes_put(out, RESOURCE_SPANS_RESOURCE, resource);
    const size_t scope_spans = nested_begin(out, RESOURCE_SPANS_SCOPE_SPANS);
    const size_t scope = nested_begin(out, SCOPE_SPANS_SCOPE);
    bytes_put(out, SCOPE_NAME, BYTES_LITERAL("pawl"));
    bytes_put(out, SCOPE_VERSION, BYTES_LITERAL(PAWL_VERSION));
    nested_end(out, scope);
    buffer_append(out, batch.data, batch.size);
    nested_end(out, scope_spans);
    nested_end(out, resource_spans);
}

/* Reading */

struct field {
    uint64_t number, integer;
    struct bytes bytes;
};

static bool varint_take(struct bytes *input, uint64_t *number_out)
{
    uint64_t number = 0;
    for (size_t i = 0; i < input->size && i < VARINT_BYTES_MAX; i++) {
        number |= (uint64_t)(input->data[i] & 0x7f) << (7 * i);
        if (input->data[i] < 0x80) {
            *input = bytes_of(input->data + i + 1, input->size - i - 1);
            *number_out = number;
            return true;
        }
    }
    return false;
}

/* Returns false at the end of the input, and at a malformed field. */
static bool field_take(struct bytes *input, struct field *field_out)
{
    uint64_t tag, size = 0;
    if (!varint_take(input, &tag))
        return false;
    *field_out = (struct field){.number = tag >> 3};
    const uint64_t type = tag & 7;
    if (type == VARINT)
        return varint_take(input, &field_out->integer);
    if (type == FIXED64 || type == FIXED32)
        size = type == FIXED64 ? 8 : 4;
    else if (type != DELIMITED || !varint_take(input, &size))
        return false;
    if (size > input->size)
        return false;
    field_out->bytes = bytes_of(input->data, size);
    *input = bytes_of(input->data + size, input->size - size);
    return true;
}

static struct field field_find(struct bytes message, unsigned number)
{
    struct field field;
    while (field_take(&message, &field))
        if (field.number == number)
            return field;
    return (struct field){0};
}

size_t otlp_batch_count(struct bytes batch)
{
    struct field span;
    size_t count = 0;
    while (field_take(&batch, &span))
        count++;
    return count;
}

size_t otlp_batch_prefix_bytes(struct bytes batch, size_t count)
{
    struct bytes rest = batch;
    struct field span;
    while (count > 0 && field_take(&rest, &span))
        count--;
    return batch.size - rest.size;
}

uint64_t otlp_response_rejected(struct bytes response, struct bytes *message_out)
{
    const struct bytes partial = field_find(response, RESPONSE_PARTIAL_SUCCESS).bytes;
    *message_out = field_find(partial, PARTIAL_MESSAGE).bytes;
    return field_find(partial, PARTIAL_REJECTED).integer;
}

struct bytes otlp_status_message(struct bytes status)
{
    return field_find(status, RPC_STATUS_MESSAGE).bytes;
}
