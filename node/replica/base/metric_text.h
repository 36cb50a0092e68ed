/* Writes the parts of a line in the Prometheus text format. */
#ifndef PAWL_NODE_REPLICA_METRIC_TEXT_H
#define PAWL_NODE_REPLICA_METRIC_TEXT_H

#include <stdarg.h>
#include <stdio.h>

#include "proto/text/json.h"

static inline void print(struct buffer *out, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

static inline void print(struct buffer *out, const char *format, ...)
{
    char text[512];
    va_list arguments;
    va_start(arguments, format);
    const int size = vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    buffer_append(out, text, size < (int)sizeof text ? (size_t)size : sizeof text - 1);
}

static inline void print_value(struct buffer *out, double value)
{
    char number[32];
    json_format_float(value, number);
    print(out, " %s\n", number);
}

/* Writes a label's value, which may hold any bytes. */
static inline void print_quoted(struct buffer *out, struct bytes text)
{
    buffer_append(out, "\"", 1);
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t byte = text.data[i];
        if (byte == '"' || byte == '\\')
            buffer_append(out, "\\", 1);
        if (byte == '\n')
            buffer_append(out, "\\n", 2);
        else
            buffer_append(out, &byte, 1);
    }
    buffer_append(out, "\"", 1);
}

#endif
