#include "programs/stats/tally.h"

#include <math.h>
#include <sodium.h>

#include "programs/stats/values.h"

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

/* Returns the start of the keys of the run's minute or hour. */
static struct key prefix_of(const struct tally *tally, enum table table, unsigned kind)
{
    struct key key;
    key_at_time(&key, table,
                table == TABLE_HOURS ? tally->hour_ms : tally->started_ms / MINUTE_MS * MINUTE_MS);
    key_append_subject(&key, &tally->subject, kind);
    return key;
}

static struct key key_of(const struct key *prefix, struct bytes label)
{
    struct key key = *prefix;
    uint8_t hash[HASH_BYTES];
    tally_hash(label, hash);
    key_append(&key, bytes_of(hash, sizeof hash));
    return key;
}

/* Returns no bytes if there is no such row. */
static enum pawl_error sums_load(const struct tally *tally, const struct key *key,
                                 struct bytes *sums_out)
{
    struct bytes stored, label;
    TRY(rows_get(tally->rows, key, &stored));
    *sums_out = stored;
    return stored.size > 0 ? sums_row_read(stored, &label, sums_out) : PAWL_OK;
}

/* Stores a + b, which may point into the rows. */
static enum pawl_error sums_store(struct tally *tally, const struct key *key, struct bytes label,
                                  struct bytes a, struct bytes b)
{
    uint8_t label_size[4];
    le32_put(label_size, (uint32_t)label.size);
    buffer_reset(&tally->row);
    buffer_append(&tally->row, label_size, sizeof label_size);
    buffer_append(&tally->row, label.data, label.size);
    sums_merge(a, b, &tally->row);
    if (tally->row.is_failed)
        return PAWL_E_NO_MEMORY;
    if (tally->row.size == sizeof label_size + label.size)
        return tally->rows->remove(tally->rows->self, key_bytes(key));
    return tally->rows->put(tally->rows->self, key_bytes(key), buffer_bytes(&tally->row));
}

static enum pawl_error row_add(struct tally *tally, const struct key *prefix, struct bytes label,
                               struct bytes delta)
{
    const struct key key = key_of(prefix, label);
    struct bytes sums;
    TRY(sums_load(tally, &key, &sums));
    return sums_store(tally, &key, label, sums, delta);
}

/* Values of attributes */

static struct bytes rest_label(const struct tally *tally)
{
    struct value_cursor cursor = value_cursor_of(buffer_bytes(&tally->label));
    struct bytes version = {NULL, 0};
    return value_take(&cursor, &version) == PAWL_OK ? version : bytes_of(NULL, 0);
}

static enum pawl_error values_load(const struct tally *tally, const struct key *prefix,
                                   struct groups *values)
{
    const struct bytes version = rest_label(tally);
    for (struct key at = *prefix;;) {
        struct bytes row, label, sums;
        TRY(rows_next(tally->rows, prefix, &at, &row));
        if (row.size == 0)
            return PAWL_OK;
        TRY(sums_row_read(row, &label, &sums));
        if (label.size > version.size && bytes_have_prefix(label, version) &&
            label.data[version.size] != value_null.data[0])
            TRY(groups_insert(values, values->count, label, sums));
    }
}

static enum pawl_error values_reduce(struct tally *tally, const struct key *prefix,
                                     struct groups *values, struct group *rest)
{
    const struct bytes none = {NULL, 0};
    const size_t keep = VALUE_ROWS_MAX / 2;
    TRY(values_load(tally, prefix, values));
    TRY(values_prune(values, keep, rest));
    for (size_t i = 0; i < values->count; i++) {
        const struct bytes label = buffer_bytes(&values->at[i].label);
        const struct key key = key_of(prefix, label);
        TRY(sums_store(tally, &key, label, i < keep ? buffer_bytes(&values->at[i].sums) : none,
                       none));
    }
    const size_t count = values->count < keep ? values->count : keep;
    return group_add_slot(rest, SLOT_VALUE_ROWS, (double)count - group_get(rest, SLOT_VALUE_ROWS));
}

