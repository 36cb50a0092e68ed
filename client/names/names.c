#include "client/names/names.h"

#include <inttypes.h>
#include <stdio.h>

#include "proto/base/suggestion.h"
#include "proto/messages/fence_text.h"
#include "proto/value/counted.h"
#include "proto/value/value.h"

enum name_flag {
    OMIT_NULL = 1,
    STRING = 2,  /* an integer becomes a string */
    SECONDS = 4, /* become milliseconds */
    FENCE = 8,   /* term, index and ordinal become one string */
};

/* A field of an object, or a value of an enumeration. The field "." is the enclosing object. */
struct name {
    const char *wire, *standard; /* NULL ends a list */
    enum api_schema schema;      /* of the field's value */
    unsigned flags;
};

static const struct name *const schemas[API_COUNT] = {
#define NAMES_FIELD(wire, standard, schema, flags) {wire, standard, API_##schema, flags}
#define NAMES_VALUE(wire, standard)                {wire, standard, API_NONE, 0}

#define NAMES_SCHEMA(schema, ...) [API_##schema] = (const struct name[]){__VA_ARGS__, {0}},
#include "client/names/names.def"
};

static const struct name *name_find(enum api_schema schema, struct bytes wire)
{
    for (const struct name *at = schemas[schema]; at != NULL && at->wire != NULL; at++)
        if (bytes_equal(bytes_string(at->wire), wire))
            return at;
    return NULL;
}

struct bytes names_standard(enum api_schema schema, struct bytes name)
{
    const struct name *found = name_find(schema, name);
    return found != NULL ? bytes_string(found->standard) : name;
}

enum pawl_error names_history_type(struct bytes name, const char **wire_out, struct pawl_diag *diag)
{
    struct suggestion suggestion;
    suggestion_begin(&suggestion);
    for (const struct name *at = schemas[API_HistoryEventType]; at->wire != NULL; at++) {
        if (bytes_equal(name, bytes_string(at->standard))) {
            *wire_out = at->wire;
            return PAWL_OK;
        }
        if (bytes_equal(name, bytes_string(at->wire)))
            return diag_fail(diag, PAWL_E_INVALID, "there is no history event type '%s'; write %s",
                             at->wire, at->standard);
        suggestion_offer(&suggestion, name, bytes_string(at->standard));
    }
    return diag_fail(diag, PAWL_E_INVALID, "there is no history event type '%.*s'%s",
                     (int)(name.size < 100 ? name.size : 100), (const char *)name.data,
                     suggestion.text);
}

enum pawl_error names_history_types(const char *types, struct buffer *out, struct pawl_diag *diag)
{
    while (types != NULL && *types != '\0') {
        const size_t size = strcspn(types, ",");
        const char *wire = "";
        TRY(names_history_type(bytes_of(types, size), &wire, diag));
        buffer_append(out, ",", out->size > 0);
        buffer_append(out, wire, strlen(wire));
        types += size + (types[size] == ',');
    }
    buffer_append(out, "", out->size > 0);
    return out->is_failed ? diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for the event types")
                          : PAWL_OK;
}

/* ---- values ---- */

static void convert(enum api_schema schema, struct bytes value, bool renames_fields,
                    struct buffer *out);

static uint64_t number_of(struct bytes map, const char *key)
{
    return (uint64_t)value_member_integer(map, key);
}

static bool is_fence_part(struct bytes key)
{
    return bytes_equal(key, BYTES_LITERAL("term")) || bytes_equal(key, BYTES_LITERAL("index")) ||
           bytes_equal(key, BYTES_LITERAL("ordinal"));
}

static void fence_pack(struct bytes parts, struct buffer *out)
{
    const struct msg_fence fence = {.partition = (uint32_t)number_of(parts, "partition"),
                                    .term = number_of(parts, "term"),
                                    .index = number_of(parts, "index"),
                                    .ordinal = (uint32_t)number_of(parts, "ordinal")};
    char text[FENCE_TEXT_BYTES];
    fence_format(&fence, text);
    pack_text(out, text);
}

