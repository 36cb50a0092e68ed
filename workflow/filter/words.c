#include "workflow/filter/words.h"

#include "workflow/regex/character.h"

struct bytes filter_word_take(struct bytes *rest)
{
    struct bytes word = bytes_of(rest->data, 0);
    while (rest->size > 0) {
        uint32_t code;
        const uint32_t size = character_read(rest->data, &code);
        *rest = bytes_of(rest->data + size, rest->size - size);
        if (character_is(code, CHARACTER_SPACE))
            break;
        word.size += size;
    }
    return word;
}

bool filter_contains(struct bytes text, struct bytes part)
{
    uint32_t left, right;
    for (size_t start = 0; start < text.size; start += character_read(text.data + start, &left)) {
        size_t i = start, k = 0;
        bool is_equal = true;
        while (is_equal && i < text.size && k < part.size) {
            i += character_read(text.data + i, &left);
            k += character_read(part.data + k, &right);
            is_equal = character_fold(left) == character_fold(right);
        }
        if (is_equal && k == part.size)
            return true;
    }
    return false;
}