/* Notes that a value's row was added or removed. */
static enum pawl_error value_rows_change(struct tally *tally, const struct key *prefix, int sign)
{
    const struct key key = key_of(prefix, rest_label(tally));
    struct groups values = {0};
    struct group rest = {.rank = 0};
    struct bytes sums;
    TRY(sums_load(tally, &key, &sums));
    buffer_append(&rest.sums, sums.data, sums.size);
    enum pawl_error error =
        rest.sums.is_failed ? PAWL_E_NO_MEMORY : group_add_slot(&rest, SLOT_VALUE_ROWS, sign);
    if (error == PAWL_OK && group_get(&rest, SLOT_VALUE_ROWS) > VALUE_ROWS_MAX)
        error = values_reduce(tally, prefix, &values, &rest);
    if (error == PAWL_OK)
        error =
            sums_store(tally, &key, rest_label(tally), buffer_bytes(&rest.sums), bytes_of(NULL, 0));
    groups_done(&values);
    group_done(&rest);
    return error;
}

/* Returns whether sums + delta has no negative count, not even of open runs. */
static bool has_run_for(struct bytes sums, struct bytes delta)
{
    double open = sums_get(sums, SLOT_STARTED) + sums_get(delta, SLOT_STARTED);
    for (unsigned slot = SLOT_COMPLETED; slot <= SLOT_TERMINATED; slot++) {
        const double count = sums_get(sums, slot) + sums_get(delta, slot);
        if (count < 0)
            return false;
        open -= count;
    }
    return open >= 0;
}

/* A run that its value's row does not have has joined the rest. */
static enum pawl_error value_add(struct tally *tally, const struct key *prefix, struct bytes label,
                                 struct bytes delta)
{
    const struct key key = key_of(prefix, label);
    struct bytes sums;
    TRY(sums_load(tally, &key, &sums));
    if (!has_run_for(sums, delta))
        return row_add(tally, prefix, rest_label(tally), delta);
    if (sums_get(sums, SLOT_STARTED) + sums_get(delta, SLOT_STARTED) == 0) {
        TRY(tally->rows->remove(tally->rows->self, key_bytes(&key)));
        return value_rows_change(tally, prefix, -1);
    }
    TRY(sums_store(tally, &key, label, sums, delta));
    return sums.size == 0 ? value_rows_change(tally, prefix, 1) : PAWL_OK;
}

/* Adds `delta` under `label`. */
static enum pawl_error delta_add(struct tally *tally, unsigned kind)
{
    if (tally->label.is_failed || tally->delta.is_failed)
        return PAWL_E_NO_MEMORY;
    const struct bytes label = buffer_bytes(&tally->label), delta = buffer_bytes(&tally->delta);
    const bool is_value = kind >= SUMS_OF_ATTRIBUTE && label.size > rest_label(tally).size;
    for (int i = 0; i <= tally->has_minutes; i++) {
        const struct key prefix = prefix_of(tally, i == 0 ? TABLE_HOURS : TABLE_MINUTES, kind);
        TRY((is_value ? value_add : row_add)(tally, &prefix, label, delta));
    }
    return PAWL_OK;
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
    if (*index_out >= ATTRIBUTE_NAMES_MAX)
        return PAWL_OK;
    buffer_reset(&tally->row);
    buffer_append(&tally->row, stored.data, stored.size);
    buffer_append(&tally->row, name.data, name.size);
    buffer_append(&tally->row, "", 1);
    if (tally->row.is_failed)
        return PAWL_E_NO_MEMORY;
    return tally->rows->put(tally->rows->self, key_bytes(&key), buffer_bytes(&tally->row));
}

static enum pawl_error attribute_add(struct tally *tally, unsigned kind, struct bytes value)
{
    struct bytes text;
    int64_t integer;
    label_begin(tally);
    if (value_integer(value, &integer)) /* 1.0 is 1 */
        pack_integer(&tally->label, integer);
    else if (!value_string(value, &text) || text.size <= ATTRIBUTE_VALUE_BYTES_MAX)
        pack_value(&tally->label, value);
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
    tally->started_count += slot == SLOT_STARTED ? sign : 0;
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
    sums_append_sample(&tally->delta, SLOT_DURATION, ms, 1);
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
                                uint64_t ms, int sign)
{
    label_begin(tally);
    pack_string(&tally->label, task);
    buffer_reset(&tally->delta);
    sums_append_sample(&tally->delta, histogram, ms, sign);
    return delta_add(tally, SUMS_OF_TASKS);
}
