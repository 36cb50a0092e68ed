#include "programs/kafka/formats/avro_decode.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "programs/kafka/formats/octets.h"
#include "proto/base/utf8.h"
#include "proto/large/lift.h"
#include "proto/value/value_builder.h"

enum { EXPANSION_MAX = 64 };
enum { DECIMAL_BYTES_MAX = 416 }; /* 1,000 digits, the highest precision of PostgreSQL */

/* The builder bounds the depth and the number of values, also of those that take no input. */
struct decoder {
    struct bytes rest;
    const char *type_field;
    struct bytes failed_field; /* the innermost one */
    struct value_builder builder;
};

static enum pawl_error malformed(struct decoder *decoder, const char *problem)
{
    decoder->builder.problem = problem;
    return PAWL_E_INVALID;
}

static enum pawl_error octets_take(struct decoder *decoder, int64_t size, struct bytes *octets_out)
{
    if (size < 0 || (uint64_t)size > decoder->rest.size)
        return malformed(decoder, size < 0 ? "a length is negative" : "the data ends too early");
    *octets_out = bytes_of(decoder->rest.data, (size_t)size);
    decoder->rest = bytes_of(decoder->rest.data + size, decoder->rest.size - (size_t)size);
    return PAWL_OK;
}

static enum pawl_error long_take(struct decoder *decoder, int64_t *number_out)
{
    uint64_t zigzag = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
        struct bytes next;
        TRY(octets_take(decoder, 1, &next));
        zigzag |= (uint64_t)(next.data[0] & 0x7f) << shift;
        if (next.data[0] < (shift < 63 ? 0x80 : 2)) {
            *number_out = (int64_t)(zigzag >> 1) ^ -(int64_t)(zigzag & 1);
            return PAWL_OK;
        }
    }
    return malformed(decoder, "a number has more than 64 bits");
}

static enum pawl_error string_take(struct decoder *decoder, struct bytes *text_out)
{
    int64_t size;
    TRY(long_take(decoder, &size));
    TRY(octets_take(decoder, size, text_out));
    return utf8_is_valid(*text_out) ? PAWL_OK : malformed(decoder, "a string is not UTF-8");
}

static enum pawl_error member_take(struct decoder *decoder, const struct avro_type *type,
                                   const struct avro_member **member_out)
{
    int64_t index;
    TRY(long_take(decoder, &index));
    if ((uint64_t)index >= type->member_count)
        return malformed(decoder, "the index of a union or an enum is out of range");
    *member_out = &type->members[index];
    return PAWL_OK;
}

/* ---- scalars ---- */

/* Returns 0.1 for the float nearest to 0.1, where a cast gives 0.10000000149011612. */
static double float_widen(float narrow)
{
    char text[32];
    for (int digits = 6; digits <= 9; digits++) {
        snprintf(text, sizeof text, "%.*g", digits, (double)narrow);
        if (strtof(text, NULL) == narrow)
            break;
    }
    return strtod(text, NULL);
}

static void real_pack(struct bytes octets, struct buffer *out)
{
    double real;
    float narrow;
    if (octets.size == sizeof narrow) {
        memcpy(&narrow, &(uint32_t){le32_get(octets.data)}, sizeof narrow);
        real = float_widen(narrow);
    } else {
        memcpy(&real, &(uint64_t){le64_get(octets.data)}, sizeof real);
    }
    if (isfinite(real))
        pack_float(out, real);
    else
        pack_text(out, isnan(real) ? "NaN" : real > 0 ? "Infinity" : "-Infinity");
}

