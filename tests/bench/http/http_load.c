/* Load through a gateway, which PAWL_URL and PAWL_TOKEN name. Prints one line of JSON.
 *
 *   http_load steps CONCURRENCY WORKERS SECONDS PAYLOAD
 *       keeps three-step workflows open; with 0 workers, another program has to serve the steps
 *   http_load latency COUNT
 *       sends single requests alternately through the gateway and through libpawl
 *   http_load park REQUESTS WORKERS
 *       opens requests that wait for a result, and polls; continues until it is killed
 *
 * harness.py deploys the definitions.
 */
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

#include "proto/base/array.h"
#include "tests/bench/http/http_client.h"
#include "tests/bench/http/http_worker.h"
#include "tests/bench/load/documents.h"
#include "tests/bench/load/load.h"

enum { WARM_UP_US = 1000000, CALLS_MAX = 128, CALLS_BYTES_MAX = 512 << 10 };

struct latencies {
    uint64_t *us;
    size_t count, capacity;
};

static void *must(void *allocated)
{
    if (allocated == NULL)
        load_die("out of memory", "");
    return allocated;
}

static struct buffer body_of(const char *text)
{
    struct buffer body = {0};
    buffer_append(&body, text, strlen(text));
    (void)must(body.data);
    return body;
}

static void latency_add(struct latencies *latencies, uint64_t begin_us)
{
    const uint64_t us = load_now_us() - begin_us;
    if (!ARRAY_RESERVE(&latencies->us, &latencies->capacity, latencies->count + 1))
        load_die("out of memory", "");
    latencies->us[latencies->count++] = us;
}

static int latency_order(const void *a, const void *b)
{
    const uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
    return (x > y) - (x < y);
}

static double percentile_ms(struct latencies *latencies, double share)
{
    if (latencies->count == 0)
        load_die("nothing was measured", "no request completed");
    qsort(latencies->us, latencies->count, sizeof *latencies->us, latency_order);
    return (double)latencies->us[(size_t)((double)(latencies->count - 1) * share)] / 1000;
}

/* ---- steps ---- */

struct starter {
    struct http_connection connection;
    uint64_t begin_us;
    struct starter *next_idle;
};

static struct {
    char *documents[DOCUMENT_COUNT];
    uint64_t started_count;
    bool is_counting;
    struct starter *idle;
    unsigned concurrency, open_count;
    uint64_t completed_count;
    struct latencies latencies;
} steps;

static void workflow_ended(struct http_connection *connection, int status, const char *line)
{
    struct starter *starter = (struct starter *)connection;
    if (line == NULL) {
        starter->next_idle = steps.idle;
        steps.idle = starter;
        return;
    }
    if (status / 100 != 2 || strstr(line, "\"status\":\"completed\"") == NULL)
        load_die("a workflow did not complete", line);
    steps.open_count--;
    steps.completed_count++;
    if (steps.is_counting)
        latency_add(&steps.latencies, starter->begin_us);
}

