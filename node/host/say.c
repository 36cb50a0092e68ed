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

enum { ROOM_BYTES = 64 << 10, LINE_BYTES = 1536, END_S = 1 };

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

static size_t line_write(char line[LINE_BYTES], enum say_level level, const char *message,
                         const char *details)
{
    static const char *const names[] = {"debug", "info", "warning", "error"};
    struct timespec now;
    struct tm utc;
    char time[32];
    clock_gettime(CLOCK_REALTIME, &now);
    gmtime_r(&now.tv_sec, &utc);
    strftime(time, sizeof time, "%Y-%m-%dT%H:%M:%S", &utc);
    const int size = snprintf(line, LINE_BYTES, "time=%s.%03ldZ level=%s msg=\"%s\"%s%s\n", time,
                              now.tv_nsec / 1000000, names[level], message,
                              details[0] != '\0' ? " " : "", details);
    if (size < LINE_BYTES)
        return (size_t)size;
    line[LINE_BYTES - 1] = '\n';
    return LINE_BYTES;
}

/* Under the mutex. False: there is no room. */
static bool line_put(const char *line, size_t size)
{
    if (size > ROOM_BYTES - sink.size)
        return false;
    memcpy(sink.lines[sink.filled] + sink.size, line, size);
    sink.size += size;
    return true;
}

/* Under the mutex. False: it could not be told yet either. */
static bool dropped_put(void)
{
    char line[LINE_BYTES], details[32];
    if (sink.dropped == 0)
        return true;
    snprintf(details, sizeof details, "lines=%u", sink.dropped);
    const size_t size = line_write(
        line, SAY_WARNING, "log lines were dropped because standard error was blocked", details);
    if (!line_put(line, size))
        return false;
    sink.dropped = 0;
    return true;
}

/* What others have sent is no line of its own, and steers no terminal. */
static void tame(char *details)
{
    for (; *details != '\0'; details++)
        if ((unsigned char)*details < ' ' || *details == 0x7f)
            *details = '?';
}

void say(enum say_level level, const char *message, const char *pairs, ...)
{
    char line[LINE_BYTES], details[1024];
    va_list arguments;
    if (level < level_min)
        return;
    va_start(arguments, pairs);
    vsnprintf(details, sizeof details, pairs, arguments);
    va_end(arguments);
    tame(details);
    const size_t size = line_write(line, level, message, details);
    pthread_mutex_lock(&sink.mutex);
    const bool has_writer = sink.has_writer;
    if (has_writer && !(dropped_put() && line_put(line, size)))
        sink.dropped++;
    pthread_mutex_unlock(&sink.mutex);
    if (has_writer)
        pthread_cond_broadcast(&sink.changed);
    else
        write_whole(line, size);
}
