#include "runtime/log_writer.h"

#include <assert.h>
#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "runtime/clock.h"

enum { FLUSH_MS = 1000 };

static uint8_t queues[2][LOG_QUEUE_BYTES]; /* one is filled while the other is written */

static struct {
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    unsigned filling;       /* an index of `queues` */
    size_t size;            /* of that queue */
    uint64_t dropped_count; /* of the lines that would follow it */
    bool is_writing;
    void (*report_dropped)(uint64_t line_count);
} writer = {.mutex = PTHREAD_MUTEX_INITIALIZER, .changed = PTHREAD_COND_INITIALIZER};

static _Atomic bool is_running;
static _Atomic uint64_t lost_count;
static _Thread_local bool is_writer_thread;

/* Counts the lines as lost, and returns their number. */
static uint64_t lines_lose(struct bytes lines)
{
    uint64_t count = 0;
    for (size_t i = 0; i < lines.size; i++)
        count += lines.data[i] == '\n';
    lost_count += count;
    return count;
}

uint64_t log_writer_lost_count(void)
{
    return lost_count;
}

static void write_all(struct bytes text)
{
    /* A long write to a pipe is not atomic. The lock of `stderr` would not do, because exit() takes
     * it, and must not wait for the reader. */
    static pthread_mutex_t order = PTHREAD_MUTEX_INITIALIZER;
    const bool is_shared = is_running;
    if (is_shared)
        pthread_mutex_lock(&order);

    size_t done = 0;
    while (done < text.size) {
        const ssize_t count = write(STDERR_FILENO, text.data + done, text.size - done);
        if (count >= 0)
            done += (size_t)count;
        else if (errno == EAGAIN)
            (void)poll(&(struct pollfd){.fd = STDERR_FILENO, .events = POLLOUT}, 1, -1);
        else if (errno != EINTR)
            break; /* this error could only be reported here */
    }
    if (done < text.size)
        (void)lines_lose(bytes_of(text.data + done, text.size - done));

    if (is_shared)
        pthread_mutex_unlock(&order);
}

static bool has_work(void)
{
    return writer.size > 0 || writer.dropped_count > 0;
}

static void *writer_run(void *unused)
{
    (void)pthread_setname_np(pthread_self(), "stderr");
    is_writer_thread = true;
    pthread_mutex_lock(&writer.mutex);
    for (;;) {
        while (!has_work())
            pthread_cond_wait(&writer.changed, &writer.mutex);

        const struct bytes lines = bytes_of(queues[writer.filling], writer.size);
        const uint64_t dropped_count = writer.dropped_count;
        writer.filling = 1 - writer.filling;
        writer.size = 0;
        writer.dropped_count = 0;
        writer.is_writing = true;
        pthread_mutex_unlock(&writer.mutex);

        write_all(lines);
        if (dropped_count > 0)
            writer.report_dropped(dropped_count);

        pthread_mutex_lock(&writer.mutex);
        writer.is_writing = false;
        pthread_cond_broadcast(&writer.changed);
    }
    return unused;
}

/* The child of a fork has no such thread, and its copies of the mutexes may be locked. */
static void writer_forget(void)
{
    is_running = false;
}

void log_writer_start(void (*report_dropped)(uint64_t line_count))
{
    assert(writer.report_dropped == NULL && report_dropped != NULL);
    writer.report_dropped = report_dropped;

    pthread_t thread;
    sigset_t all, before; /* the program's own threads take the signals */
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    is_running = pthread_create(&thread, NULL, writer_run, NULL) == 0;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (!is_running)
        return;

    (void)pthread_detach(thread);
    (void)pthread_atfork(NULL, NULL, writer_forget);
    (void)atexit(log_writer_flush);
}

void log_writer_put(struct bytes lines)
{
    if (lines.size == 0)
        return;
    if (!is_running || is_writer_thread) {
        write_all(lines);
        return;
    }

    pthread_mutex_lock(&writer.mutex);
    if (writer.dropped_count == 0 && lines.size <= LOG_QUEUE_BYTES - writer.size) {
        memcpy(queues[writer.filling] + writer.size, lines.data, lines.size);
        writer.size += lines.size;
    } else {
        writer.dropped_count += lines_lose(lines);
    }
    pthread_mutex_unlock(&writer.mutex);
    pthread_cond_broadcast(&writer.changed);
}

void log_writer_put_output(struct bytes output)
{
    write_all(output);
}

void log_writer_flush(void)
{
    if (!is_running)
        return;

    const struct timespec until = clock_timespec(clock_monotonic_ms() + FLUSH_MS);
    pthread_mutex_lock(&writer.mutex);
    for (int error = 0; (has_work() || writer.is_writing) && error == 0;)
        error = pthread_cond_clockwait(&writer.changed, &writer.mutex, CLOCK_MONOTONIC, &until);
    pthread_mutex_unlock(&writer.mutex);
}
