#include "proto/codec/codec_delta.h"

#include <assert.h>

#include "proto/codec/codec_loops.h"

enum {
    MESSAGE_BYTES_MAX = 1024,
    PAIR_BYTES_MAX = 2 + PACK_AT_BYTES_MAX, /* without the content of a string or a message */
};

static _Alignas(uint64_t) const uint8_t zeros[MESSAGE_BYTES_MAX];

/* Returns the message from which element `i` differs. `base` is NULL in the outermost list. */
static const uint8_t *base_of(const struct schema *schema, const struct list *base,
                              const uint8_t *element, size_t i)
{
    if (base == NULL)
        return i > 0 ? element - schema->struct_bytes : zeros;
    return i < base->count ? (const uint8_t *)base->elements + i * schema->struct_bytes : zeros;
}

/* ---- writing ---- */

/* Returns the end of the buffer, followed by room for one pair, or NULL. */
static uint8_t *pair_begin(struct buffer *out)
{
    if (out->capacity - out->size >= PAIR_BYTES_MAX)
        /* A buffer with room has data. NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm) */
        return out->data + out->size;
    return buffer_extend(out, PAIR_BYTES_MAX);
}

static void pair_end(struct buffer *out, const uint8_t *at)
{
    out->size = (size_t)(at - out->data);
}

static uint8_t *amount_put(uint8_t *at, int64_t amount)
{
    if (amount < -32 || amount > INT8_MAX)
        return pack_at_integer(at, amount);
    *at = (uint8_t)amount;
    return at + 1;
}

/* Writes all of a value, except for the content of a string or a message. */
static uint8_t *head_put(const struct field *field, const void *base, const void *value,
                         uint8_t *at)
{
    const uint64_t measure = element_measure(field, value);
    switch ((enum field_kind)field->kind) {
    case FIELD_BOOL:
        return pack_at_bool(at, measure != 0);
    case FIELD_U8:
    case FIELD_U32:
    case FIELD_U64:
    case FIELD_I64:
        return amount_put(at, (int64_t)(measure - element_measure(field, base)));
    case FIELD_ID:
        return pack_at_id(at, *(const struct id128 *)value);
    case FIELD_STRING:
        return pack_at_string_head(at, measure);
    case FIELD_BINARY:
    case FIELD_VALUE:
        return pack_at_binary_head(at, measure);
    case FIELD_MESSAGE:
        break;
    }
    return at;
}

static void list_put(const struct schema *schema, const struct list *base, const struct list *list,
                     struct buffer *out);

static void message_put(const struct schema *schema, const uint8_t *base, const uint8_t *message,
                        struct buffer *out)
{
    uint64_t changed = schema->loops->compare(base, message);
    const uint32_t count = (uint32_t)__builtin_popcountll(changed);
    uint8_t *at = pair_begin(out);
    if (at != NULL)
        pair_end(out, pack_at_map(at, count));
    for (; changed != 0 && (at = pair_begin(out)) != NULL; changed &= changed - 1) {
        const struct field *field = &schema->fields[__builtin_ctzll(changed)];
        const void *before = base + field->offset, *value = message + field->offset;
        assert(!field->is_list || field->kind == FIELD_MESSAGE);
        pair_end(out, head_put(field, before, value, pack_at_unsigned(at, field->key)));
        if (field->is_list)
            list_put(field->schema, before, value, out);
        else if (field->kind == FIELD_MESSAGE)
            message_put(field->schema, before, value, out);
        else if (!field_is_fixed(field))
            buffer_append(out, ((const struct bytes *)value)->data,
                          ((const struct bytes *)value)->size);
    }
}

static void list_put(const struct schema *schema, const struct list *base, const struct list *list,
                     struct buffer *out)
{
    uint8_t *at = pair_begin(out);
    assert(schema->struct_bytes <= sizeof zeros && schema->field_count <= SCHEMA_FIELDS_EARLY);
    if (at != NULL)
        pair_end(out, pack_at_array(at, (uint32_t)list->count));
    for (size_t i = 0; i < list->count; i++) {
        const uint8_t *element = (const uint8_t *)list->elements + i * schema->struct_bytes;
        message_put(schema, base_of(schema, base, element, i), element, out);
    }
}

void codec_deltas_encode(const struct schema *schema, struct list messages, struct buffer *out)
{
    list_put(schema, NULL, &messages, out);
}

