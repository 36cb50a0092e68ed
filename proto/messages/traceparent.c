#include "proto/messages/traceparent.h"

#include <stdio.h>
#include <string.h>

enum { LENGTH = TRACEPARENT_BYTES - 1, TRACE_AT = 3, PARENT_AT = 36, FLAGS_AT = 53 };

static void hex_put(char *out, const uint8_t *bytes, size_t count)
{
    static const char digits[] = "0123456789abcdef";
    for (size_t i = 0; i < count; i++) {
        out[2 * i] = digits[bytes[i] >> 4];
        out[2 * i + 1] = digits[bytes[i] & 15];
    }
}

/* Runs for every step, so it avoids snprintf. */
void traceparent_of_step(struct id128 run, uint32_t step, uint32_t attempt,
                         char out[TRACEPARENT_BYTES])
{
    uint8_t parent[8];
    be64_put(parent, traceparent_span_id(step, attempt));
    memcpy(out, "00-00000000000000000000000000000000-0000000000000000-01", TRACEPARENT_BYTES);
    hex_put(out + TRACE_AT, run.byte, sizeof run.byte);
    hex_put(out + PARENT_AT, parent, sizeof parent);
}

static bool is_blank(uint8_t byte)
{
    return byte == ' ' || byte == '\t';
}

static bool is_zero(const uint8_t *digits, const uint8_t *end)
{
    while (digits < end && *digits == '0')
        digits++;
    return digits == end;
}

struct bytes traceparent_valid(struct bytes header)
{
    const struct bytes invalid = {NULL, 0};
    while (header.size > 0 && is_blank(header.data[0]))
        header = bytes_of(header.data + 1, header.size - 1);
    while (header.size > 0 && is_blank(header.data[header.size - 1]))
        header.size--;
    if (header.size < LENGTH)
        return invalid;
    const uint8_t *text = header.data;
    for (size_t i = 0; i < LENGTH; i++) {
        const bool is_hex =
            (text[i] >= '0' && text[i] <= '9') || (text[i] >= 'a' && text[i] <= 'f');
        const bool wants_dash = i == TRACE_AT - 1 || i == PARENT_AT - 1 || i == FLAGS_AT - 1;
        if (wants_dash ? text[i] != '-' : !is_hex)
            return invalid;
    }
    if (memcmp(text, "ff", 2) == 0 || is_zero(text + TRACE_AT, text + PARENT_AT - 1) ||
        is_zero(text + PARENT_AT, text + FLAGS_AT - 1))
        return invalid;
    if (header.size > LENGTH && (memcmp(text, "00", 2) == 0 || text[LENGTH] != '-'))
        return invalid;
    return bytes_of(text, LENGTH);
}

bool traceparent_parse(struct bytes header, struct id128 *trace_out, uint64_t *span_out)
{
    const struct bytes text = traceparent_valid(header);
    if (text.size == 0 || !id128_parse(bytes_of(text.data + TRACE_AT, 32), trace_out))
        return false;
    *span_out = 0;
    for (const uint8_t *at = text.data + PARENT_AT; *at != '-'; at++)
        *span_out = *span_out << 4 | (uint64_t)(*at <= '9' ? *at - '0' : *at - 'a' + 10);
    return true;
}

/* ---- baggage ---- */

/* Passes one word of visible ASCII without the `excluded` characters, and the white space around
 * it. Returns the size of the word. */
static size_t word_skip(struct bytes text, size_t *at, const char *excluded)
{
    size_t size = 0;
    for (bool has_ended = false; *at < text.size; ++*at) {
        const uint8_t c = text.data[*at];
        if (c == ' ' || c == '\t')
            has_ended = size > 0;
        else if (!has_ended && c > ' ' && c <= '~' && strchr(excluded, c) == NULL)
            size++;
        else
            break;
    }
    return size;
}

/* Members `key=value` are joined by commas. Each can have properties `;key` or `;key=value`. */
bool baggage_is_valid(struct bytes text)
{
    if (text.size == 0 || text.size > BAGGAGE_BYTES_MAX)
        return text.size == 0;

    size_t at = 0;
    for (uint8_t separator = ','; separator == ',' || separator == ';';
         separator = text.data[at++]) {
        if (word_skip(text, &at, "\"(),/:;<=>?@[\\]{}") == 0)
            return false;

        if (at < text.size && text.data[at] == '=') {
            at++;
            (void)word_skip(text, &at, "\",;\\");
        } else if (separator == ',') {
            return false;
        }
        if (at == text.size)
            return true;
    }
    return false;
}

/* `at` is within the value that starts at `value`. White space around it is no part of it. */
static bool needs_escape(const char *value, const char *at)
{
    const uint8_t c = (uint8_t)*at;
    if (c == '%')
        return strspn(at + 1, "0123456789ABCDEFabcdef") < 2;
    if (c == ' ' || c == '\t')
        return at > value + strspn(value, " \t") && strspn(at, " \t") < strcspn(at, ",;");
    return c < ' ' || c > '~' || c == '"' || c == '\\';
}

const char *baggage_escape(const char *typed, struct baggage_text *out)
{
    if (typed == NULL)
        return NULL;

    const char *value = NULL; /* NULL within a key */
    size_t size = 0;
    for (const char *at = typed; *at != '\0' && size <= BAGGAGE_BYTES_MAX; at++) {
        if (value != NULL && needs_escape(value, at))
            size += (size_t)snprintf(out->text + size, sizeof "%XX", "%%%02X", (uint8_t)*at);
        else
            out->text[size++] = *at;

        if (*at == ',' || *at == ';')
            value = NULL;
        else if (*at == '=' && value == NULL)
            value = at + 1;
    }

    out->text[size] = '\0';
    return out->text;
}
