/* It relies on the order of the members in the gateway's responses instead of parsing JSON. */
#include "tests/bench/http/http_worker.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>

#include "proto/messages/remote_messages.h"
#include "tests/bench/http/http_client.h"
#include "tests/bench/load/load.h"

struct report_batch {
    struct http_connection connection;
    struct report_batch *next;
    struct buffer fences; /* each as `,"fence"`; empty: the connection is idle */
    unsigned count;
};

struct http_worker {
    struct http_connection connection; /* of its polls */
    char poll_path[64], reports_path[64];
    unsigned slots;
    uint64_t sequence;
    struct report_batch *batches;
    struct buffer body;
};

static void append_text(struct buffer *buffer, const char *text)
{
    buffer_append(buffer, text, strlen(text));
}

static void body_send(struct http_connection *connection, const char *path, struct buffer *body)
{
    append_text(body, "]}");
    if (body->is_failed)
        load_die("out of memory", "");
    http_send(connection, path, body, false);
    buffer_reset(body);
}

static void poll_send(struct http_worker *worker)
{
    char head[160];
    size_t comma_bytes = 1; /* to leave out, before the first fence */
    snprintf(head, sizeof head,
             "{\"sequence\":%" PRIu64 ",\"types\":[\"bench.a\",\"bench.b\",\"bench.c\"],"
             "\"slots\":%u,\"held\":[",
             ++worker->sequence, worker->slots);
    append_text(&worker->body, head);
    for (const struct report_batch *b = worker->batches; b != NULL; b = b->next) {
        if (b->count == 0)
            continue;
        buffer_append(&worker->body, b->fences.data + comma_bytes, b->fences.size - comma_bytes);
        comma_bytes = 0;
    }
    body_send(&worker->connection, worker->poll_path, &worker->body);
}

static void reported(struct http_connection *connection, int status, const char *body)
{
    struct report_batch *batch = (struct report_batch *)connection;
    for (const char *at = body; (at = text_after(at, "\"code\":\"OK\"")) != NULL;)
        batch->count--;
    if (status != 200 || batch->count != 0)
        load_die("a report was rejected", body);
    buffer_reset(&batch->fences);
}

static struct report_batch *batch_idle(struct http_worker *worker)
{
    struct report_batch *batch = worker->batches;
    while (batch != NULL && batch->count > 0)
        batch = batch->next;
    if (batch != NULL)
        return batch;
    if ((batch = calloc(1, sizeof *batch)) == NULL)
        load_die("out of memory", "");
    http_connect(&batch->connection, reported);
    batch->next = worker->batches;
    return worker->batches = batch;
}

/* Appends the report of the step that begins at `step`, and returns the end of its input. */
static const char *report_append(const char *step, struct report_batch *batch, struct buffer *body)
{
    const char *fence = text_after(step, "{\"fence\":");
    const char *names_end = strstr(step, ",\"attempt\":");
    const char *input = text_after(step, ",\"input\":");
    const char *input_end = input != NULL ? strstr(input, ",\"deadline\":") : NULL;
    if (names_end == NULL || input_end == NULL)
        load_die("a step has an unexpected form", step);
    append_text(&batch->fences, ",");
    buffer_append(&batch->fences, fence, strcspn(fence, ","));
    append_text(body, batch->count++ == 0 ? "{\"reports\":[" : ",");
    buffer_append(body, step, (size_t)(names_end - step));
    append_text(body, ",\"outcome\":\"completed\",\"output\":");
    buffer_append(body, input, (size_t)(input_end - input));
    const char *stage = text_after(input, "\"stage\":");
    if (stage != NULL && stage < input_end)
        body->data[body->size - (size_t)(input_end - stage)]++;
    append_text(body, "}");
    return input_end;
}

static void polled(struct http_connection *connection, int status, const char *body)
{
    struct http_worker *worker = (struct http_worker *)connection;
    if (status != 200)
        load_die("a poll failed", body);
    for (const char *step = strstr(body, "{\"fence\":"); step != NULL;) {
        struct report_batch *batch = batch_idle(worker);
        while (step != NULL && batch->count < REMOTE_REPORTS_MAX)
            step = strstr(report_append(step, batch, &worker->body), "{\"fence\":");
        body_send(&batch->connection, worker->reports_path, &worker->body);
    }
    poll_send(worker);
}

void http_worker_start(unsigned slots)
{
    struct http_worker *worker = calloc(1, sizeof *worker);
    struct id128 id;
    char id_text[37];
    if (worker == NULL || getrandom(id.byte, sizeof id.byte, 0) != sizeof id.byte)
        load_die("cannot create a worker", "");
    id128_format(id, id_text);
    snprintf(worker->poll_path, sizeof worker->poll_path, "workers/%s/poll", id_text);
    snprintf(worker->reports_path, sizeof worker->reports_path, "workers/%s/reports", id_text);
    worker->slots = slots;
    http_connect(&worker->connection, polled);
    poll_send(worker);
}
