#include "programs/connect/table/western.h"

#define UNASSIGNED "\x81\x8d\x8f\x90\x9d"
/* š Š ž Ž Ÿ, and ð ý þ in both cases: Czech, Croatian and Turkish text, or that of a Mac. */
#define RARE_LETTERS "\x9a\x8a\x9e\x8e\x9f\xf0\xfd\xfe\xd0\xdd\xde"
/* ’ ‘ ´ – — … · the no-break space and the soft hyphen */
#define JOINERS "\x92\x91\xb4\x96\x97\x85\xb7\xa0\xad"
/* ‚ ¥ ¯ ¹ ¼ ¾ ¡ ¿ and others, which are letters elsewhere and never follow one here */
#define NEVER_AFTER_LETTER "\x82\x83\x88\x8f\x98\xa1\xa3\xa5\xaf\xb9\xbc\xbe\xbf"
/* Quotation marks, dashes, … and the no-break space */
#define PUNCTUATION "\x84\x85\x91\x92\x93\x94\x96\x97\xa0\xab\xbb"
/* ì ò ù, which end a word in Italian and French, but are ě ň ů in Czech */
#define FINAL_LETTERS "\xec\xf2\xf9"

static bool is_one_of(uint8_t byte, const char *set)
{
    return byte != '\0' && strchr(set, byte) != NULL;
}

static bool is_ascii_letter(uint8_t byte)
{
    return (byte | 0x20) >= 'a' && (byte | 0x20) <= 'z';
}

static bool is_accented(uint8_t byte)
{
    return (byte >= 0xc0 && byte != 0xd7 && byte != 0xf7) || byte == 0x8c || byte == 0x9c;
}

static bool is_letter(uint8_t byte)
{
    return is_ascii_letter(byte) || is_accented(byte);
}

static bool is_foreign(uint8_t before, uint8_t byte, uint8_t after)
{
    if (is_one_of(byte, UNASSIGNED RARE_LETTERS))
        return true;
    if (!is_accented(byte))
        return (is_letter(before) && is_one_of(byte, NEVER_AFTER_LETTER)) ||
               (is_letter(before) && is_letter(after) && !is_one_of(byte, JOINERS)) ||
               (is_one_of(byte, "\xa3\xaf\xb3") && is_letter(after)); /* Ł Ż ł start a word */

    if (is_one_of(byte, FINAL_LETTERS))
        return is_letter(after);
    if (byte == 0xf5) /* Portuguese has õe, and Hungarian has ő here */
        return after != 'e';
    if (byte == 0xf8) /* Czech has řá and ří */
        return is_accented(after);
    if (byte == 0xe6) /* Croatian names end with ić */
        return before == 'i';
    if (byte == 0xf1) /* Polish has ńs and ńc, and a Spanish ñ precedes a vowel */
        return !is_one_of(after, "aeiou") && !is_accented(after);
    return false;
}

/* Cyrillic, Greek, Hebrew, Arabic, Thai and East Asian words have no ASCII letters. */
static bool is_foreign_word(struct bytes word)
{
    size_t accented_count = 0, run = 0;
    bool has_ascii = false;

    for (size_t i = 0; i < word.size; i++) {
        has_ascii |= word.data[i] < 0x80;
        accented_count += is_accented(word.data[i]);
        run = word.data[i] >= 0x80 && !is_one_of(word.data[i], PUNCTUATION) ? run + 1 : 0;
        if (run > 3)
            return true;
    }
    return !has_ascii && accented_count >= 2;
}

bool western_is_plausible(struct bytes text)
{
    for (size_t at = 0, word = 0; at <= text.size; at++) {
        const uint8_t byte = at < text.size ? text.data[at] : ' ';
        if (byte >= 0x80 && is_foreign(at > 0 ? text.data[at - 1] : ' ', byte,
                                       at + 1 < text.size ? text.data[at + 1] : ' '))
            return false;
        if (byte >= 0x80 || is_ascii_letter(byte))
            continue;

        if (at > word && is_foreign_word(bytes_of(text.data + word, at - word)))
            return false;
        word = at + 1;
    }
    return true;
}
