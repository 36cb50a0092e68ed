/* The text is a list of numbers in base 36, with dots between them. */
#include "proto/streams/follow_cursor.h"

#include <assert.h>
#include <stdckdint.h>

enum { BASE = 36, DIGITS_MAX = 13 };
enum { FLAG_RESULT = 1, FLAG_CROWDED = 2 };
enum { HEAD_NUMBERS = 8, ATTEMPT_NUMBERS = 3 };
enum { NUMBERS_MAX = HEAD_NUMBERS + ATTEMPT_NUMBERS * (FOLLOWED_ATTEMPTS_MAX + 1) };

static const char digits[] = "0123456789abcdefghijklmnopqrstuvwxyz";

/* Returns how many numbers the text has, or 0 if it is malformed. */
static size_t numbers_parse(struct bytes text, uint64_t numbers_out[NUMBERS_MAX])
{
    size_t count = 0;
    for (size_t at = 0; at <= text.size; at++) {
        const size_t begin = at;
        uint64_t number = 0;
        for (; at < text.size && text.data[at] != '.'; at++) {
            const char *digit = memchr(digits, text.data[at], BASE);
            if (digit == NULL || ckd_mul(&number, number, (int)BASE) ||
                ckd_add(&number, number, digit - digits))
                return 0;
        }
        if (at == begin || count == NUMBERS_MAX)
            return 0;
        numbers_out[count++] = number;
    }
    return count;
}

static bool cursor_fill(const uint64_t *numbers, size_t count, struct follow_cursor *cursor)
{
    if (count < HEAD_NUMBERS || (count - HEAD_NUMBERS) % ATTEMPT_NUMBERS != 0)
        return false;

    be64_put(cursor->first.byte, numbers[0]);
    be64_put(cursor->first.byte + 8, numbers[1]);
    cursor->has_result = (numbers[2] & FLAG_RESULT) != 0;
    cursor->is_crowded = (numbers[2] & FLAG_CROWDED) != 0;
    cursor->status_hash = numbers[3];
    cursor->state_hash = numbers[4];
    cursor->end_order = numbers[5];
    cursor->term = numbers[6];
    cursor->progress_tick = numbers[7];

    for (size_t at = HEAD_NUMBERS; at < count; at += ATTEMPT_NUMBERS)
        cursor->attempts[cursor->attempt_count++] = (struct followed_attempt){
            .key = {numbers[at], (uint32_t)numbers[at + 1]}, .next = numbers[at + 2]};
    return !id128_is_none(cursor->first);
}

enum pawl_error follow_cursor_parse(struct bytes text, struct follow_cursor *cursor_out,
                                    struct pawl_diag *diag)
{
    uint64_t numbers[NUMBERS_MAX];
    *cursor_out = (struct follow_cursor){0};
    if (text.size == 0 || cursor_fill(numbers, numbers_parse(text, numbers), cursor_out))
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "the event ID is malformed; pass the ID of the last event unchanged");
}

static void number_write(uint64_t number, bool is_first, struct buffer *out)
{
    char text[DIGITS_MAX + 1];
    size_t begin = sizeof text;
    do {
        text[--begin] = digits[number % BASE];
        number /= BASE;
    } while (number > 0);

    if (!is_first)
        text[--begin] = '.';
    buffer_append(out, text + begin, sizeof text - begin);
}

void follow_cursor_write(const struct follow_cursor *cursor, struct buffer *out)
{
    assert(cursor->attempt_count <= FOLLOWED_ATTEMPTS_MAX + 1);
    const uint64_t head[HEAD_NUMBERS] = {
        be64_get(cursor->first.byte),
        be64_get(cursor->first.byte + 8),
        (cursor->has_result ? FLAG_RESULT : 0U) | (cursor->is_crowded ? FLAG_CROWDED : 0U),
        cursor->status_hash,
        cursor->state_hash,
        cursor->end_order,
        cursor->term,
        cursor->progress_tick,
    };
    for (size_t i = 0; i < HEAD_NUMBERS; i++)
        number_write(head[i], i == 0, out);

    for (size_t i = 0; i < cursor->attempt_count; i++) {
        number_write(cursor->attempts[i].key.index, false, out);
        number_write(cursor->attempts[i].key.ordinal, false, out);
        number_write(cursor->attempts[i].next, false, out);
    }
}