/* ---- reading ---- */

static inline enum pawl_error head_get(struct decoder *decoder, enum value_kind kind,
                                       struct value_head *head_out)
{
    return head_next(&decoder->cursor, head_out) == PAWL_OK && head_out->kind == kind
               ? PAWL_OK
               : PAWL_E_INVALID;
}

static enum pawl_error amount_add(struct decoder *decoder, const struct field *field, void *value)
{
    struct value_head head;
    TRY(head_get(decoder, VALUE_INTEGER, &head));
    const uint64_t sum = element_measure(field, value) + (uint64_t)head.integer;
    if (field->kind == FIELD_U8)
        *(uint8_t *)value = (uint8_t)sum;
    else if (field->kind == FIELD_U32)
        *(uint32_t *)value = (uint32_t)sum;
    else
        *(uint64_t *)value = sum;
    return element_measure(field, value) == sum ? PAWL_OK : PAWL_E_INVALID;
}

static enum pawl_error list_get(struct decoder *decoder, const struct schema *schema,
                                const struct list *base, struct list *list_out);
static enum pawl_error message_get(struct decoder *decoder, const struct schema *schema,
                                   uint8_t *message);

static enum pawl_error field_get(struct decoder *decoder, const struct field *field, void *value)
{
    switch ((enum field_kind)field->kind) {
    case FIELD_BOOL:
        return bool_decode(decoder, field, value);
    case FIELD_U8:
    case FIELD_U32:
    case FIELD_U64:
    case FIELD_I64:
        return amount_add(decoder, field, value);
    case FIELD_ID:
        return id_decode(decoder, field, value);
    case FIELD_STRING:
        return string_decode(decoder, field, value);
    case FIELD_BINARY:
    case FIELD_VALUE:
        return binary_decode(decoder, field, value);
    case FIELD_MESSAGE:
        break;
    }
    return field->is_list ? list_get(decoder, field->schema, value, value)
                          : message_get(decoder, field->schema, value);
}

/* Keys ascend from 1, so a field is at index key - 1 or before. */
static const struct field *field_find(const struct schema *schema, uint64_t key)
{
    size_t end = key < schema->field_count ? key : schema->field_count;
    while (end > 0 && schema->fields[end - 1].key > key)
        end--;
    return end > 0 && schema->fields[end - 1].key == key ? &schema->fields[end - 1] : NULL;
}

/* Changes `message`, which is a copy of its base. */
static enum pawl_error message_get(struct decoder *decoder, const struct schema *schema,
                                   uint8_t *message)
{
    struct value_head head;
    TRY(head_get(decoder, VALUE_MAP, &head));
    for (uint32_t i = 0; i < head.count; i++) {
        uint64_t key;
        TRY(unsigned_decode(decoder, NULL, UINT64_MAX, &key));
        const struct field *field = field_find(schema, key);
        TRY(field != NULL ? field_get(decoder, field, message + field->offset)
                          : value_skip(&decoder->cursor));
    }
    return PAWL_OK;
}

static enum pawl_error list_get(struct decoder *decoder, const struct schema *schema,
                                const struct list *base, struct list *list_out)
{
    struct value_head head;
    assert(schema->struct_bytes <= sizeof zeros && schema->field_count <= SCHEMA_FIELDS_EARLY);
    TRY(head_get(decoder, VALUE_ARRAY, &head));
    if (head.count > (size_t)(decoder->cursor.end - decoder->cursor.at))
        return PAWL_E_INVALID;
    uint8_t *elements = arena_room(decoder->arena, (size_t)head.count * schema->struct_bytes);
    if (elements == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < head.count; i++) {
        uint8_t *element = elements + i * schema->struct_bytes;
        memcpy(element, base_of(schema, base, element, i), schema->struct_bytes);
        TRY(message_get(decoder, schema, element));
    }
    *list_out = (struct list){elements, head.count};
    return PAWL_OK;
}

enum pawl_error codec_deltas_decode(const struct schema *schema, struct bytes in,
                                    struct arena *arena, struct list *messages_out)
{
    struct decoder decoder = {.cursor = value_cursor_of(in), .arena = arena, .schema = schema};
    TRY(list_get(&decoder, schema, NULL, messages_out));
    return decoder.cursor.at == decoder.cursor.end ? PAWL_OK : PAWL_E_INVALID;
}
