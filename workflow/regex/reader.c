#include "workflow/regex/reader.h"

bool reader_fail(struct reader *reader, const char *message)
{
    reader->error = diag_fail(reader->diag, PAWL_E_INVALID, "%s", message);
    return false;
}

bool reader_fail_name(struct reader *reader, const char *before, struct bytes name,
                      const char *after)
{
    const int size = name.size < 64 ? (int)name.size : 64;
    reader->error = diag_fail(reader->diag, PAWL_E_INVALID, "%s%.*s%s", before, size,
                              (const char *)name.data, after);
    return false;
}

static bool reader_limit(struct reader *reader, const char *message)
{
    reader->error = diag_fail(reader->diag, PAWL_E_LIMIT, "%s", message);
    return false;
}

bool reader_charge(struct reader *reader, uint64_t steps)
{
    struct regex_budget *budget = reader->budget;
    if (steps > budget->steps) {
        budget->steps = 0;
        return reader_limit(reader, REGEX_TOO_MUCH_WORK);
    }
    budget->steps -= steps;
    return true;
}

void *reader_alloc(struct reader *reader, size_t size)
{
    if (!reader_charge(reader, 1 + size / REGEX_BYTES_PER_STEP))
        return NULL;
    void *memory = arena_alloc(reader->budget->arena, size);
    if (memory == NULL)
        reader_limit(reader, REGEX_TOO_MUCH_MEMORY);
    return memory;
}

bool reader_sees(const struct reader *reader, const char *text)
{
    const struct bytes rest =
        bytes_of(reader->text.data + reader->at, reader->text.size - reader->at);
    return bytes_have_prefix(rest, bytes_string(text));
}

bool reader_takes(struct reader *reader, const char *text)
{
    if (!reader_sees(reader, text))
        return false;
    reader->at += (uint32_t)strlen(text);
    return true;
}

uint32_t reader_next(struct reader *reader)
{
    uint32_t code;
    reader->at += character_read(reader->text.data + reader->at, &code);
    return code;
}

/* The value of a digit; past every base: it is none. */
static uint32_t digit_next(const struct reader *reader)
{
    const uint8_t byte = reader_is_at_end(reader) ? 0 : reader->text.data[reader->at];
    const uint8_t letter = byte | 0x20;
    if (byte >= '0' && byte <= '9')
        return byte - (uint32_t)'0';
    return letter >= 'a' && letter <= 'f' ? letter - (uint32_t)'a' + 10 : UINT32_MAX;
}

static uint32_t take_digits(struct reader *reader, uint32_t base, uint32_t digits_max)
{
    uint32_t number = 0;
    for (uint32_t i = 0; i < digits_max && digit_next(reader) < base; i++) {
        number = number * base + digit_next(reader);
        reader->at++;
    }
    return number;
}

bool reader_number(struct reader *reader, uint32_t max, uint32_t *number_out)
{
    const uint32_t begin = reader->at;
    *number_out = 0;
    while (digit_next(reader) < 10) {
        if (*number_out <= max)
            *number_out = *number_out * 10 + digit_next(reader);
        reader->at++;
    }
    return reader->at > begin && *number_out <= max;
}

bool reader_until(struct reader *reader, const char *end, size_t size_max, struct bytes *taken_out)
{
    const uint32_t begin = reader->at;
    for (; reader->at < reader->text.size; reader->at++) {
        const uint32_t size = reader->at - begin;
        if (size > size_max)
            return false;
        if (reader_takes(reader, end)) {
            *taken_out = bytes_of(reader->text.data + begin, size);
            return true;
        }
    }
    return false;
}

/* \p{Name}, \p{^Name} */
static bool take_property(struct reader *reader, struct set_item *class_out)
{
    struct bytes name;
    if (reader_takes(reader, "^"))
        class_out->is_negated = !class_out->is_negated;
    const struct bytes rest =
        bytes_of(reader->text.data + reader->at, reader->text.size - reader->at);
    if (!reader_until(reader, "}", SIZE_MAX, &name))
        return reader_fail_name(reader, "invalid character property name {", rest, "}");
    class_out->class = character_class_named(name);
    return class_out->class != CHARACTER_NO_CLASS ||
           reader_fail_name(reader, "invalid character property name {", name, "}");
}

bool reader_escaped_class(struct reader *reader, struct set_item *class_out, bool *is_class_out)
{
    static const char letters[] = "dswDSW";
    static const int32_t classes[] = {CHARACTER_DIGIT, CHARACTER_SPACE, CHARACTER_WORD};
    const uint8_t byte = reader_is_at_end(reader) ? 0 : reader->text.data[reader->at];
    const char *letter = byte != 0 ? strchr(letters, byte) : NULL;
    *is_class_out = true;
    if (reader_sees(reader, "p{") || reader_sees(reader, "P{")) {
        reader->at += 2;
        *class_out = (struct set_item){.is_negated = byte == 'P'};
        return take_property(reader, class_out);
    }
    *is_class_out = letter != NULL;
    if (letter != NULL) {
        const size_t place = (size_t)(letter - letters);
        *class_out = (struct set_item){.class = classes[place % 3], .is_negated = place >= 3};
        reader->at++;
    }
    return true;
}

/* \x{e9} and \o{351}, behind their brace. */
static bool take_braced(struct reader *reader, uint32_t base, uint32_t *code_out)
{
    const uint32_t begin = reader->at;
    *code_out = take_digits(reader, base, base == 16 ? 8 : 11);
    if (digit_next(reader) < base)
        return reader_fail(reader, "too long wide-char value");
    const bool is_code = *code_out <= CHARACTER_MAX && (*code_out < 0xd800 || *code_out >= 0xe000);
    if (reader->at == begin || !reader_takes(reader, "}") || !is_code)
        return reader_fail(reader, "invalid code point value");
    return true;
}

/* Bytes are characters only as far as both are the same. */
static bool take_byte(struct reader *reader, uint32_t base, uint32_t *code_out)
{
    *code_out = take_digits(reader, base, base == 16 ? 2 : 3);
    return *code_out < 0x80 ||
           reader_fail(reader, "a byte past 7f is no character: write it as \\x{...}");
}

static bool take_control(struct reader *reader, uint32_t *code_out)
{
    if (reader_is_at_end(reader))
        return reader_fail(reader, "end pattern at control");
    const uint32_t letter = reader_next(reader);
    *code_out = letter == '?' ? 0x7f : letter & 0x1f;
    return true;
}

static uint32_t code_of_letter(uint32_t letter)
{
    static const char letters[] = "abefnrt";
    static const char codes[] = "\a\b\033\f\n\r\t";
    const char *place = letter != 0 && letter < 0x80 ? strchr(letters, (int)letter) : NULL;
    return place != NULL ? (uint8_t)codes[place - letters] : letter;
}

bool reader_escaped_code(struct reader *reader, uint32_t *code_out)
{
    if (reader_is_at_end(reader))
        return reader_fail(reader, "end pattern at escape");
    if (digit_next(reader) < 8)
        return take_byte(reader, 8, code_out);
    if (reader_takes(reader, "x{"))
        return take_braced(reader, 16, code_out);
    if (reader_takes(reader, "o{"))
        return take_braced(reader, 8, code_out);
    if (reader_takes(reader, "x"))
        return take_byte(reader, 16, code_out);
    if (reader_takes(reader, "c"))
        return take_control(reader, code_out);
    *code_out = code_of_letter(reader_next(reader));
    return true;
}
