#include "proto/large/lift.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

enum {
    MEMBER_BYTES_MIN = 1 << 10,
    OPENED_ELEMENTS_MAX = 16, /* a longer array is data, and is read as a whole */
};

const struct value_limits value_limits_large = {
    .bytes_max = LARGE_VALUE_BYTES_MAX, .depth_max = VALUE_DEPTH_MAX, .nodes_max = UINT32_MAX};

/* ---- choosing ---- */

/* What one value may leave behind, and how many members it may become. */
struct allowance {
    size_t bytes, member_count;
    uint32_t depth;
};

/* Keeps the `count_max` largest children, largest first. The earlier of two equal ones wins. */
static void largest_add(struct lift_choice *largest, size_t count_max, struct bytes child)
{
    size_t at = largest->count;
    while (at > 0 && largest->members[at - 1].size < child.size)
        at--;
    if (at == count_max)
        return;

    largest->count += largest->count < count_max;
    memmove(&largest->members[at + 1], &largest->members[at],
            (largest->count - at - 1) * sizeof child);
    largest->members[at] = child;
}

/* Finds none in a value that is better not opened. */
static void largest_find(struct bytes value, struct allowance allowance,
                         struct lift_choice *largest)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    largest->count = 0;
    if (allowance.depth == LIFT_DEPTH_MAX || value_next(&cursor, &head) != PAWL_OK)
        return;

    const bool is_map = head.kind == VALUE_MAP;
    if (is_map ? head.count > allowance.bytes
               : head.kind != VALUE_ARRAY || head.count > OPENED_ELEMENTS_MAX)
        return;

    for (uint32_t i = 0; i < head.count; i++) {
        struct bytes child;
        if ((is_map && value_skip(&cursor) != PAWL_OK) || value_take(&cursor, &child) != PAWL_OK)
            return;
        if (child.size >= MEMBER_BYTES_MIN)
            largest_add(largest, allowance.member_count, child);
    }
}

static int position_compare(const void *left, const void *right)
{
    const struct bytes *a = left, *b = right;
    return (a->data > b->data) - (a->data < b->data);
}

static void choose(struct bytes value, struct allowance allowance, struct lift_choice *choice)
{
    assert(allowance.bytes >= HANDLE_BYTES && allowance.member_count > 0);
    if (value.size <= allowance.bytes)
        return;

    struct lift_choice largest;
    size_t kept_bytes = value.size, count = 0;
    largest_find(value, allowance, &largest);
    while (count < largest.count && kept_bytes > allowance.bytes)
        kept_bytes -= largest.members[count++].size - HANDLE_BYTES;
    if (kept_bytes > allowance.bytes) {
        assert(choice->count < LIFT_MEMBERS_MAX);
        choice->members[choice->count++] = value;
        return;
    }

    const struct allowance share = {.bytes = HANDLE_BYTES + (allowance.bytes - kept_bytes) / count,
                                    .member_count = allowance.member_count / count,
                                    .depth = allowance.depth + 1};
    qsort(largest.members, count, sizeof value, position_compare);
    for (size_t i = 0; i < count; i++)
        choose(largest.members[i], share, choice);
}

void lift_choose(struct bytes value, size_t kept_bytes, struct lift_choice *choice_out)
{
    assert(kept_bytes >= MEMBER_BYTES_MIN);
    choice_out->count = 0;
    choose(value, (struct allowance){.bytes = kept_bytes, .member_count = LIFT_MEMBERS_MAX},
           choice_out);
}

/* ---- restoring ---- */

/* The members that were restored last. One that has dropped out is fetched again. */
struct restored_members {
    struct {
        struct value_handle handle;
        size_t offset;
    } each[LIFT_MEMBERS_MAX];
    size_t count;
};

static bool member_repeat(const struct restored_members *restored,
                          const struct value_handle *handle, struct buffer *out)
{
    for (size_t i = 0; i < restored->count && i < LIFT_MEMBERS_MAX; i++) {
        const struct value_handle *earlier = &restored->each[i].handle;
        if (earlier->size != handle->size || memcmp(earlier->id, handle->id, MEMBER_ID_BYTES) != 0)
            continue;

        uint8_t *copy = buffer_extend(out, handle->size);
        if (copy != NULL)
            memcpy(copy, out->data + restored->each[i].offset, handle->size);
        return true;
    }
    return false;
}

/* A node verifies a member's digests, but never reads the member. */
static enum pawl_error member_check(const struct value_handle *handle, struct bytes member,
                                    struct pawl_diag *diag)
{
    struct pawl_diag cause = {.text = "it has another size"};
    const enum pawl_error error = member.size == handle->size
                                      ? value_check(member, &value_limits_large, &cause)
                                      : PAWL_E_CORRUPT;
    if (error == PAWL_OK)
        return PAWL_OK;
    return diag_fail(diag, error == PAWL_E_NO_MEMORY ? error : PAWL_E_CORRUPT,
                     "cannot read a large member: %s", cause.text);
}

enum pawl_error value_restore(struct bytes stored, member_source source, void *user,
                              struct buffer *out, struct pawl_diag *diag)
{
    const uint64_t size = value_whole_size(stored);
    if (size > RESTORED_BYTES_MAX)
        return diag_fail(diag, PAWL_E_LIMIT,
                         "the value has %" PRIu64 " bytes with its large members, and the limit "
                         "is %zu MiB; pass fewer of them at once",
                         size, RESTORED_BYTES_MAX >> 20);

    struct restored_members restored = {.count = 0};
    struct value_cursor cursor = value_cursor_of(stored);
    const uint8_t *copied = stored.data;
    out->limit = LARGE_BUFFER_BYTES_MAX;
    for (struct value_handle handle; !out->is_failed && handle_next(&cursor, &handle);
         copied = cursor.at) {
        buffer_append(out, copied, (size_t)(cursor.at - copied) - HANDLE_BYTES);
        if (member_repeat(&restored, &handle, out))
            continue;

        const size_t offset = out->size, slot = restored.count++ % LIFT_MEMBERS_MAX;
        TRY(source(user, &handle, out, diag));
        if (!out->is_failed)
            TRY(member_check(&handle, bytes_of(out->data + offset, out->size - offset), diag));
        restored.each[slot].handle = handle;
        restored.each[slot].offset = offset;
    }

    buffer_append(out, copied, stored.size - (size_t)(copied - stored.data));
    return out->is_failed ? diag_fail(diag, PAWL_E_NO_MEMORY, "no memory for a large value")
                          : PAWL_OK;
}
