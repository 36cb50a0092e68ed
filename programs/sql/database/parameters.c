#include "programs/sql/database/parameters.h"

#include <sodium.h>
#include <stdio.h>
#include <time.h>

#include "proto/large/lift.h"
#include "proto/text/json.h"
#include "workflow/definition/read/node.h"
#include "workflow/time/timestamp.h"

static void text_append(struct bytes value, struct buffer *out)
{
    struct bytes text;
    if (value_string(value, &text))
        buffer_append(out, text.data, text.size);
    else
        json_write(value, JSON_COMPACT, out);
}

static bool bytes_append(struct bytes value, struct buffer *out)
{
    struct value_cursor cursor = value_cursor_of(value);
    struct value_head head;
    if (value_next(&cursor, &head) != PAWL_OK ||
        (head.kind != VALUE_BINARY && head.kind != VALUE_STRING))
        return false;
    buffer_append(out, head.bytes.data, head.bytes.size);
    return head.kind == VALUE_BINARY || out->size == 0 ||
           sodium_base642bin(out->data, out->size, (const char *)head.bytes.data, head.bytes.size,
                             "\r\n", &out->size, NULL, sodium_base64_VARIANT_ORIGINAL) == 0;
}

/* Other text is left to the database, which knows values such as 'infinity'. */
static void timestamp_append(struct bytes value, struct buffer *out)
{
    enum { MILLION = 1000000 };
    struct bytes text;
    struct tm civil;
    char formatted[96];
    int64_t us;
    if (!value_string(value, &text) || timestamp_parse(text, &us) != NULL) {
        text_append(value, out);
        return;
    }
    const int64_t fraction = (us % MILLION + MILLION) % MILLION;
    gmtime_r(&(time_t){(us - fraction) / MILLION}, &civil);
    snprintf(formatted, sizeof formatted, "%04d-%02d-%02d %02d:%02d:%02d.%06d",
             civil.tm_year + 1900, civil.tm_mon + 1, civil.tm_mday, civil.tm_hour, civil.tm_min,
             civil.tm_sec, (int)fraction);
    buffer_append(out, formatted, strlen(formatted));
}

/* MariaDB would read any other text as 0, or as its first digits. */
static bool is_decimal(struct bytes text)
{
    size_t digits = 0, points = 0;
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] >= '0' && text.data[i] <= '9')
            digits++;
        else if (text.data[i] == '.' ? points++ > 0 : i > 0 || text.data[i] != '-')
            return false;
    return digits > 0;
}

/* In an array, bytea is text. */
static bool hex_append(struct bytes value, struct buffer *out)
{
    struct buffer bytes = {0};
    const bool is_valid = bytes_append(value, &bytes);
    buffer_append(out, "\\x", 2);
    char *digits = (char *)buffer_extend(out, 2 * bytes.size + 1);
    if (digits != NULL) {
        if (bytes.size > 0)
            sodium_bin2hex(digits, 2 * bytes.size + 1, bytes.data, bytes.size);
        out->size--; /* the NUL */
    }
    out->is_failed |= bytes.is_failed;
    buffer_done(&bytes);
    return is_valid;
}

static bool element_append(struct bytes value, enum parameter_type type, struct buffer *out)
{
    struct buffer text = {0};
    bool is_valid = true;
    if (type == PARAMETER_BYTES_ARRAY)
        is_valid = hex_append(value, &text);
    else if (type == PARAMETER_JSON_ARRAY)
        json_write(value, JSON_COMPACT, &text);
    else
        text_append(value, &text);
    buffer_append(out, "\"", 1);
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] == '"' || text.data[i] == '\\')
            buffer_append(out, "\\", 1);
        buffer_append(out, &text.data[i], 1);
    }
    buffer_append(out, "\"", 1);
    out->is_failed |= text.is_failed;
    buffer_done(&text);
    return is_valid;
}

/* The depth is at most VALUE_DEPTH_MAX. */
/* NOLINTNEXTLINE(misc-no-recursion) */
static bool array_append(struct bytes list, enum parameter_type type, struct buffer *out)
{
    struct bytes element;
    const char *separator = "";
    bool is_valid = true;
    buffer_append(out, "{", 1);
    for (struct node_elements elements = node_elements_of(list);
         is_valid && node_element_next(&elements, &element); separator = ",") {
        buffer_append(out, separator, strlen(separator));
        if (value_kind_of(element) == VALUE_ARRAY && type != PARAMETER_JSON_ARRAY)
            is_valid = array_append(element, type, out);
        else if (value_kind_of(element) == VALUE_NULL)
            buffer_append(out, "NULL", 4);
        else
            is_valid = element_append(element, type, out);
    }
    buffer_append(out, "}", 1);
    return is_valid;
}

/* Returns NULL, or what the value should be. */
static const char *value_append(struct bytes value, enum parameter_type type, struct buffer *out)
{
    switch (type) {
    case PARAMETER_BYTES:
        return bytes_append(value, out) ? NULL : "a string in base64";
    case PARAMETER_DECIMAL:
        text_append(value, out);
        return value_kind_of(value) == VALUE_FLOAT || is_decimal(buffer_bytes(out))
                   ? NULL
                   : "a decimal number, such as \"-12.50\"";
    case PARAMETER_JSON:
        json_write(value, JSON_COMPACT, out);
        break;
    case PARAMETER_TIMESTAMP:
        timestamp_append(value, out);
        break;
    case PARAMETER_ARRAY:
    case PARAMETER_BYTES_ARRAY:
    case PARAMETER_JSON_ARRAY:
        return array_append(value, type, out) ? NULL : "a list of strings in base64";
    case PARAMETER_AUTO:
    case PARAMETER_TEXT:
        text_append(value, out);
        break;
    }
    return NULL;
}

bool parameter_encode(const struct statement *statement, size_t index, enum parameter_type type,
                      struct arena *arena, struct bytes *encoded_out, struct failure *failure)
{
    const struct bytes value = statement->parameters[index].value;
    struct buffer text = {.limit = LARGE_BUFFER_BYTES_MAX};
    *encoded_out = bytes_of(NULL, 0);
    if (value_kind_of(value) == VALUE_NULL)
        return true;
    const char *expected = value_append(value, type, &text);
    if (!text.is_failed)
        *encoded_out = bytes_of(arena_string(arena, buffer_bytes(&text)), text.size);
    buffer_done(&text);
    if (encoded_out->data == NULL)
        return failure_no_memory(failure);
    return expected == NULL || failure_set(failure, FAILURE_DATA, "parameter %zu must be %s",
                                           parameter_number(statement, index), expected);
}
