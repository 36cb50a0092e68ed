#include "programs/stats/rows/layout.h"

#include <assert.h>

#include "programs/stats/rows/sums.h"

enum { FORMAT = 1, TIME_BYTES = 6, PROGRESS_FIXED_BYTES = 1 + 5 * 8 };

static const struct key progress_key = {1, {TABLE_PROGRESS}};
static const struct key split_key = {2, {TABLE_PROGRESS, 's'}};

#define QUARTER_MS (15 * MINUTE_MS)

/* For each hour in UTC, the quarters at which a zone such as India's or Nepal's has its midnight.
 * Stored rows depend on this table. */
enum { AT_15 = 1 << 1, AT_30 = 1 << 2 };
static const uint8_t splits[24] = {[2] = AT_30,  [3] = AT_30,          [9] = AT_30,  [10] = AT_15,
                                   [11] = AT_15, [13] = AT_30,         [14] = AT_30, [15] = AT_15,
                                   [17] = AT_30, [18] = AT_15 | AT_30, [19] = AT_30, [20] = AT_30};

static bool is_part_begin(const struct progress *progress, uint64_t quarter)
{
    return quarter % 4 == 0 || (quarter * QUARTER_MS >= progress->split_from_ms &&
                                (splits[quarter / 4 % 24] >> quarter % 4 & 1) != 0);
}

uint64_t hour_part_begin_ms(const struct progress *progress, uint64_t ms)
{
    uint64_t quarter = ms / QUARTER_MS;
    while (!is_part_begin(progress, quarter))
        quarter--;
    return quarter * QUARTER_MS;
}

uint64_t hour_part_end_ms(const struct progress *progress, uint64_t ms)
{
    uint64_t quarter = ms / QUARTER_MS + 1;
    while (!is_part_begin(progress, quarter))
        quarter++;
    return quarter * QUARTER_MS;
}

void key_append(struct key *key, struct bytes part)
{
    assert(part.size <= sizeof key->data - key->size);
    if (part.size > 0)
        memcpy(key->data + key->size, part.data, part.size);
    key->size += part.size;
}

static void key_append_name(struct key *key, struct bytes name)
{
    key_append(key, name);
    key_append(key, bytes_of("", 1));
}

void key_at_time(struct key *key, enum table table, uint64_t ms)
{
    key->data[0] = (uint8_t)table;
    be64_put(key->data + 1, ms << 16);
    key->size = 1 + TIME_BYTES;
}

void key_append_subject(struct key *key, const struct subject *subject, unsigned kind)
{
    key_append_name(key, subject->namespace_name);
    key_append(key, bytes_of(&(uint8_t){(uint8_t)kind}, 1));
    if (subject->definition.size > 0)
        key_append_name(key, subject->definition);
}

void key_of_names(struct key *key, const struct subject *subject)
{
    key->data[0] = TABLE_NAMES;
    key->size = 1;
    key_append_name(key, subject->namespace_name);
    key_append_name(key, subject->definition);
}

void key_of_run(struct key *key, struct id128 run)
{
    key->data[0] = TABLE_RUNS;
    key->size = 1;
    key_append(key, id128_bytes(&run));
}

uint64_t run_started_ms(struct id128 run)
{
    return be64_get(run.byte) >> 16;
}

enum pawl_error rows_get(const struct rows *rows, const struct key *key, struct bytes *value_out)
{
    struct bytes found;
    if (rows->get != NULL)
        return rows->get(rows->self, key_bytes(key), value_out);
    TRY(rows->seek(rows->self, key_bytes(key), &found, value_out));
    if (!bytes_equal(found, key_bytes(key)))
        *value_out = bytes_of(NULL, 0);
    return PAWL_OK;
}

enum pawl_error rows_next(const struct rows *rows, const struct key *prefix, struct key *at,
                          struct bytes *value_out)
{
    struct bytes found;
    key_append(at, bytes_of("", 1));
    TRY(rows->seek(rows->self, key_bytes(at), &found, value_out));
    if (!bytes_have_prefix(found, key_bytes(prefix))) {
        *value_out = bytes_of(NULL, 0);
        return PAWL_OK;
    }
    if (found.size >= sizeof at->data || value_out->size == 0)
        return PAWL_E_CORRUPT;
    at->size = 0;
    key_append(at, found);
    return PAWL_OK;
}

enum pawl_error sums_row_read(struct bytes value, struct bytes *label_out, struct bytes *sums_out)
{
    if (value.size < 4 || le32_get(value.data) > value.size - 4)
        return PAWL_E_CORRUPT;
    *label_out = bytes_of(value.data + 4, le32_get(value.data));
    *sums_out = bytes_of(label_out->data + label_out->size, value.size - 4 - label_out->size);
    return sums_out->size % SUM_BYTES == 0 ? PAWL_OK : PAWL_E_CORRUPT;
}

struct bytes names_take(struct bytes *names)
{
    const struct bytes name =
        bytes_of(names->data, strnlen((const char *)names->data, names->size));
    const size_t taken = name.size < names->size ? name.size + 1 : name.size;
    *names = bytes_of(names->data + taken, names->size - taken);
    return name;
}

enum pawl_error progress_read(const struct rows *rows, struct progress *progress_out)
{
    struct bytes value;
    *progress_out = (struct progress){.cursor = ""};
    TRY(rows_get(rows, &progress_key, &value));
    if (value.size == 0)
        return PAWL_OK;
    if (value.data[0] != FORMAT)
        return PAWL_E_VERSION;
    if (value.size < PROGRESS_FIXED_BYTES ||
        value.size - PROGRESS_FIXED_BYTES >= sizeof progress_out->cursor)
        return PAWL_E_CORRUPT;
    progress_out->newest_ms = le64_get(value.data + 1);
    progress_out->hours_from_ms = le64_get(value.data + 9);
    progress_out->minutes_from_ms = le64_get(value.data + 17);
    progress_out->gap_ms = le64_get(value.data + 25);
    progress_out->rebuilt_ms = le64_get(value.data + 33);
    memcpy(progress_out->cursor, value.data + PROGRESS_FIXED_BYTES,
           value.size - PROGRESS_FIXED_BYTES);
    TRY(rows_get(rows, &split_key, &value));
    progress_out->split_from_ms =
        value.size == 8 ? le64_get(value.data) : (progress_out->newest_ms / HOUR_MS + 1) * HOUR_MS;
    return PAWL_OK;
}

enum pawl_error progress_write(const struct rows *rows, const struct progress *progress)
{
    uint8_t data[PROGRESS_FIXED_BYTES + sizeof progress->cursor] = {FORMAT};
    const struct bytes value = bytes_of(data, PROGRESS_FIXED_BYTES + strlen(progress->cursor));
    struct bytes stored;
    le64_put(data + 1, progress->newest_ms);
    le64_put(data + 9, progress->hours_from_ms);
    le64_put(data + 17, progress->minutes_from_ms);
    le64_put(data + 25, progress->gap_ms);
    le64_put(data + 33, progress->rebuilt_ms);
    memcpy(data + PROGRESS_FIXED_BYTES, progress->cursor, sizeof progress->cursor);
    uint8_t split[8];
    le64_put(split, progress->split_from_ms);
    TRY(rows_get(rows, &split_key, &stored));
    if (stored.size == 0)
        TRY(rows->put(rows->self, key_bytes(&split_key), bytes_of(split, sizeof split)));
    TRY(rows_get(rows, &progress_key, &stored));
    return bytes_equal(stored, value) ? PAWL_OK
                                      : rows->put(rows->self, key_bytes(&progress_key), value);
}
