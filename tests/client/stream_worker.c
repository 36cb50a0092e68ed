/* Serves the type `talk` in a namespace, for the tests and the benchmark of streams.
 *
 * A step streams `count` chunks, one in each `everyMs`, and then completes as soon as the file
 * `until` exists. A chunk is a line with its number, the monotonic time in microseconds, and
 * `padding` spaces. A step with `everyMs` 0 streams everything at once.
 */
#include <inttypes.h>
#include <pawl_client.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

enum { STEPS_MAX = 4096, PADDING_MAX = 60000, TICK_US = 1000 };

struct talk {
    struct pawl_task *task;
    int64_t count, every_ms, padding;
    const char *until;
    int64_t sent_count, due_us;
};

static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
static struct talk talks[STEPS_MAX];
static size_t talk_count;

static int64_t now_us(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000000 + now.tv_nsec / 1000;
}

/* Streams what users get wrong, and completes with the errors. */
static enum pawl_task_state mumble(struct pawl_task *task, void *user)
{
    static char large[70005];
    struct pawl_builder *output = pawl_task_output(task);
    (void)user;
    if (pawl_task_stream(task, large, 20000, NULL) != PAWL_OK) /* six bytes of JSON for each */
        abort();

    snprintf(large, sizeof large, "[\"%*s\"]", 70000, "");
    pawl_put_string(output, "large", pawl_error_name(pawl_task_stream_json(task, large, NULL)));
    pawl_put_string(output, "json", pawl_error_name(pawl_task_stream_json(task, "{", NULL)));

    if (pawl_task_stream(task, "\xf0", 1, NULL) != PAWL_OK ||
        pawl_task_stream(task, "\x9f\x8e", 2, NULL) != PAWL_OK ||
        pawl_task_stream(task, "\x89", 1, NULL) != PAWL_OK ||
        pawl_task_stream(task, "a\n\ndata: \xff\r\0\033", 13, NULL) != PAWL_OK ||
        pawl_task_stream(task, NULL, 0, NULL) != PAWL_OK ||
        pawl_task_stream_json(task, "{\"n\": [1.5, null]}", NULL) != PAWL_OK ||
        pawl_task_complete(task, NULL) != PAWL_OK)
        abort();
    return PAWL_TASK_DONE;
}

static enum pawl_task_state talk_begin(struct pawl_task *task, void *user)
{
    struct talk talk = {.task = task, .due_us = now_us()};
    (void)user;
    if (pawl_task_get_int(task, &talk.count, "count") != PAWL_OK ||
        pawl_task_get_int(task, &talk.every_ms, "everyMs") != PAWL_OK ||
        pawl_task_get_int(task, &talk.padding, "padding") != PAWL_OK ||
        pawl_task_get_string(task, &talk.until, "until") != PAWL_OK || talk.padding > PADDING_MAX)
        return PAWL_TASK_DONE;

    pthread_mutex_lock(&mutex);
    talks[talk_count++] = talk;
    pthread_mutex_unlock(&mutex);
    return PAWL_TASK_DETACHED;
}

/* Returns false once the step has ended. */
static bool talk_continue(struct talk *talk, int64_t time_us)
{
    static char line[PADDING_MAX + 64];
    struct pawl_diag diag;
    for (; talk->sent_count < talk->count && talk->due_us <= time_us; talk->sent_count++) {
        const int size = snprintf(line, sizeof line, "%" PRId64 " %" PRId64 "%*s\n",
                                  talk->sent_count, now_us(), (int)talk->padding, "");
        if (pawl_task_stream(talk->task, line, (size_t)size, &diag) != PAWL_OK)
            fprintf(stderr, "%s\n", diag.text);
        talk->due_us += talk->every_ms * 1000;
    }

    if (talk->sent_count < talk->count || access(talk->until, F_OK) != 0)
        return true;
    if (pawl_task_complete_json(talk->task, "\"said\"", &diag) != PAWL_OK)
        fprintf(stderr, "%s\n", diag.text);
    return false;
}

int main(int count, char **words)
{
    const struct pawl_options handle = {.size = sizeof handle,
                                        .namespace_name = count > 1 ? words[1] : NULL};
    const struct pawl_worker_options options = {
        .size = sizeof options, .concurrency = STEPS_MAX, .threads = 1};
    struct pawl *pawl = NULL;
    struct pawl_worker *worker = NULL;
    struct pawl_diag diag;
    if (pawl_open(&handle, &pawl, &diag) || pawl_worker_new(pawl, &options, &worker, &diag) ||
        pawl_worker_handle(worker, "talk", talk_begin, NULL, &diag) ||
        pawl_worker_handle(worker, "mumble", mumble, NULL, &diag) ||
        pawl_worker_start(worker, &diag)) {
        fprintf(stderr, "%s\n", diag.text);
        return 1;
    }

    for (;;) {
        const int64_t time_us = now_us();
        pthread_mutex_lock(&mutex);
        for (size_t i = talk_count; i > 0; i--)
            if (!talk_continue(&talks[i - 1], time_us))
                talks[i - 1] = talks[--talk_count];
        pthread_mutex_unlock(&mutex);
        usleep(TICK_US);
    }
}