static void field_convert(const struct name *field, struct bytes value, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    char digits[24];
    const bool has_fence_parts =
        (field->flags & FENCE) != 0 && value_kind_of(value) != VALUE_STRING; /* see names_revert */
    if (value_next(&cursor, &head) != PAWL_OK ||
        ((field->flags & OMIT_NULL) != 0 && head.kind == VALUE_NULL) ||
        (has_fence_parts && number_of(value, "index") == 0))
        return;
    pack_text(out, field->standard);
    if (has_fence_parts) {
        fence_pack(value, out);
    } else if ((field->flags & SECONDS) != 0 && head.kind == VALUE_INTEGER) {
        pack_unsigned(out, (uint64_t)head.integer * 1000);
    } else if ((field->flags & STRING) != 0 && head.kind == VALUE_INTEGER) {
        snprintf(digits, sizeof digits, "%" PRId64, head.integer);
        pack_text(out, digits);
    } else if ((field->flags & STRING) != 0 && head.kind == VALUE_UNSIGNED) {
        snprintf(digits, sizeof digits, "%" PRIu64, head.unsigned_integer);
        pack_text(out, digits);
    } else {
        convert(field->schema, value, true, out);
    }
}

static void map_convert(enum api_schema schema, struct bytes map, bool renames_fields,
                        struct buffer *out)
{
    const struct name *fence = renames_fields ? name_find(schema, BYTES_LITERAL(".")) : NULL;
    struct value_cursor cursor = value_cursor_of(map);
    struct value_head key;
    struct bytes value;
    const struct counted converted = counted_map(out);
    out->is_failed |= value_next(&cursor, &key) != PAWL_OK;
    while (value_next(&cursor, &key) == PAWL_OK && value_take(&cursor, &value) == PAWL_OK) {
        const struct name *field = name_find(schema, key.bytes);
        if (field != NULL && renames_fields) {
            field_convert(field, value, out);
        } else if (fence == NULL || !is_fence_part(key.bytes)) {
            pack_string(out, key.bytes);
            convert(field != NULL ? field->schema : API_NONE, value, renames_fields, out);
        }
    }
    if (fence != NULL)
        field_convert(fence, map, out);
    counted_close(converted);
}

static void convert(enum api_schema schema, struct bytes value, bool renames_fields,
                    struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    struct bytes element;
    if (schema == API_NONE || value.size == 0 || value_next(&cursor, &head) != PAWL_OK)
        head.kind = VALUE_NULL;
    if (head.kind == VALUE_STRING) {
        pack_string(out, names_standard(schema, head.bytes));
    } else if (head.kind == VALUE_MAP) {
        map_convert(schema, value, renames_fields, out);
    } else if (head.kind == VALUE_ARRAY) {
        pack_array(out, head.count);
        for (uint32_t i = 0; i < head.count && value_take(&cursor, &element) == PAWL_OK; i++)
            convert(schema, element, renames_fields, out);
    } else {
        buffer_append(out, value.data, value.size);
    }
}

void names_convert(enum api_schema schema, struct bytes value, struct buffer *out)
{
    convert(schema, value, true, out);
}

void names_convert_values(enum api_schema schema, struct bytes value, struct buffer *out)
{
    convert(schema, value, false, out);
}

/* ---- back to the wire's names ---- */

static const struct name *wire_name_pack(enum api_schema schema, struct bytes name,
                                         struct buffer *out)
{
    for (const struct name *at = schemas[schema]; at != NULL && at->wire != NULL; at++)
        if ((at->flags & FENCE) == 0 && bytes_equal(bytes_string(at->standard), name)) {
            pack_text(out, at->wire);
            return at;
        }

    pack_string(out, name);
    return NULL;
}

void names_revert(enum api_schema schema, struct bytes value, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head, key;
    struct bytes member;
    int64_t ms;
    if (schema == API_NONE || value.size == 0 || value_next(&cursor, &head) != PAWL_OK)
        head.kind = VALUE_NULL;

    if (head.kind == VALUE_STRING) {
        (void)wire_name_pack(schema, head.bytes, out);
    } else if (head.kind == VALUE_ARRAY) {
        pack_array(out, head.count);
        for (uint32_t i = 0; i < head.count && value_take(&cursor, &member) == PAWL_OK; i++)
            names_revert(schema, member, out);
    } else if (head.kind == VALUE_MAP) {
        pack_map(out, head.count);
        while (value_next(&cursor, &key) == PAWL_OK && value_take(&cursor, &member) == PAWL_OK) {
            const struct name *field = wire_name_pack(schema, key.bytes, out);
            if (field != NULL && (field->flags & SECONDS) != 0 && value_integer(member, &ms))
                pack_integer(out, ms / 1000);
            else
                names_revert(field != NULL ? field->schema : API_NONE, member, out);
        }
    } else {
        buffer_append(out, value.data, value.size);
    }
}
