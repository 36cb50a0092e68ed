#include "runtime/log.h"

#include <stdarg.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "proto/base/utf8.h"
#include "runtime/clock.h"
#include "runtime/log_redirect.h"
#include "runtime/log_writer.h"

enum { MESSAGE_BYTES = 1024 };

static bool uses_json;
static const char *own_part;
static void (*redirected)(const char *level, char *message);

void log_redirect(void (*print)(const char *level, char *message))
{
    redirected = print;
}

void log_use_part(const char *name)
{
    own_part = name;
}

void log_use_json(bool is_json)
{
    uses_json = is_json;
}

bool log_is_json(void)
{
    return uses_json;
}

static void put(struct log *log, const char *text)
{
    buffer_append(&log->lines, text, strlen(text));
}

static void key_put(struct log *log, const char *key)
{
    put(log, uses_json ? ",\"" : " ");
    put(log, key);
    put(log, uses_json ? "\":" : "=");
}

static void digits_put(struct log *log, uint64_t number, size_t width)
{
    char digits[20];
    size_t count = 0;
    for (; number > 0 || count < width; number /= 10)
        digits[sizeof digits - ++count] = (char)('0' + number % 10);
    buffer_append(&log->lines, digits + sizeof digits - count, count);
}

static bool is_bare(uint8_t byte)
{
    return byte > ' ' && byte < 0x7f && byte != '"' && byte != '\\' && byte != '=';
}

static void quoted_put(struct log *log, struct bytes text)
{
    const bool is_utf8 = utf8_is_valid(text);
    put(log, "\"");
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t byte = text.data[i];
        char escape[8];
        if (byte < ' ' || byte == 0x7f || (byte > 0x7f && !is_utf8)) {
            snprintf(escape, sizeof escape, "\\u%04x", byte);
            put(log, escape);
        } else {
            buffer_append(&log->lines, "\\", byte == '"' || byte == '\\');
            buffer_append(&log->lines, &byte, 1);
        }
    }
    put(log, "\"");
}

void log_text(struct log *log, const char *key, const char *text)
{
    size_t size = 0;
    if (text == NULL)
        return;
    key_put(log, key);
    while (is_bare((uint8_t)text[size]))
        size++;
    if (size == 0 || text[size] != '\0') {
        quoted_put(log, bytes_string(text));
        return;
    }
    buffer_append(&log->lines, "\"", uses_json);
    buffer_append(&log->lines, text, size);
    buffer_append(&log->lines, "\"", uses_json);
}

void log_number(struct log *log, const char *key, uint64_t number)
{
    key_put(log, key);
    digits_put(log, number, 1);
}

void log_digits(struct log *log, const char *key, const char *digits)
{
    key_put(log, key);
    put(log, digits);
}

static void record_open(struct log *log)
{
    const char *part = log->part != NULL ? log->part : own_part;
    put(log, uses_json ? "{" : "");
    if (part == NULL)
        return;
    put(log, uses_json ? "\"part\":\"" : "part=");
    put(log, part);
    put(log, uses_json ? "\"," : " ");
}

/* A command, such as that of a scheduled backup, starts each diagnostic with its level. */
static const char *level_of_label(struct bytes line)
{
    if (bytes_have_prefix(line, BYTES_LITERAL("error")))
        return "error";
    return bytes_have_prefix(line, BYTES_LITERAL("warning: ")) ? "warn" : "info";
}

void log_forward(struct log *log, const char *line)
{
    const struct bytes text = bytes_string(line);
    if (bytes_have_prefix(text, bytes_string(uses_json ? "{\"time\":" : "time=")) &&
        (!uses_json || line[text.size - 1] == '}')) {
        record_open(log);
        put(log, line + uses_json);
        put(log, "\n");
    } else if (text.size > 0) {
        log_begin(log, level_of_label(text), line);
        log_end(log);
    }
}

void log_begin(struct log *log, const char *level, const char *message)
{
    const struct timespec now = clock_timespec(clock_wall_ms());
    struct tm civil;
    if (now.tv_sec != log->second && gmtime_r(&now.tv_sec, &civil) != NULL) {
        log->second = now.tv_sec;
        (void)strftime(log->date, sizeof log->date, "%Y-%m-%dT%H:%M:%S.", &civil);
    }
    record_open(log);
    put(log, uses_json ? "\"time\":\"" : "time=");
    put(log, log->date);
    digits_put(log, (uint64_t)now.tv_nsec / 1000000, 3);
    put(log, uses_json ? "Z\"" : "Z");
    log_text(log, "level", level);
    log_text(log, "msg", message);
}

void log_end(struct log *log)
{
    put(log, uses_json ? "}\n" : "\n");
}

void log_message(struct log *log, const char *level, const char *format, ...)
{
    char message[MESSAGE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(message, sizeof message, format, arguments);
    va_end(arguments);
    log_begin(log, level, message);
    log_end(log);
}

void log_flush(struct log *log)
{
    if (!log->lines.is_failed)
        log_writer_put(buffer_bytes(&log->lines));
    buffer_reset(&log->lines);
}

void log_done(struct log *log)
{
    log_flush(log);
    buffer_done(&log->lines);
}

void log_print(const char *level, const char *format, ...)
{
    char message[MESSAGE_BYTES];
    struct log log = {0};
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(message, sizeof message, format, arguments);
    va_end(arguments);
    if (redirected != NULL)
        redirected(level, message);
    else
        log_message(&log, level, "%s", message);
    log_done(&log);
}

static void line_print(const char *text)
{
    struct log log = {0};
    put(&log, text);
    put(&log, "\n");
    log_done(&log);
}

void log_plain(const char *level, const char *format, ...)
{
    char message[MESSAGE_BYTES];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(message, sizeof message, format, arguments);
    va_end(arguments);
    if (redirected != NULL)
        redirected("info", message);
    else if (uses_json)
        log_print(level, "%s", message);
    else
        line_print(message);
}

void log_failure(enum pawl_error error, const char *message, const char *hint)
{
    char code[64];
    struct log log = {0};
    snprintf(code, sizeof code, "PAWL_%s", pawl_error_name(error));
    log_begin(&log, "error", message);
    log_text(&log, "code", code);
    log_text(&log, "hint", hint);
    log_end(&log);
    log_done(&log);
}

static void dropped_report(uint64_t line_count)
{
    struct log log = {0};
    log_begin(&log, "warn", LOG_DROPPED_MESSAGE);
    log_number(&log, "lines", line_count);
    log_end(&log);
    log_done(&log);
}

void log_stop_waiting(void)
{
    /* A file has no reader to wait for, and direct writes keep the last lines before a crash. */
    struct stat status;
    if (fstat(STDERR_FILENO, &status) == 0 && !S_ISREG(status.st_mode))
        log_writer_start(dropped_report);
}
