/* Bytes from outside become a value, or an error.
 *
 * One pass over the heads, with one frame per open array or map; the C stack does not grow with the
 * input, and nothing is allocated unless many keys are open at once.
 */
#include <inttypes.h>

#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "proto/value/handle.h"
#include "proto/value/value_head.h"
#include "proto/value/value_keys.h"
#include "proto/value/value_scalar.h"

struct frame {
    uint64_t left;          /* heads still to come: elements, or keys and values */
    uint32_t key_first;     /* the map's first key in check.keys */
    bool is_map;            /* its keys come while an even number is left */
    uint64_t key_bits;      /* a hash of each key so far */
    uint64_t repeated_bits; /* 0: the keys differ, and need not be compared */
};

struct check {
    struct value_cursor cursor;
    const uint8_t *begin;
    struct value_limits limits;
    bool takes_handles;
    struct pawl_diag *diag;
    struct value_keys keys;
    uint32_t node_count;
    struct frame
        *top; /* frames[0] is the place of the value itself, then one per open array or map */
    struct frame frames[VALUE_STACK_MAX + 1];
};

static enum pawl_error fail(const struct check *check, enum pawl_error error, const char *what)
{
    return diag_fail(check->diag, error, "value, byte %zu: %s",
                     (size_t)(check->cursor.at - check->begin), what);
}

static enum pawl_error fail_past(const struct check *check, size_t limit, const char *what)
{
    return diag_fail(check->diag, PAWL_E_LIMIT, "the value has more than %zu %s", limit, what);
}

static inline void key_note(struct frame *frame, struct bytes key)
{
    const size_t hash =
        key.size == 0 ? 0 : key.size * 11 + key.data[0] + (size_t)key.data[key.size - 1] * 5;
    const uint64_t bit = (uint64_t)1 << (hash & 63);
    frame->repeated_bits |= frame->key_bits & bit;
    frame->key_bits |= bit;
}

static enum pawl_error key_check(struct check *check, const struct value_head *head)
{
    if (head->kind != VALUE_STRING)
        return fail(check, PAWL_E_INVALID, "a map's key must be a string");
    if (!utf8_is_valid(head->bytes))
        return fail(check, PAWL_E_INVALID, "a key is not UTF-8");
    const uint32_t offset = (uint32_t)(head->bytes.data - check->begin);
    const struct value_key key = {offset, (uint32_t)head->bytes.size, offset};
    if (value_keys_push(&check->keys, key) != PAWL_OK)
        return fail(check, PAWL_E_NO_MEMORY, "no memory for the keys");
    key_note(check->top, head->bytes);
    return PAWL_OK;
}

static enum pawl_error frame_open(struct check *check, const struct value_head *head)
{
    if ((size_t)(check->top - check->frames) == check->limits.depth_max)
        return fail_past(check, check->limits.depth_max, "levels");
    const bool is_map = head->kind == VALUE_MAP;
    *++check->top = (struct frame){
        .left = (uint64_t)head->count << is_map,
        .key_first = check->keys.count,
        .is_map = is_map,
    };
    return PAWL_OK;
}

static enum pawl_error content_check(struct check *check, const struct value_head *head)
{
    switch (head->kind) {
    case VALUE_NULL:
    case VALUE_BOOL:
    case VALUE_INTEGER:
    case VALUE_UNSIGNED:
    case VALUE_BINARY:
        return PAWL_OK;
    case VALUE_FLOAT:
        return head->real == head->real ? PAWL_OK : fail(check, PAWL_E_INVALID, "NaN is no value");
    case VALUE_STRING:
        return utf8_is_valid(head->bytes) ? PAWL_OK
                                          : fail(check, PAWL_E_INVALID, "a string is not UTF-8");
    case VALUE_ARRAY:
    case VALUE_MAP:
        return frame_open(check, head);
    case VALUE_HANDLE:
        return check->takes_handles && handle_read(head->bytes, &(struct value_handle){})
                   ? PAWL_OK
                   : fail(check, PAWL_E_INVALID, "an extension type");
    }
    return fail(check, PAWL_E_INVALID, "unknown kind");
}

static enum pawl_error head_check(struct check *check)
{
    struct frame *frame = check->top;
    const bool is_key = frame->is_map > (frame->left-- & 1);
    struct value_head head;
    if (head_next(&check->cursor, &head) != PAWL_OK)
        return fail(check, PAWL_E_INVALID, "not msgpack, an extension type, or cut short");
    if ((size_t)(check->cursor.at - check->begin) > check->limits.bytes_max)
        return fail_past(check, check->limits.bytes_max, "bytes");
    if (++check->node_count > check->limits.nodes_max)
        return fail_past(check, check->limits.nodes_max, "scalars, arrays and maps");
    return is_key ? key_check(check, &head) : content_check(check, &head);
}

static enum pawl_error frame_close(struct check *check)
{
    const struct frame *frame = check->top--;
    struct value_key duplicate;
    if (frame->repeated_bits == 0) {
        check->keys.count = frame->key_first;
        return PAWL_OK;
    }
    if (value_keys_close(&check->keys, frame->key_first, check->begin, &duplicate))
        return PAWL_OK;
    const struct bytes shown =
        utf8_cut(bytes_of(check->begin + duplicate.offset, duplicate.size), 64);
    return diag_fail(check->diag, PAWL_E_INVALID, "value, byte %" PRIu32 ": duplicate key \"%.*s\"",
                     duplicate.offset, (int)shown.size, (const char *)shown.data);
}

