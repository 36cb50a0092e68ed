#include "node/host/say.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "runtime/log.h"

enum { ROOM_BYTES = 64 << 10, LINE_BYTES = 1536, DETAILS_BYTES = 1024, END_S = 1 };

struct line {
    struct bytes bytes; /* in one of the following; empty without memory */
    char text[LINE_BYTES];
    struct log json;
};

static enum say_level level_min = SAY_INFO;

static struct sink {
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    char lines[2][ROOM_BYTES]; /* one is filled while the other is written */
    size_t size;               /* of the one that is filled */
    unsigned filled, dropped;
    bool has_writer, is_writing;
} sink = {.mutex = PTHREAD_MUTEX_INITIALIZER, .changed = PTHREAD_COND_INITIALIZER};

void say_level_set(enum say_level level)
{
    level_min = level;
}

/* ---- writing ---- */

static void write_whole(const char *at, size_t size)
{
    while (size > 0) {
        const ssize_t written = write(STDERR_FILENO, at, size);
        if (written < 0 && errno == EAGAIN)
            (void)poll(&(struct pollfd){.fd = STDERR_FILENO, .events = POLLOUT}, 1, -1);
        else if (written < 0 && errno != EINTR)
            return; /* there is nobody to tell */
        at += written > 0 ? written : 0;
        size -= written > 0 ? (size_t)written : 0;
    }
}

static void *writer_main(void *user)
{
    (void)user;
    pthread_mutex_lock(&sink.mutex);
    for (;;) {
        while (sink.size == 0)
            pthread_cond_wait(&sink.changed, &sink.mutex);
        const char *lines = sink.lines[sink.filled];
        const size_t size = sink.size;
        sink.filled = 1 - sink.filled;
        sink.size = 0;
        sink.is_writing = true;
        pthread_mutex_unlock(&sink.mutex);
        write_whole(lines, size);
        pthread_mutex_lock(&sink.mutex);
        sink.is_writing = false;
        pthread_cond_broadcast(&sink.changed);
    }
    return NULL;
}

void say_begin(void)
{
    pthread_t thread;
    sigset_t all, before; /* signals belong to the program */
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    sink.has_writer = pthread_create(&thread, NULL, writer_main, NULL) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (!sink.has_writer)
        return; /* then everybody writes for himself */
    (void)pthread_setname_np(thread, "say");
    (void)pthread_detach(thread);
}

void say_end(void)
{
    struct timespec until;
    int error = 0;
    clock_gettime(CLOCK_MONOTONIC, &until);
    until.tv_sec += END_S;
    pthread_mutex_lock(&sink.mutex);
    while (sink.has_writer && (sink.size > 0 || sink.is_writing) && error == 0)
        error = pthread_cond_clockwait(&sink.changed, &sink.mutex, CLOCK_MONOTONIC, &until);
    pthread_mutex_unlock(&sink.mutex);
}

/* ---- lines ---- */

/* What others have sent is no line of its own, and steers no terminal. */
static void tame(char *details)
{
    for (; *details != '\0'; details++)
        if ((unsigned char)*details < ' ' || *details == 0x7f)
            *details = '?';
}

static void text_write(struct line *line, enum say_level level, const char *message, char *details)
{
    static const char *const names[] = {"debug", "info", "warning", "error"};
    struct timespec now;
    struct tm utc;
    char time[32];
    tame(details);
    clock_gettime(CLOCK_REALTIME, &now);
    gmtime_r(&now.tv_sec, &utc);
    strftime(time, sizeof time, "%Y-%m-%dT%H:%M:%S", &utc);
    const int size = snprintf(line->text, LINE_BYTES, "time=%s.%03ldZ level=%s msg=\"%s\"%s%s\n",
                              time, now.tv_nsec / 1000000, names[level], message,
                              details[0] != '\0' ? " " : "", details);
    line->text[LINE_BYTES - 1] = '\n';
    line->bytes = bytes_of(line->text, size < LINE_BYTES ? (size_t)size : LINE_BYTES);
}

