#include "programs/stats/tally.h"

#include <math.h>
#include <sodium.h>

/* Larger numbers could add up to infinity, which no subtraction reverses. */
#define SUMMAND_MAX 1e280

void tally_done(struct tally *tally)
{
    buffer_done(&tally->label);
    buffer_done(&tally->delta);
    buffer_done(&tally->row);
}

void tally_hash(struct bytes text, uint8_t hash_out[HASH_BYTES])
{
    static const uint8_t seed[crypto_shorthash_siphashx24_KEYBYTES];
    (void)crypto_shorthash_siphashx24(hash_out, text.data, text.size, seed);
}

static void label_begin(struct tally *tally)
{
    buffer_reset(&tally->label);
    pack_string(&tally->label, tally->version);
}

/* `stored` may point into the rows, so the new value is built in a buffer. */
static enum pawl_error row_extend(struct tally *tally, const struct key *key, struct bytes stored,
                                  struct bytes more, bool adds_nul)
{
    buffer_reset(&tally->row);
    buffer_append(&tally->row, stored.data, stored.size);
    buffer_append(&tally->row, more.data, more.size);
    buffer_append(&tally->row, "", adds_nul);
    if (tally->row.is_failed)
        return PAWL_E_NO_MEMORY;
    return tally->rows->put(tally->rows->self, key_bytes(key), buffer_bytes(&tally->row));
}

static enum pawl_error row_add(struct tally *tally, enum table table, uint64_t width_ms,
                               unsigned kind, const uint8_t hash[HASH_BYTES])
{
    struct key key;
    struct bytes stored, label, sums = {NULL, 0};
    uint8_t label_size[4];
    key_at_time(&key, table, tally->started_ms / width_ms * width_ms);
    key_append_subject(&key, &tally->subject, kind);
    key_append(&key, bytes_of(hash, HASH_BYTES));
    TRY(rows_get(tally->rows, &key, &stored));
    if (stored.size > 0)
        TRY(sums_row_read(stored, &label, &sums));
    le32_put(label_size, (uint32_t)tally->label.size);
    buffer_reset(&tally->row);
    buffer_append(&tally->row, label_size, sizeof label_size);
    buffer_append(&tally->row, tally->label.data, tally->label.size);
    sums_merge(sums, buffer_bytes(&tally->delta), &tally->row);
    if (tally->row.is_failed)
        return PAWL_E_NO_MEMORY;
    if (tally->row.size == sizeof label_size + tally->label.size)
        return tally->rows->remove(tally->rows->self, key_bytes(&key));
    return tally->rows->put(tally->rows->self, key_bytes(&key), buffer_bytes(&tally->row));
}

/* Adds `delta` under `label`. */
static enum pawl_error delta_add(struct tally *tally, unsigned kind)
{
    uint8_t hash[HASH_BYTES];
    if (tally->label.is_failed || tally->delta.is_failed)
        return PAWL_E_NO_MEMORY;
    tally_hash(buffer_bytes(&tally->label), hash);
    TRY(row_add(tally, TABLE_HOURS, HOUR_MS, kind, hash));
    return tally->has_minutes ? row_add(tally, TABLE_MINUTES, MINUTE_MS, kind, hash) : PAWL_OK;
}

/* Returns ATTRIBUTE_NAMES_MAX if the definition has too many other names. */
static enum pawl_error name_admit(struct tally *tally, struct bytes name, unsigned *index_out)
{
    struct key key;
    struct bytes stored;
    key_of_names(&key, &tally->subject);
    TRY(rows_get(tally->rows, &key, &stored));
    *index_out = 0;
    for (struct bytes rest = stored; rest.size > 0; ++*index_out)
        if (bytes_equal(names_take(&rest), name))
            return PAWL_OK;
    return *index_out < ATTRIBUTE_NAMES_MAX ? row_extend(tally, &key, stored, name, true) : PAWL_OK;
}

/* A day's set of values only grows, so all events of a run get the same answer. */
static enum pawl_error value_admit(struct tally *tally, unsigned kind, struct bytes value,
                                   bool *is_admitted_out)
{
    struct key key;
    struct bytes stored;
    uint8_t hash[HASH_BYTES];
    tally_hash(value, hash);
    key_at_time(&key, TABLE_VALUES, tally->started_ms / DAY_MS * DAY_MS);
    key_append_subject(&key, &tally->subject, kind);
    TRY(rows_get(tally->rows, &key, &stored));
    *is_admitted_out = true;
    for (size_t at = 0; at + HASH_BYTES <= stored.size; at += HASH_BYTES)
        if (memcmp(stored.data + at, hash, HASH_BYTES) == 0)
            return PAWL_OK;
    *is_admitted_out = stored.size / HASH_BYTES < ATTRIBUTE_VALUES_MAX;
    return *is_admitted_out ? row_extend(tally, &key, stored, bytes_of(hash, sizeof hash), false)
                            : PAWL_OK;
}

