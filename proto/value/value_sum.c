#include "proto/value/value_sum.h"

#include "proto/base/limits.h"
#include "proto/value/handle.h"
#include "proto/value/value.h"

/* The finalizer of SplitMix64. */
static uint64_t mix(uint64_t sum, uint64_t word)
{
    sum = (sum ^ word) + UINT64_C(0x9e3779b97f4a7c15);
    sum = (sum ^ sum >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    sum = (sum ^ sum >> 27) * UINT64_C(0x94d049bb133111eb);
    return sum ^ sum >> 31;
}

static uint64_t tagged(enum value_kind kind, uint64_t word)
{
    return mix((kind + UINT64_C(1)) * UINT64_C(0xd6e8feb86659fd93), word);
}

static uint64_t bytes_sum(enum value_kind kind, struct bytes bytes)
{
    uint64_t sum = tagged(kind, bytes.size), rest = 0;
    size_t at = 0;
    for (; bytes.size - at >= sizeof rest; at += sizeof rest)
        sum = mix(sum, le64_get(bytes.data + at));
    for (; at < bytes.size; at++)
        rest = rest << 8 | bytes.data[at];
    return mix(sum, rest);
}

/* A float that is an exact integer has the sum of that integer. */
static uint64_t float_sum(double real)
{
    uint64_t bits;
    if (real >= -0x1p63 && real < 0x1p63 && (double)(int64_t)real == real)
        return tagged(VALUE_INTEGER, (uint64_t)(int64_t)real);
    if (real >= 0x1p63 && real < 0x1p64)
        return tagged(VALUE_UNSIGNED, (uint64_t)real);
    memcpy(&bits, &real, sizeof bits);
    return tagged(VALUE_FLOAT, bits);
}

static uint64_t handle_sum(struct bytes content)
{
    struct value_handle handle;
    return handle_read(content, &handle) ? be64_get(handle.id + MEMBER_ID_BYTES - MEMBER_SUM_BYTES)
                                         : bytes_sum(VALUE_HANDLE, content);
}

static uint64_t next_sum(struct value_cursor *cursor, uint32_t depth);

/* The pairs of a map are added, so that their order does not matter. */
static uint64_t container_sum(struct value_cursor *cursor, const struct value_head *head,
                              uint32_t depth)
{
    uint64_t sum = tagged(head->kind, head->count);
    for (uint32_t i = 0; i < head->count && cursor->at < cursor->end; i++) {
        const uint64_t first = next_sum(cursor, depth + 1);
        if (head->kind == VALUE_MAP)
            sum += mix(mix(0, first), next_sum(cursor, depth + 1));
        else
            sum = mix(mix(0, sum), first);
    }
    return sum;
}

static uint64_t next_sum(struct value_cursor *cursor, uint32_t depth)
{
    struct value_head head;
    if (depth > VALUE_STACK_MAX || value_next(cursor, &head) != PAWL_OK) {
        cursor->at = cursor->end;
        return 0;
    }
    switch (head.kind) {
    case VALUE_NULL:
        return tagged(head.kind, 0);
    case VALUE_BOOL:
        return tagged(head.kind, head.boolean);
    case VALUE_INTEGER:
        return tagged(head.kind, (uint64_t)head.integer);
    case VALUE_UNSIGNED:
        return tagged(head.kind, head.unsigned_integer);
    case VALUE_FLOAT:
        return float_sum(head.real);
    case VALUE_STRING:
    case VALUE_BINARY:
        return bytes_sum(head.kind, head.bytes);
    case VALUE_HANDLE:
        return handle_sum(head.bytes);
    case VALUE_ARRAY:
    case VALUE_MAP:
        break;
    }
    return container_sum(cursor, &head, depth);
}

uint64_t value_sum(struct bytes value)
{
    struct value_cursor cursor = value_cursor_of(value);
    return next_sum(&cursor, 0);
}
