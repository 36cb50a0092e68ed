#include "proto/text/yaml_hint.h"

#define NO_BREAK_SPACE "\xc2\xa0"

static size_t line_start(struct bytes text, size_t offset)
{
    while (offset > 0 && text.data[offset - 1] != '\n')
        offset--;
    return offset;
}

static struct bytes line_at(struct bytes text, size_t offset)
{
    const size_t start = line_start(text, offset);
    while (offset < text.size && text.data[offset] != '\n')
        offset++;
    return bytes_of(text.data + start, offset - start);
}

static bool contains(struct bytes text, const char *part)
{
    return text.size > 0 && memmem(text.data, text.size, part, strlen(part)) != NULL;
}

const char *yaml_hint(struct bytes text, size_t offset)
{
    if (text.size == 0)
        return "";
    const struct bytes line = line_at(text, offset < text.size ? offset : text.size);
    const size_t start = (size_t)(line.data - text.data);
    const struct bytes previous = line_at(text, start > 0 ? start - 1 : 0);
    if (bytes_have_prefix(line, BYTES_LITERAL("```")) ||
        bytes_have_prefix(previous, BYTES_LITERAL("```")))
        return "; remove the Markdown code fence (```)";
    if (contains(line, NO_BREAK_SPACE) || contains(previous, NO_BREAK_SPACE))
        return "; this line or the previous one has a no-break space (U+00A0); use a plain space";
    if (contains(line, "\xe2\x80\x9c") || contains(line, "\xe2\x80\x98"))
        return "; this line has typographic quotes; use ' or \"";
    if (contains(line, "${"))
        return "; put a value with ${ } in single quotes";
    return "";
}

/* Returns true for "name:" or "-", followed by a no-break space. */
static bool is_entry_with_no_break_space(struct bytes scalar)
{
    const uint8_t *space = memmem(scalar.data, scalar.size, NO_BREAK_SPACE, 2);
    if (space == NULL)
        return false;
    const struct bytes before = bytes_of(scalar.data, (size_t)(space - scalar.data));
    return before.size == 0 || bytes_equal(before, BYTES_LITERAL("-")) ||
           (before.data[before.size - 1] == ':' && !contains(before, " "));
}

static bool starts_line(struct bytes text, size_t offset)
{
    while (offset > 0 && (text.data[offset - 1] == ' ' || text.data[offset - 1] == '-'))
        offset--;
    return offset == 0 || text.data[offset - 1] == '\n';
}

const char *yaml_plain_mistake(struct bytes text, size_t offset, struct bytes scalar, bool is_key)
{
    if (scalar.size == 0)
        return NULL;
    /* libyaml reads [ ?page ] as a map with the key "page". */
    if (is_key && offset > 0 && text.data[offset - 1] == '?')
        return "inside [ ] and { }, put a string that starts with '?' in quotes";
    if (is_entry_with_no_break_space(scalar) && starts_line(text, offset))
        return "a no-break space (U+00A0) cannot indent or separate in YAML; use a plain space, or "
               "put the string in quotes";
    return NULL;
}
