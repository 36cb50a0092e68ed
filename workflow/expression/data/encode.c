/* Datums as msgpack: measured first, then written once into the arena. */
#include "proto/value/handle.h"
#include "workflow/expression/data/extent.h"
#include "workflow/expression/data/number.h"
#include "workflow/expression/data/work.h"

struct measure {
    struct work *work;
    size_t byte_count;
    uint64_t node_count;
    uint64_t known_count; /* of those, inside of views with a remembered extent */
    uint32_t depth;       /* of the container being measured */
};

enum { SCALAR_BYTES_MAX = 9, HEAD_BYTES_MAX = 5 };

static bool too_large(struct work *work)
{
    return work_limit_of(work, "its output is too large", work_output_max(work), "bytes");
}

static bool measure_add(struct measure *measure, size_t byte_count)
{
    measure->byte_count += byte_count;
    measure->node_count++;
    /* A head is measured as the longest that there is, and takes at least one byte. */
    if (measure->node_count > work_output_max(measure->work) ||
        measure->byte_count >
            work_output_max(measure->work) + measure->node_count * SCALAR_BYTES_MAX)
        return too_large(measure->work);
    return work_charge_elements(measure->work, 1);
}

static bool too_deep(struct work *work)
{
    return work_limit_of(work, "its output nests too deeply", VALUE_DEPTH_MAX, "levels");
}

static bool measure_known(struct measure *measure, struct value_cursor cursor,
                          struct bytes *value_out)
{
    struct extent extent;
    if (!extent_get(measure->work, cursor, &extent))
        return false;
    if (measure->depth + extent.depth > VALUE_DEPTH_MAX)
        return too_deep(measure->work);
    *value_out = bytes_of(extent.encoded, extent.size);
    measure->node_count += extent.node_count - 1;
    measure->known_count += extent.node_count - 1;
    return measure_add(measure, extent.size) &&
           (extent.size <= work_output_max(measure->work) || too_large(measure->work));
}

/* The bytes and the depth of a view, without opening it. */
static bool measure_encoded(struct measure *measure, struct datum datum, struct bytes *value_out)
{
    struct value_cursor cursor = {datum.encoded, datum.encoded + datum.size};
    if (measure->work->extents != NULL)
        return measure_known(measure, cursor, value_out);
    uint32_t left[VALUE_DEPTH_MAX + 1] = {1};
    uint32_t level = 0;
    while (level > 0 || left[0] > 0) {
        struct value_head head;
        if (left[level] == 0) {
            level--;
            continue;
        }
        left[level]--;
        if (value_next(&cursor, &head) != PAWL_OK)
            return work_limit(measure->work, "its input is no value");
        if (!measure_add(measure, 0))
            return false;
        if (head.kind != VALUE_ARRAY && head.kind != VALUE_MAP)
            continue;
        if (measure->depth + level + 1 > VALUE_DEPTH_MAX)
            return too_deep(measure->work);
        left[++level] = head.kind == VALUE_MAP ? 2 * head.count : head.count;
    }
    *value_out = bytes_of(datum.encoded, (size_t)(cursor.at - datum.encoded));
    measure->byte_count += value_out->size;
    return value_out->size <= work_output_max(measure->work) || too_large(measure->work);
}

static bool measure_datum(struct measure *measure, struct datum datum);

static bool measure_opened(struct measure *measure, struct datum datum)
{
    if (++measure->depth > VALUE_DEPTH_MAX)
        return too_deep(measure->work);
    for (uint32_t i = 0; i < datum.size; i++) {
        if (datum.kind == DATUM_OBJECT && !measure_datum(measure, datum.entries->at[i].key))
            return false;
        if (!measure_datum(measure, datum.kind == DATUM_OBJECT ? datum.entries->at[i].value
                                                               : datum.items->at[i]))
            return false;
    }
    measure->depth--;
    return measure_add(measure, HEAD_BYTES_MAX);
}

static bool measure_datum(struct measure *measure, struct datum datum)
{
    struct bytes value;
    if (datum.is_encoded)
        return measure_encoded(measure, datum, &value);
    if (datum.kind >= DATUM_ARRAY)
        return measure_opened(measure, datum);
    if (datum.kind >= DATUM_STRING)
        return measure_add(measure, HEAD_BYTES_MAX + (size_t)datum.size);
    return measure_add(measure, SCALAR_BYTES_MAX);
}

static void write_datum(struct work *work, struct buffer *buffer, struct datum datum);