static enum pawl_error attribute_add(struct tally *tally, unsigned kind, struct bytes value)
{
    struct bytes text;
    int64_t integer;
    bool is_admitted = !value_string(value, &text) || text.size <= ATTRIBUTE_VALUE_BYTES_MAX;
    label_begin(tally);
    const size_t begin = tally->label.size;
    if (value_integer(value, &integer)) /* 1.0 is 1 */
        pack_integer(&tally->label, integer);
    else
        pack_value(&tally->label, value);
    if (tally->label.is_failed)
        return PAWL_E_NO_MEMORY;
    if (is_admitted)
        TRY(value_admit(tally, kind, bytes_of(tally->label.data + begin, tally->label.size - begin),
                        &is_admitted));
    if (!is_admitted) {
        label_begin(tally);
        pack_null(&tally->label);
    }
    return delta_add(tally, kind);
}

/* Returns 0 for a value that is not a number. */
static double summand_of(struct bytes value)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    if (value.size == 0 || value_next(&cursor, &head) != PAWL_OK)
        return 0;
    if (head.kind == VALUE_FLOAT)
        return fabs(head.real) <= SUMMAND_MAX ? head.real : 0;
    if (head.kind == VALUE_UNSIGNED)
        return (double)head.unsigned_integer;
    return head.kind == VALUE_INTEGER ? (double)head.integer : 0;
}

static enum pawl_error attributes_index(struct tally *tally,
                                        struct bytes values_out[ATTRIBUTE_NAMES_MAX])
{
    struct value_cursor cursor = value_cursor_of(tally->attributes);
    struct value_head map, name;
    if (value_kind_of(tally->attributes) != VALUE_MAP)
        return PAWL_OK;
    TRY(value_next(&cursor, &map));
    for (uint32_t i = 0; i < map.count; i++) {
        struct bytes value;
        unsigned index;
        TRY(value_next(&cursor, &name));
        TRY(value_take(&cursor, &value));
        TRY(name_admit(tally, name.bytes, &index));
        if (index < ATTRIBUTE_NAMES_MAX)
            values_out[index] = value;
    }
    return PAWL_OK;
}

enum pawl_error tally_run(struct tally *tally, enum slot slot, int sign)
{
    struct bytes values[ATTRIBUTE_NAMES_MAX] = {{NULL, 0}};
    const bool has_sums = slot == SLOT_STARTED || slot == SLOT_COMPLETED;
    const unsigned first_sum = slot == SLOT_STARTED ? SLOT_STARTED_SUMS : SLOT_COMPLETED_SUMS;
    TRY(attributes_index(tally, values));
    buffer_reset(&tally->delta);
    sums_append(&tally->delta, slot, sign);
    for (unsigned i = 0; has_sums && i < ATTRIBUTE_NAMES_MAX; i++)
        if (values[i].size > 0)
            sums_append(&tally->delta, first_sum + i, sign * summand_of(values[i]));
    label_begin(tally);
    TRY(delta_add(tally, SUMS_OF_RUNS));
    for (unsigned i = 0; i < ATTRIBUTE_NAMES_MAX; i++)
        if (values[i].size > 0)
            TRY(attribute_add(tally, SUMS_OF_ATTRIBUTE + i, values[i]));
    return PAWL_OK;
}

enum pawl_error tally_duration(struct tally *tally, uint64_t ms)
{
    label_begin(tally);
    buffer_reset(&tally->delta);
    sums_append_sample(&tally->delta, SLOT_DURATION, ms);
    return delta_add(tally, SUMS_OF_RUNS);
}

enum pawl_error tally_task(struct tally *tally, struct bytes task, struct bytes branch,
                           enum slot slot, int sign)
{
    label_begin(tally);
    pack_string(&tally->label, task);
    if (branch.size > 0)
        pack_string(&tally->label, branch);
    buffer_reset(&tally->delta);
    sums_append(&tally->delta, slot, sign);
    return delta_add(tally, SUMS_OF_TASKS);
}

enum pawl_error tally_task_time(struct tally *tally, struct bytes task, enum slot histogram,
                                uint64_t ms)
{
    label_begin(tally);
    pack_string(&tally->label, task);
    buffer_reset(&tally->delta);
    sums_append_sample(&tally->delta, histogram, ms);
    return delta_add(tally, SUMS_OF_TASKS);
}
