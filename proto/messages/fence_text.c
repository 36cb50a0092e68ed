#include "proto/messages/fence_text.h"

#include <stdckdint.h>

enum { FENCE_NUMBERS = 4 };

static char *decimal_put(char *at, uint64_t number)
{
    char digits[20];
    size_t count = 0;
    do
        digits[count++] = (char)('0' + number % 10);
    while ((number /= 10) > 0);
    while (count > 0)
        *at++ = digits[--count];
    return at;
}

void fence_format(const struct msg_fence *fence, char text_out[FENCE_TEXT_BYTES])
{
    const uint64_t numbers[] = {fence->partition, fence->term, fence->index, fence->ordinal};
    char *at = text_out;
    for (size_t i = 0; i < FENCE_NUMBERS; i++) {
        if (i > 0)
            *at++ = '-';
        at = decimal_put(at, numbers[i]);
    }
    *at = '\0';
}

bool fence_parse(struct bytes text, struct msg_fence *fence_out)
{
    uint64_t numbers[FENCE_NUMBERS] = {0};
    size_t at = 0;
    for (size_t i = 0; i < FENCE_NUMBERS; i++) {
        if (i > 0 && (at == text.size || text.data[at++] != '-'))
            return false;
        const size_t begin = at;
        for (; at < text.size && text.data[at] >= '0' && text.data[at] <= '9'; at++)
            if (ckd_mul(&numbers[i], numbers[i], 10) ||
                ckd_add(&numbers[i], numbers[i], text.data[at] - '0'))
                return false;
        if (at == begin)
            return false;
    }
    if (at < text.size || numbers[0] > UINT32_MAX || numbers[3] > UINT32_MAX)
        return false;
    *fence_out = (struct msg_fence){.partition = (uint32_t)numbers[0],
                                    .term = numbers[1],
                                    .index = numbers[2],
                                    .ordinal = (uint32_t)numbers[3]};
    return true;
}