/* Reads up to 8 bytes past the text. */
static inline bool is_ascii(const uint8_t *text, size_t size)
{
    uint64_t bits = 0;
    for (; size >= 8; size -= 8, text += 8)
        bits |= le64_get(text);
    bits |= le64_get(text) & (((uint64_t)1 << 8 * size) - 1);
    return (bits & UINT64_C(0x8080808080808080)) == 0;
}

static inline bool is_nan(uint64_t bits)
{
    return bits << 1 > UINT64_C(0x7ff) << 53;
}

/* Returns 0 unless it is a short scalar, not NaN, and ASCII if it is a string. */
static inline size_t simple_bytes(const uint8_t *at)
{
    const size_t size = short_scalar_bytes(*at);
    if (is_short_string(*at))
        return is_ascii(at + 1, size - 1) ? size : 0;
    return *at == FLOAT64_FORM && is_nan(be64_get(at + 1)) ? 0 : size;
}

/* Passes the next elements or pairs of the open container while they are simple and far from every
 * limit. That is most of a document. Anything else, and every error, is left to head_check. */
static void simple_pass(struct check *check)
{
    enum { MARGIN_BYTES = 2 * SHORT_SCALAR_BYTES_MAX + 8 };
    struct frame frame = *check->top;
    const uint8_t *at = check->cursor.at;
    const size_t size = (size_t)(check->cursor.end - check->begin);
    const uint8_t *end =
        check->begin + (size < check->limits.bytes_max ? size : check->limits.bytes_max);
    if (check->node_count + frame.left > check->limits.nodes_max)
        return;
    while (frame.left > 0 && end - at >= MARGIN_BYTES) {
        if (frame.is_map && frame.left % 2 == 0) {
            const uint32_t offset = (uint32_t)(at + 1 - check->begin);
            const struct value_key key = {offset, *at & 0x1fU, offset};
            if (!is_short_string(*at) || !is_ascii(at + 1, key.size) ||
                value_keys_push(&check->keys, key) != PAWL_OK)
                break;
            key_note(&frame, bytes_of(at + 1, key.size));
            at += 1 + key.size;
            frame.left--;
        }
        const size_t bytes = simple_bytes(at);
        if (bytes == 0)
            break;
        at += bytes;
        frame.left--;
    }
    check->node_count += (uint32_t)(check->top->left - frame.left);
    check->cursor.at = at;
    *check->top = frame;
}

/* The value at the cursor, which has check->limits already within what this file can hold. */
static enum pawl_error value_walk(struct check *check)
{
    do {
        TRY(head_check(check));
        simple_pass(check);
        while (check->top->left == 0 && check->top > check->frames)
            TRY(frame_close(check));
    } while (check->top > check->frames);
    return PAWL_OK;
}

static enum pawl_error next_check(struct value_cursor *cursor, const struct value_limits *limits,
                                  bool takes_handles, struct bytes *value_out,
                                  struct pawl_diag *diag)
{
    struct check check;
    check.takes_handles = takes_handles;
    check.cursor = *cursor;
    check.begin = cursor->at;
    check.limits = limits != NULL ? *limits : value_limits_default;
    if (check.limits.depth_max > VALUE_STACK_MAX)
        check.limits.depth_max = VALUE_STACK_MAX;
    if (check.limits.bytes_max > UINT32_MAX)
        check.limits.bytes_max = UINT32_MAX;
    check.diag = diag;
    check.keys.count = 0;
    check.keys.spill = (struct buffer){0};
    check.node_count = 0;
    check.top = check.frames;
    check.frames[0] = (struct frame){.left = 1};
    const enum pawl_error error = value_walk(&check);
    value_keys_done(&check.keys);
    if (error != PAWL_OK)
        return error;
    *value_out = bytes_of(check.begin, (size_t)(check.cursor.at - check.begin));
    cursor->at = check.cursor.at;
    return PAWL_OK;
}

static enum pawl_error whole_check(struct bytes bytes, const struct value_limits *limits,
                                   bool takes_handles, struct pawl_diag *diag)
{
    struct value_cursor cursor = value_cursor_of(bytes);
    struct bytes value;
    TRY(next_check(&cursor, limits, takes_handles, &value, diag));
    if (cursor.at != cursor.end)
        return diag_fail(diag, PAWL_E_INVALID, "value, byte %zu: bytes left over", value.size);
    return PAWL_OK;
}

enum pawl_error value_check_next(struct value_cursor *cursor, const struct value_limits *limits,
                                 struct bytes *value_out, struct pawl_diag *diag)
{
    return next_check(cursor, limits, false, value_out, diag);
}

enum pawl_error value_check(struct bytes bytes, const struct value_limits *limits,
                            struct pawl_diag *diag)
{
    return whole_check(bytes, limits, false, diag);
}

enum pawl_error value_check_stored_next(struct value_cursor *cursor,
                                        const struct value_limits *limits, struct bytes *value_out,
                                        struct pawl_diag *diag)
{
    return next_check(cursor, limits, true, value_out, diag);
}

enum pawl_error value_check_stored(struct bytes bytes, const struct value_limits *limits,
                                   struct pawl_diag *diag)
{
    return whole_check(bytes, limits, true, diag);
}
