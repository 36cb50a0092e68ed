#include "workflow/time/tzif.h"

#include "workflow/time/scan.h"

enum { HEADER_BYTES = 44, TIME_BYTES = 8, TYPE_BYTES = 6, OFFSET_S_MAX = 26 * 3600 };

/* The counts of a header, in their order. */
enum count { UT_FLAGS, STANDARD_FLAGS, LEAP_SECONDS, TRANSITIONS, TYPES, NAME_BYTES };

static size_t count_of(struct bytes block, enum count which)
{
    return be32_get(block.data + 20 + 4 * which);
}

/* Takes a header and its data block, in which a time has `time_bytes`. */
static bool scan_block(struct bytes *file, size_t time_bytes, struct bytes *block_out)
{
    if (file->size < HEADER_BYTES || !bytes_have_prefix(*file, BYTES_LITERAL("TZif")))
        return false;
    const uint64_t size = HEADER_BYTES + (uint64_t)count_of(*file, TRANSITIONS) * (time_bytes + 1) +
                          (uint64_t)count_of(*file, TYPES) * TYPE_BYTES +
                          (uint64_t)count_of(*file, LEAP_SECONDS) * (time_bytes + 4) +
                          count_of(*file, NAME_BYTES) + count_of(*file, STANDARD_FLAGS) +
                          count_of(*file, UT_FLAGS);
    if (size > file->size)
        return false;
    *block_out = bytes_of(file->data, (size_t)size);
    scan_skip(file, block_out->size);
    return true;
}

static int64_t transition_s(struct bytes table, size_t transition)
{
    return (int64_t)be64_get(table.data + HEADER_BYTES + transition * TIME_BYTES);
}

static size_t transition_type(struct bytes table, size_t transition)
{
    return table.data[HEADER_BYTES + count_of(table, TRANSITIONS) * TIME_BYTES + transition];
}

static int32_t type_offset_s(struct bytes table, size_t type)
{
    const size_t types = HEADER_BYTES + count_of(table, TRANSITIONS) * (TIME_BYTES + 1);
    return (int32_t)be32_get(table.data + types + type * TYPE_BYTES);
}

static bool table_is_valid(struct bytes table)
{
    for (size_t i = 0; i < count_of(table, TRANSITIONS); i++)
        if (transition_type(table, i) >= count_of(table, TYPES) ||
            (i > 0 && transition_s(table, i) <= transition_s(table, i - 1)))
            return false;
    for (size_t i = 0; i < count_of(table, TYPES); i++)
        if (type_offset_s(table, i) > OFFSET_S_MAX || type_offset_s(table, i) < -OFFSET_S_MAX)
            return false;
    return count_of(table, TYPES) > 0 && count_of(table, LEAP_SECONDS) == 0;
}

bool tzif_name_is_valid(struct bytes name)
{
    /* These two folders repeat all zones, with and without leap seconds. */
    if (name.size == 0 || bytes_have_prefix(name, BYTES_LITERAL("right/")) ||
        bytes_have_prefix(name, BYTES_LITERAL("posix/")))
        return false;
    for (size_t i = 0; i < name.size; i++)
        if (name.data[i] == 0 ||
            ((i == 0 || name.data[i - 1] == '/') && (name.data[i] == '/' || name.data[i] == '.')))
            return false;
    return true;
}

bool tzif_parse(struct bytes file, struct zone_name *zone)
{
    struct bytes legacy, table;
    if (!scan_block(&file, 4, &legacy) || !scan_block(&file, TIME_BYTES, &table) ||
        !table_is_valid(table) || !scan_any(&file, "\n") || file.size < 2 ||
        file.data[file.size - 1] != '\n')
        return false;
    zone->table = table;
    zone->rule = bytes_of(file.data, file.size - 1);
    return true;
}

bool tzif_offset(struct bytes table, int64_t utc_s, int32_t *offset_s_out)
{
    size_t passed = 0, end = table.size > 0 ? count_of(table, TRANSITIONS) : 0;
    if (end == 0 || utc_s >= transition_s(table, end - 1))
        return false;
    while (passed < end) {
        const size_t middle = passed + (end - passed) / 2;
        if (transition_s(table, middle) <= utc_s)
            passed = middle + 1;
        else
            end = middle;
    }
    *offset_s_out = type_offset_s(table, passed > 0 ? transition_type(table, passed - 1) : 0);
    return true;
}