/* The copy of a view has its extent. */
static void write_view(struct work *work, struct buffer *buffer, struct datum view)
{
    struct value_cursor cursor = {view.encoded, view.encoded + view.size};
    struct bytes value;
    struct extent extent;
    if (work->extents != NULL && extent_find(work->extents, view.encoded, &extent)) {
        extent.encoded = buffer->data + buffer->size;
        extent_put(work->extents, extent);
        pack_value(buffer, bytes_of(view.encoded, extent.size));
    } else if (value_take(&cursor, &value) == PAWL_OK) {
        pack_value(buffer, value);
    }
}

static void write_container(struct work *work, struct buffer *buffer, struct datum datum)
{
    if (datum.is_encoded) {
        write_view(work, buffer, datum);
        return;
    }
    if (datum.kind == DATUM_ARRAY) {
        pack_array(buffer, datum.size);
        for (uint32_t i = 0; i < datum.size; i++)
            write_datum(work, buffer, datum.items->at[i]);
        return;
    }
    pack_map(buffer, datum.size);
    for (uint32_t i = 0; i < datum.size; i++) {
        pack_string(buffer, datum_bytes(datum.entries->at[i].key));
        write_datum(work, buffer, datum.entries->at[i].value);
    }
}

static void write_datum(struct work *work, struct buffer *buffer, struct datum datum)
{
    switch ((enum datum_kind)datum.kind) {
    case DATUM_NULL:
        pack_null(buffer);
        return;
    case DATUM_FALSE:
    case DATUM_TRUE:
        pack_bool(buffer, datum.kind == DATUM_TRUE);
        return;
    case DATUM_INTEGER:
        pack_integer(buffer, datum.integer);
        return;
    case DATUM_UNSIGNED:
        pack_unsigned(buffer, datum.unsigned_integer);
        return;
    case DATUM_FLOAT:
        if (number_is_nan(datum))
            pack_null(buffer);
        else
            pack_float(buffer, datum.real);
        return;
    case DATUM_STRING:
        pack_string(buffer, datum_bytes(datum));
        return;
    case DATUM_BINARY:
        pack_binary(buffer, datum_bytes(datum));
        return;
    case DATUM_LARGE:
        pack_value(buffer,
                   bytes_of(datum.text - (HANDLE_BYTES - HANDLE_CONTENT_BYTES), HANDLE_BYTES));
        return;
    case DATUM_ARRAY:
    case DATUM_OBJECT:
        write_container(work, buffer, datum);
        return;
    }
}

/* Encoding turns NaN into null, so a datum that has one differs from its encoded form. */
static bool has_nan(struct datum datum)
{
    if (datum.kind < DATUM_ARRAY)
        return datum.kind == DATUM_FLOAT && number_is_nan(datum);
    for (uint32_t i = 0; i < datum.size && !datum.is_encoded; i++)
        if (has_nan(datum.kind == DATUM_OBJECT ? datum.entries->at[i].value : datum.items->at[i]))
            return true;
    return false;
}

/* The opened part of a deferred value is measured again by each evaluation, so it must be small. */
static bool is_worth_deferring(const struct measure *measure, struct datum datum)
{
    enum { DEFERRED_BYTES_MIN = 4096, OPENED_NODES_MAX = 256 };
    return datum.kind >= DATUM_ARRAY && measure->byte_count >= DEFERRED_BYTES_MIN &&
           measure->byte_count <= work_output_max(measure->work) &&
           measure->node_count - measure->known_count <= OPENED_NODES_MAX && !has_nan(datum);
}

bool datum_encode(struct work *work, struct datum datum, struct bytes *value_out)
{
    struct measure measure = {.work = work};
    if (datum.is_encoded)
        return measure_encoded(&measure, datum, value_out);
    if (!measure_datum(&measure, datum))
        return false;
    if (work->deferred != NULL && is_worth_deferring(&measure, datum)) {
        *work->deferred = datum;
        *value_out = bytes_of(NULL, measure.byte_count);
        return true;
    }
    /* A buffer over arena memory of the measured size: it never has to grow. */
    uint8_t *memory = work_alloc_charged(work, measure.byte_count);
    if (memory == NULL)
        return false;
    struct buffer buffer = {
        .data = memory, .capacity = measure.byte_count, .limit = measure.byte_count};
    write_datum(work, &buffer, datum);
    if (buffer.size > work_output_max(work))
        return too_large(work);
    *value_out = buffer_bytes(&buffer);
    return true;
}