/* `octets` is a big-endian integer in two's complement. */
static void decimal_pack(struct bytes octets, size_t scale, struct buffer *out)
{
    const bool is_negative = octets.data[0] >= 0x80;
    uint8_t digits[DECIMAL_SCALE_MAX + 3 * DECIMAL_BYTES_MAX] = {0}; /* the lowest first */
    size_t count = 0;
    for (size_t i = 0; i < octets.size; i++) {
        unsigned carry = octets.data[i];
        if (is_negative)
            carry = 0xff - carry + (i + 1 == octets.size);
        size_t at = 0;
        for (; at < count || carry > 0; at++, carry /= 10) {
            carry += digits[at] * 256U;
            digits[at] = (uint8_t)(carry % 10);
        }
        count = at;
    }
    count = count > scale ? count : scale + 1;
    pack_string_head(out, (uint32_t)(count + is_negative + (scale > 0)));
    buffer_append(out, "-", is_negative);
    for (; count > 0; count--) {
        buffer_append(out, ".", count == scale);
        buffer_append(out, &"0123456789"[digits[count - 1]], 1);
    }
}

static enum pawl_error octets_decode(struct decoder *decoder, const struct avro_type *type)
{
    int64_t size = type->size;
    struct bytes octets;
    if (type->kind == AVRO_BYTES)
        TRY(long_take(decoder, &size));
    TRY(octets_take(decoder, size, &octets));
    if (!type->is_decimal)
        base64_pack(octets, decoder->builder.out);
    else if (size > 0 && size <= DECIMAL_BYTES_MAX)
        decimal_pack(octets, type->scale, decoder->builder.out);
    else
        return malformed(decoder, "a decimal must have 1 to 416 bytes");
    return PAWL_OK;
}

static enum pawl_error scalar_decode(struct decoder *decoder, const struct avro_type *type)
{
    struct buffer *out = decoder->builder.out;
    const struct avro_member *symbol;
    struct bytes octets;
    int64_t number;
    TRY(value_builder_node(&decoder->builder, 0));
    if (type->kind == AVRO_NULL) {
        pack_null(out);
    } else if (type->kind == AVRO_BOOLEAN) {
        TRY(octets_take(decoder, 1, &octets));
        if (octets.data[0] > 1)
            return malformed(decoder, "a boolean is neither 0 nor 1");
        pack_bool(out, octets.data[0] == 1);
    } else if (type->kind == AVRO_INT32 || type->kind == AVRO_INT64) {
        TRY(long_take(decoder, &number));
        if (type->kind == AVRO_INT32 && (number < INT32_MIN || number > INT32_MAX))
            return malformed(decoder, "an int has more than 32 bits");
        pack_integer(out, number);
    } else if (type->kind == AVRO_FLOAT || type->kind == AVRO_DOUBLE) {
        TRY(octets_take(decoder, type->kind == AVRO_FLOAT ? 4 : 8, &octets));
        real_pack(octets, out);
    } else if (type->kind == AVRO_STRING) {
        TRY(string_take(decoder, &octets));
        pack_string(out, octets);
    } else if (type->kind == AVRO_ENUM) {
        TRY(member_take(decoder, type, &symbol));
        pack_string(out, symbol->name);
    } else {
        return octets_decode(decoder, type);
    }
    return PAWL_OK;
}

/* ---- records, arrays and maps ---- */

static enum pawl_error datum_decode(struct decoder *decoder, const struct avro_type *type);

static enum pawl_error key_pack(struct decoder *decoder, struct bytes key)
{
    TRY(value_builder_node(&decoder->builder, 0));
    pack_string(decoder->builder.out, key);
    return value_builder_key(&decoder->builder, key.size, 0);
}

static enum pawl_error pair_decode(struct decoder *decoder, struct avro_member pair)
{
    TRY(key_pack(decoder, pair.name));
    return datum_decode(decoder, pair.type);
}

