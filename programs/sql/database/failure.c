#include "programs/sql/database/failure.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>

#include "proto/base/utf8.h"

enum { MESSAGE_BYTES_MAX = 700, CONTEXT_BYTES = 200 };

/* The first entry that is a prefix of the SQLSTATE applies. */
static const struct {
    const char *prefix;
    enum failure_kind kind;
} states[] = {
    {"08P01", FAILURE_INVALID}, /* the wrong number of parameters */
    {"08", FAILURE_CONNECTION},
    {"40001", FAILURE_CONFLICT},
    {"40P01", FAILURE_CONFLICT},
    {"40003", FAILURE_BUSY},
    {"53", FAILURE_BUSY},
    {"55P03", FAILURE_BUSY},
    {"57014", FAILURE_TIMEOUT},
    {"57", FAILURE_CONNECTION},
    {"58", FAILURE_BUSY},
    {"23505", FAILURE_DUPLICATE},
    {"22", FAILURE_DATA},
    {"23", FAILURE_DATA},
    {"28", FAILURE_AUTHENTICATION},
    {"42501", FAILURE_AUTHORIZATION},
    {"42P01", FAILURE_MISSING_TABLE},
    {"42S02", FAILURE_MISSING_TABLE},
    {"42", FAILURE_INVALID},
    {"0A", FAILURE_INVALID},
    {"25", FAILURE_INVALID},
    {"2D", FAILURE_INVALID},
    {"3D", FAILURE_INVALID},
    {"3F", FAILURE_INVALID},
};

static void text_write(struct failure *failure, const char *format, va_list arguments)
    __attribute__((format(printf, 2, 0)));

static void text_write(struct failure *failure, const char *format, va_list arguments)
{
    char raw[sizeof failure->text];
    struct buffer kept = {0};
    size_t size = 0;
    vsnprintf(raw, sizeof raw, format, arguments);
    utf8_keep_first(bytes_string(raw), MESSAGE_BYTES_MAX, &kept);
    for (size_t i = 0; i < kept.size; i++)
        if (!isspace(kept.data[i]))
            failure->text[size++] = (char)kept.data[i];
        else if (i + 1 < kept.size && !isspace(kept.data[i + 1]))
            failure->text[size++] = ' ';
    failure->text[size] = '\0';
    buffer_done(&kept);
}

bool failure_set(struct failure *failure, enum failure_kind kind, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    text_write(failure, format, arguments);
    va_end(arguments);
    failure->kind = kind;
    failure->sqlstate[0] = '\0';
    return false;
}

bool failure_set_state(struct failure *failure, const char *sqlstate, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    text_write(failure, format, arguments);
    va_end(arguments);
    snprintf(failure->sqlstate, sizeof failure->sqlstate, "%.5s", sqlstate);
    const size_t size = strlen(failure->text);
    snprintf(failure->text + size, sizeof failure->text - size, " (SQLSTATE %.5s)", sqlstate);
    failure->kind = FAILURE_OTHER;
    for (size_t i = 0; i < sizeof states / sizeof states[0] && failure->kind == FAILURE_OTHER; i++)
        if (strncmp(sqlstate, states[i].prefix, strlen(states[i].prefix)) == 0)
            failure->kind = states[i].kind;
    return false;
}

bool failure_prefix(struct failure *failure, const char *format, ...)
{
    char text[CONTEXT_BYTES + 2 + sizeof failure->text];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, CONTEXT_BYTES, format, arguments);
    va_end(arguments);
    const size_t size = strlen(text);
    snprintf(text + size, sizeof text - size, ": %s", failure->text);
    const struct bytes kept = utf8_cut(bytes_string(text), sizeof failure->text - 1);
    memcpy(failure->text, kept.data, kept.size);
    failure->text[kept.size] = '\0';
    return false;
}

bool failure_no_memory(struct failure *failure)
{
    return failure_set(failure, FAILURE_BUSY, "the connector is out of memory");
}
