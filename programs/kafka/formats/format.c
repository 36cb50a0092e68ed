#include "programs/kafka/formats/format.h"

#include "programs/common/rules/numbers.h"
#include "programs/kafka/formats/avro_decode.h"
#include "programs/kafka/formats/octets.h"
#include "proto/base/utf8.h"
#include "proto/large/lift.h"

enum { PREFIX_BYTES = 5 };

bool has_schema_prefix(struct bytes octets)
{
    return octets.size >= PREFIX_BYTES && octets.data[0] == 0;
}

static struct bytes payload_of(struct bytes octets)
{
    return has_schema_prefix(octets)
               ? bytes_of(octets.data + PREFIX_BYTES, octets.size - PREFIX_BYTES)
               : octets;
}

static enum pawl_error json_decode(const char *what, struct bytes text, struct buffer *out,
                                   struct buffer *rounded_out, struct pawl_diag *diag)
{
    struct pawl_diag cause = {0};
    const enum pawl_error error =
        numbers_json_read(text, &value_limits_large, out, rounded_out, &cause);
    if (error == PAWL_OK)
        return PAWL_OK;
    return diag_fail(diag, error, "the %s cannot be read as JSON: %s (line %d, column %d)", what,
                     cause.text, cause.line, cause.column);
}

/* Other JSON could be Avro: "0" is also the number 24. */
static enum pawl_error schemaless_check(const char *what, struct bytes payload,
                                        struct pawl_diag *diag)
{
    if (payload.size > 0 && (payload.data[0] == '{' || payload.data[0] == '['))
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "the %s has a schema ID but no JSON object; to read Avro, add "
                     "'schemaRegistry' to the mapping (Protobuf is not supported)",
                     what);
}

/* Leaves *type_out NULL for JSON. */
static enum pawl_error type_find(enum record_format format, const struct schema_source *schemas,
                                 const char *what, struct bytes octets,
                                 const struct avro_type **type_out, struct pawl_diag *diag)
{
    const uint32_t id = be32_get(octets.data + 1);
    if (schemas->find == NULL)
        return schemaless_check(what, payload_of(octets), diag);
    if (id == 0 || id > INT32_MAX) /* a registry would not answer as for an unknown ID */
        return diag_fail(diag, PAWL_E_INVALID, "the %s has the invalid schema ID %u", what, id);
    TRY(schemas->find(schemas->self, id, type_out, diag));
    if (*type_out == NULL && format == FORMAT_AVRO)
        return diag_fail(diag, PAWL_E_INVALID, "the %s is not Avro: schema %u is a JSON Schema",
                         what, id);
    return PAWL_OK;
}

static enum pawl_error prefixed_decode(enum record_format format,
                                       const struct schema_source *schemas, const char *what,
                                       struct bytes octets, struct buffer *out,
                                       struct buffer *rounded_out, struct pawl_diag *diag)
{
    const uint32_t id = be32_get(octets.data + 1);
    const struct bytes payload = payload_of(octets);
    const struct avro_type *type = NULL;
    struct pawl_diag cause = {0};
    TRY(type_find(format, schemas, what, octets, &type, diag));
    if (type == NULL)
        return json_decode(what, payload, out, rounded_out, diag);
    /* Confluent's serializers write no length if the whole schema is "bytes". */
    const struct avro_type unsized = {.kind = AVRO_FIXED,
                                      .size = (int64_t)payload.size,
                                      .is_decimal = type->is_decimal,
                                      .scale = type->scale};
    const enum pawl_error error = avro_decode(type->kind == AVRO_BYTES ? &unsized : type, payload,
                                              schemas->type_field, out, &cause);
    if (error == PAWL_OK)
        return PAWL_OK;
    return diag_fail(diag, error, "the %s cannot be read with Avro schema %u: %s", what, id,
                     cause.text);
}

enum pawl_error format_schema_pack(enum record_format format, const struct schema_source *schemas,
                                   struct bytes octets, struct buffer *out, struct pawl_diag *diag)
{
    const uint32_t id = be32_get(octets.data + 1);
    const struct avro_type *type = NULL;
    if (format != FORMAT_JSON)
        TRY(type_find(format, schemas, "value", octets, &type, diag));
    pack_map(out, 2);
    pack_pair_unsigned(out, "id", id);
    pack_text(out, "type");
    if (type == NULL) {
        pack_null(out);
        return PAWL_OK;
    }
    type = avro_branch(type, payload_of(octets));
    if (type == NULL)
        return diag_fail(
            diag, PAWL_E_INVALID,
            "the value cannot be read with Avro schema %u: it selects no branch of the union", id);
    pack_string(out, type->name);
    return PAWL_OK;
}

enum pawl_error format_decode(enum record_format format, const struct schema_source *schemas,
                              const char *what, struct bytes octets, struct buffer *out,
                              struct buffer *rounded_out, struct pawl_diag *diag)
{
    if (octets.data == NULL) {
        pack_null(out);
        return PAWL_OK;
    }
    switch (format) {
    case FORMAT_AUTO:
    case FORMAT_AVRO:
        if (has_schema_prefix(octets))
            return prefixed_decode(format, schemas, what, octets, out, rounded_out, diag);
        if (format == FORMAT_AUTO)
            return json_decode(what, octets, out, rounded_out, diag);
        return diag_fail(diag, PAWL_E_INVALID, "the %s does not start with a schema ID", what);
    case FORMAT_JSON:
        return json_decode(what, payload_of(octets), out, rounded_out, diag);
    case FORMAT_TEXT:
        if (!utf8_is_valid(octets))
            return diag_fail(diag, PAWL_E_INVALID, "the %s is not UTF-8", what);
        pack_string(out, octets);
        break;
    case FORMAT_BYTES:
        base64_pack(octets, out);
        break;
    case FORMAT_HEX:
        hex_pack(octets, out);
        break;
    case FORMAT_INTEGER:
        if (octets.size != 4 && octets.size != 8)
            return diag_fail(diag, PAWL_E_INVALID,
                             "the %s has %zu bytes, but an integer has 4 or 8", what, octets.size);
        pack_integer(out, octets.size == 4 ? (int32_t)be32_get(octets.data)
                                           : (int64_t)be64_get(octets.data));
        break;
    }
    return PAWL_OK;
}
