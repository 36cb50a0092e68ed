/* Characters: their classes and their case, as Oniguruma's Unicode tables have them. */
#ifndef PAWL_WORKFLOW_REGEX_CHARACTER_H
#define PAWL_WORKFLOW_REGEX_CHARACTER_H

#include "proto/base/bytes.h"

enum character_class {
    CHARACTER_NO_CLASS = -1,
    /* Their numbers are those of the tables, which have many more. */
    CHARACTER_DIGIT = 4,
    CHARACTER_SPACE = 9,
    CHARACTER_WORD = 12,
};

enum { CHARACTER_MAX = 0x10ffff, CHARACTER_VARIANTS_MAX = 13 };

bool character_is(uint32_t code, int32_t class);
/* The number of a class named in \p{} or [::], as "Letter", "Lu", "Greek" or "alpha";
 * CHARACTER_NO_CLASS: there is none. */
int32_t character_class_named(struct bytes name);

/* Equal for characters that differ only in case. */
uint32_t character_fold(uint32_t code);
/* The others that differ from it only in case; returns how many. */
uint32_t character_variants(uint32_t code, uint32_t variants_out[CHARACTER_VARIANTS_MAX]);

/* The first character of valid UTF-8, which is not empty; returns its bytes. */
static inline uint32_t character_read(const uint8_t *at, uint32_t *code_out)
{
    if (at[0] < 0x80) {
        *code_out = at[0];
        return 1;
    }
    if (at[0] < 0xe0) {
        *code_out = (uint32_t)(at[0] & 31) << 6 | (at[1] & 63);
        return 2;
    }
    if (at[0] < 0xf0) {
        *code_out = (uint32_t)(at[0] & 15) << 12 | (uint32_t)(at[1] & 63) << 6 | (at[2] & 63);
        return 3;
    }
    *code_out = (uint32_t)(at[0] & 7) << 18 | (uint32_t)(at[1] & 63) << 12 |
                (uint32_t)(at[2] & 63) << 6 | (at[3] & 63);
    return 4;
}

/* The beginning of the character that ends before `at`. */
static inline uint32_t character_before(const uint8_t *text, uint32_t at)
{
    do {
        at--;
    } while ((text[at] & 0xc0) == 0x80);
    return at;
}

#endif