static enum pawl_error fields_decode(struct decoder *decoder, const struct avro_type *record)
{
    enum pawl_error error = PAWL_OK;
    if (decoder->type_field != NULL) {
        TRY(key_pack(decoder, bytes_string(decoder->type_field)));
        TRY(value_builder_node(&decoder->builder, 0));
        pack_string(decoder->builder.out, record->name);
    }
    for (size_t i = 0; error == PAWL_OK && i < record->member_count; i++) {
        error = pair_decode(decoder, record->members[i]);
        if (error != PAWL_OK && decoder->failed_field.size == 0)
            decoder->failed_field = utf8_cut(record->members[i].name, NAME_BYTES_MAX);
    }
    return error;
}

static enum pawl_error item_decode(struct decoder *decoder, const struct avro_type *collection)
{
    struct avro_member item = collection->members[0];
    if (collection->kind == AVRO_ARRAY)
        return datum_decode(decoder, item.type);
    TRY(string_take(decoder, &item.name));
    return pair_decode(decoder, item);
}

/* A negative count is followed by the size of its block. */
static enum pawl_error blocks_decode(struct decoder *decoder, const struct avro_type *collection)
{
    int64_t count, size = 0;
    do {
        TRY(long_take(decoder, &count));
        if (count < 0)
            TRY(long_take(decoder, &size));
        const size_t size_before = decoder->rest.size;
        for (uint64_t left = count < 0 ? -(uint64_t)count : (uint64_t)count; left > 0; left--)
            TRY(item_decode(decoder, collection));
        if (count < 0 && (uint64_t)size != size_before - decoder->rest.size)
            return malformed(decoder, "a block has the wrong size");
    } while (count != 0);
    return PAWL_OK;
}

static enum pawl_error datum_decode(struct decoder *decoder, const struct avro_type *type)
{
    for (const struct avro_member *branch; type->kind == AVRO_UNION; type = branch->type)
        TRY(member_take(decoder, type, &branch));
    if (type->kind != AVRO_RECORD && type->kind != AVRO_ARRAY && type->kind != AVRO_MAP)
        return scalar_decode(decoder, type);
    TRY(value_builder_open(&decoder->builder, type->kind != AVRO_ARRAY, 0));
    TRY(type->kind == AVRO_RECORD ? fields_decode(decoder, type) : blocks_decode(decoder, type));
    return value_builder_close(&decoder->builder);
}

const struct avro_type *avro_branch(const struct avro_type *type, struct bytes encoded)
{
    struct decoder decoder;
    decoder.rest = encoded;
    for (const struct avro_member *branch; type->kind == AVRO_UNION; type = branch->type)
        if (member_take(&decoder, type, &branch) != PAWL_OK)
            return NULL;
    return type;
}

enum pawl_error avro_decode(const struct avro_type *type, struct bytes encoded,
                            const char *type_field, struct buffer *out, struct pawl_diag *diag)
{
    /* A few bytes can stand for any number of nulls, so the limit grows with the record. */
    const size_t expanded = EXPANSION_MAX * encoded.size;
    const size_t bytes_max = expanded > VALUE_BYTES_MAX ? expanded : VALUE_BYTES_MAX;
    struct value_limits limits = value_limits_large;
    limits.bytes_max = bytes_max < limits.bytes_max ? bytes_max : limits.bytes_max;

    struct decoder decoder;
    decoder.rest = encoded;
    decoder.type_field = type_field;
    decoder.failed_field = BYTES_LITERAL("");
    value_builder_init(&decoder.builder, out, NULL, &limits);
    enum pawl_error error = datum_decode(&decoder, type);
    if (error == PAWL_OK)
        error = value_builder_check(&decoder.builder, 0);
    if (error == PAWL_OK && decoder.rest.size > 0)
        error = malformed(&decoder, "more data follows the end");
    if (error != PAWL_OK)
        (void)diag_fail(diag, error, "%s (after %zu bytes%s%.*s)", decoder.builder.problem,
                        encoded.size - decoder.rest.size,
                        decoder.failed_field.size > 0 ? ", in the field " : "",
                        (int)decoder.failed_field.size, (const char *)decoder.failed_field.data);
    return value_builder_finish(&decoder.builder, error);
}