static void text_add(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

/* Replaces the finished workflows with one request, as the SDKs do. */
static void workflows_start(struct starter *starter)
{
    struct buffer body = body_of("{\"calls\":[");
    for (unsigned i = 0;
         i < CALLS_MAX && body.size < CALLS_BYTES_MAX && steps.open_count < steps.concurrency;
         i++) {
        text_add(&body, i > 0 ? "," : "");
        text_add(&body, "{\"method\":\"POST\",\"path\":\"workflows\",\"waitMs\":60000,\"body\":");
        text_add(&body, "{\"definition\":\"steps\",\"input\":");
        text_add(&body, steps.documents[steps.started_count++ % DOCUMENT_COUNT]);
        text_add(&body, "}}");
        steps.open_count++;
    }
    text_add(&body, "]}");
    steps.idle = starter->next_idle;
    starter->begin_us = load_now_us();
    if (starter->connection.answered == NULL)
        http_connect(&starter->connection, workflow_ended);
    http_send(&starter->connection, "calls", &body, false);
    buffer_done(&body);
}

static void run_for(uint64_t us)
{
    for (const uint64_t end_us = load_now_us() + us; load_now_us() < end_us;) {
        while (steps.open_count < steps.concurrency && steps.idle != NULL)
            workflows_start(steps.idle);
        http_run();
    }
}

static void steps_measure(unsigned concurrency, unsigned worker_count, unsigned seconds,
                          unsigned payload_bytes)
{
    struct starter *starters = must(calloc(concurrency, sizeof *starters));
    for (unsigned i = 0; i < DOCUMENT_COUNT; i++)
        steps.documents[i] = document_new(i, payload_bytes);
    for (unsigned i = 0; i < worker_count; i++)
        http_worker_start((concurrency + worker_count - 1) / worker_count);
    for (unsigned i = 0; i < concurrency; i++) {
        starters[i].next_idle = steps.idle;
        steps.idle = &starters[i];
    }
    steps.concurrency = concurrency;
    run_for(WARM_UP_US);
    puts(""); /* the driver starts to count CPU time */
    fflush(stdout);
    const uint64_t begin_us = load_now_us();
    steps.is_counting = true;
    run_for((uint64_t)seconds * 1000000);
    const double elapsed_s = (double)(load_now_us() - begin_us) / 1e6;
    steps.is_counting = false;
    while (steps.open_count > 0)
        http_run();
    printf("{\"steps_per_s\":%.0f,\"p50_ms\":%.3f,\"p99_ms\":%.3f,\"steps\":%llu}\n",
           (double)steps.latencies.count * STEPS_PER_WORKFLOW / elapsed_s,
           percentile_ms(&steps.latencies, 0.5), percentile_ms(&steps.latencies, 0.99),
           (unsigned long long)steps.completed_count * STEPS_PER_WORKFLOW);
    free(starters);
}

/* ---- latency ---- */

static bool is_answered;

static void single_answered(struct http_connection *connection, int status, const char *body)
{
    (void)connection;
    if (status / 100 != 2)
        load_die("a request failed", body);
    is_answered = true;
}

static void http_time(struct http_connection *connection, const char *path,
                      const struct buffer *body, struct latencies *latencies)
{
    const uint64_t begin_us = load_now_us();
    is_answered = false;
    http_send(connection, path, body, false);
    while (!is_answered)
        http_run();
    latency_add(latencies, begin_us);
}

/* The pauses keep the node from batching, as on an idle cluster. */
static void latency_measure(unsigned count)
{
    const struct timespec pause = {.tv_nsec = 2000000};
    const struct pawl_options options = {.size = sizeof options, .namespace_name = "bench"};
    const struct pawl_start first = {
        .size = sizeof first, .definition = "empty", .workflow_id = "first"};
    const struct pawl_start start = {.size = sizeof start, .definition = "empty"};
    const struct pawl_target target = {.size = sizeof target, .workflow_id = "first"};
    struct buffer start_body = body_of("{\"definition\":\"empty\"}");
    enum { START, NATIVE_START, SHOW, NATIVE_SHOW, KINDS };
    struct latencies latencies[KINDS] = {{0}};
    struct http_connection connection;
    struct pawl_diag diag;
    struct pawl *pawl;
    if (pawl_open(&options, &pawl, &diag) != PAWL_OK ||
        pawl_start(pawl, &first, NULL, &diag) != PAWL_OK)
        load_die("cannot start a workflow", diag.text);
    http_connect(&connection, single_answered);
    for (unsigned i = 0; i < count * KINDS; i++) {
        const unsigned kind = i % KINDS;
        nanosleep(&pause, NULL);
        const uint64_t begin_us = load_now_us();
        if (kind == START)
            http_time(&connection, "workflows", &start_body, &latencies[kind]);
        else if (kind == SHOW)
            http_time(&connection, "workflows/first", NULL, &latencies[kind]);
        else if ((kind == NATIVE_START ? pawl_start(pawl, &start, NULL, &diag)
                                       : pawl_show(pawl, &target, NULL, &diag)) == PAWL_OK)
            latency_add(&latencies[kind], begin_us);
        else
            load_die("a native request failed", diag.text);
    }
    printf(
        "{\"start_ms\":%.3f,\"native_start_ms\":%.3f,\"show_ms\":%.3f,\"native_show_ms\":%.3f}\n",
        percentile_ms(&latencies[START], 0.5), percentile_ms(&latencies[NATIVE_START], 0.5),
        percentile_ms(&latencies[SHOW], 0.5), percentile_ms(&latencies[NATIVE_SHOW], 0.5));
    pawl_close(pawl);
    buffer_done(&start_body);
}

/* ---- parked requests ---- */

static void parked_answered(struct http_connection *connection, int status, const char *body)
{
    (void)connection;
    (void)status;
    load_die("a parked request was answered", body);
}

static _Noreturn void park(unsigned request_count, unsigned worker_count)
{
    const struct buffer body = body_of("{\"definition\":\"blocked\"}");
    for (unsigned i = 0; i < request_count; i++) {
        struct http_connection *connection = must(malloc(sizeof *connection));
        http_connect(connection, parked_answered);
        http_send(connection, "workflows", &body, true);
    }
    for (unsigned i = 0; i < worker_count; i++)
        http_worker_start(16);
    for (;;)
        http_run();
}

int main(int argc, char **argv)
{
    unsigned numbers[4] = {0};
    for (int i = 2; i < argc && i < 6; i++)
        numbers[i - 2] = (unsigned)strtoul(argv[i], NULL, 10);
    if (argc == 6 && strcmp(argv[1], "steps") == 0 && numbers[0] > 0)
        steps_measure(numbers[0], numbers[1], numbers[2], numbers[3]);
    else if (argc == 3 && strcmp(argv[1], "latency") == 0)
        latency_measure(numbers[0]);
    else if (argc == 4 && strcmp(argv[1], "park") == 0)
        park(numbers[0], numbers[1]);
    else
        load_die("usage", "see the beginning of tests/bench/http/http_load.c");
    return EXIT_SUCCESS;
}