/* Returns where the output of the first `size` bytes of the format ends, at most at `limit`. */
static size_t output_offset(const char *pairs, size_t size, va_list arguments, size_t limit)
{
    char prefix[DETAILS_BYTES];
    va_list copy;
    snprintf(prefix, sizeof prefix, "%.*s", (int)size, pairs);
    va_copy(copy, arguments);
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wformat-nonliteral" /* the compiler has checked all of `pairs` */
    const int offset = vsnprintf(NULL, 0, prefix, copy);
#pragma GCC diagnostic pop
    va_end(copy);
    return offset >= 0 && (size_t)offset < limit ? (size_t)offset : limit;
}

/* The format determines where a field ends, so no value can add or change a field. */
static void fields_write(struct log *log, const char *pairs, va_list arguments, const char *details)
{
    const size_t limit = strlen(details);
    for (const char *at = pairs, *sign; (sign = strchr(at, '=')) != NULL; at += strspn(at, "\" ")) {
        char key[64], value[DETAILS_BYTES];
        const bool is_quoted = sign[1] == '"';
        const char *first = sign + 1 + is_quoted;
        const char *end = first + strcspn(first, is_quoted ? "\"" : " ");
        const size_t from = output_offset(pairs, (size_t)(first - pairs), arguments, limit);
        const size_t to = output_offset(pairs, (size_t)(end - pairs), arguments, limit);
        snprintf(key, sizeof key, "%.*s", (int)(sign - at), at);
        snprintf(value, sizeof value, "%.*s", (int)(to - from), details + from);
        if (!is_quoted && first[0] == '%' && strchr("du", end[-1]) != NULL && to > from &&
            strspn(value, "-0123456789") == to - from && value[to - from - 1] != '-')
            log_digits(log, key, value);
        else
            log_text(log, key, value);
        at = end;
    }
}

static void line_write(struct line *line, enum say_level level, const char *message,
                       const char *pairs, va_list arguments) __attribute__((format(printf, 4, 0)));

static void line_write(struct line *line, enum say_level level, const char *message,
                       const char *pairs, va_list arguments)
{
    static const char *const names[] = {"debug", "info", "warn", "error"};
    char details[DETAILS_BYTES];
    va_list copy;
    va_copy(copy, arguments);
    vsnprintf(details, sizeof details, pairs, copy);
    va_end(copy);
    if (!log_is_json()) {
        text_write(line, level, message, details);
        return;
    }
    log_begin(&line->json, names[level], message);
    fields_write(&line->json, pairs, arguments, details);
    log_end(&line->json);
    if (!line->json.lines.is_failed)
        line->bytes = buffer_bytes(&line->json.lines);
}

/* Under the mutex. False: there is no room. */
static bool line_put(const struct line *line)
{
    if (line->bytes.size == 0 || line->bytes.size > ROOM_BYTES - sink.size)
        return false;
    memcpy(sink.lines[sink.filled] + sink.size, line->bytes.data, line->bytes.size);
    sink.size += line->bytes.size;
    return true;
}

static bool warning_put(const char *message, const char *pairs, ...)
    __attribute__((format(printf, 2, 3)));

static bool warning_put(const char *message, const char *pairs, ...)
{
    struct line line = {.bytes.size = 0};
    va_list arguments;
    va_start(arguments, pairs);
    line_write(&line, SAY_WARNING, message, pairs, arguments);
    va_end(arguments);
    const bool is_put = line_put(&line);
    buffer_done(&line.json.lines);
    return is_put;
}

/* Under the mutex. False: it could not be told yet either. */
static bool dropped_put(void)
{
    if (sink.dropped > 0 &&
        !warning_put("log lines were dropped because standard error was blocked", "lines=%u",
                     sink.dropped))
        return false;
    sink.dropped = 0;
    return true;
}

void say(enum say_level level, const char *message, const char *pairs, ...)
{
    va_list arguments;
    if (level < level_min)
        return;
    struct line line = {.bytes.size = 0};
    va_start(arguments, pairs);
    line_write(&line, level, message, pairs, arguments);
    va_end(arguments);
    pthread_mutex_lock(&sink.mutex);
    const bool has_writer = sink.has_writer;
    if (has_writer && !(dropped_put() && line_put(&line)))
        sink.dropped++;
    pthread_mutex_unlock(&sink.mutex);
    if (has_writer)
        pthread_cond_broadcast(&sink.changed);
    else
        write_whole((const char *)line.bytes.data, line.bytes.size);
    buffer_done(&line.json.lines);
}
