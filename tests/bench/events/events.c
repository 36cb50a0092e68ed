/* Correlated events per second, next to the steps per second of the same cluster.
 *
 *   events --pids P,P,P [--concurrency C] [--waiting N] [--per-run N] [--payload BYTES]
 *          [--seconds S] [--step-seconds S] [--random-ids 1]
 *
 * N runs wait for events of the same type and filter that never come. C more runs each consume
 * --per-run events, one key after the other, and are replaced when they finish. Each run's next
 * event is published when the previous one is acknowledged. The rate is that of the second half,
 * when events, their IDs and finished runs are deleted as fast as they are created.
 *
 * Prints one line of JSON. Exits with 1 if a run did not consume all of its events.
 */
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "proto/value/value.h"
#include "tests/bench/load/documents.h"
#include "tests/bench/load/fill.h"
#include "tests/bench/load/load.h"

enum { TTL_MS = 1000, RETENTION_S = 10, SAMPLES = 8, DRAIN_S = 60, DATA_BYTES_MAX = 4096 };

#define LISTEN(key)                                                                                \
    "listen: { to: { one: { with: { type: order.updated }, correlate: { key: "                     \
    "{ from: .data.key, expect: '${ " key " }' } } } } }"

static const char waiting_definition[] =
    "document: { dsl: '1.0.3', namespace: events, name: waiting, version: '1.0.0' }\n"
    "do: [ { hear: { " LISTEN("-1 - .order") " } } ]\n";

/* Its output is the key after that of its last event. */
static const char consuming_definition[] =
    "document: { dsl: '1.0.3', namespace: events, name: consuming, version: '1.0.0' }\n"
    "do:\n"
    "  - hear: { " LISTEN(
        ".key") ", output: { as: '{ key: (.[0].key + 1), end: $input.end }' } }\n"
                "  - more: { switch: [ { more: { when: .key < .end, then: hear } } ] }\n";

struct options {
    struct load_options load;
    unsigned waiting, per_run, seconds, step_seconds, has_random_ids;
};

struct bench {
    struct options options;
    struct pawl *pawl;
    _Atomic uint64_t next_key, published, lost, open;
    _Atomic bool is_stopping;
    char *documents[DOCUMENT_COUNT];
};

struct consumer {
    struct bench *bench;
    struct pawl *scope; /* calls back with this consumer */
    char run[RUN_TEXT_BYTES];
    uint64_t key, end;
};

struct sample {
    uint64_t at_us, done, servers_us, client_us, written_bytes;
    uint64_t memory_bytes; /* of the largest node, without the store's pages */
    int64_t store_bytes, used_bytes;
};

/* The costs are those of one step or event. */
struct rate {
    double per_s, servers_us, client_us, written_bytes;
};

/* ---- one run after the other ---- */

static void consumer_start(struct consumer *consumer, unsigned event_count);

static int64_t integer_at(const struct pawl_answer *answer, const char *key)
{
    size_t size;
    int64_t number = 0;
    const void *data = pawl_answer_msgpack(answer, &size);
    (void)value_integer(value_map_part(bytes_of(data, size), bytes_string(key)), &number);
    return number;
}

static void on_result(struct pawl_answer *answer, void *user)
{
    struct consumer *consumer = user;
    consumer->bench->lost +=
        pawl_answer_error(answer) != PAWL_OK || integer_at(answer, "key") != (int64_t)consumer->end;
    if (consumer->bench->is_stopping)
        consumer->bench->open--;
    else
        consumer_start(consumer, consumer->bench->options.per_run);
}

static void consumer_continue(struct consumer *consumer)
{
    struct pawl_diag diag = {0};
    char data[DATA_BYTES_MAX + 64], id[40];
    const struct pawl_target target = {.size = sizeof target, .run = consumer->run};
    const struct pawl_publish event = {.size = sizeof event,
                                       .type = "order.updated",
                                       .data_json = data,
                                       .keep_ms = TTL_MS,
                                       .id = consumer->bench->options.has_random_ids ? id : NULL};
    snprintf(id, sizeof id, "%016" PRIx64 "-%019" PRIu64, consumer->key * 0x9e3779b97f4a7c15u,
             consumer->key);
    snprintf(data, sizeof data, "{\"key\":%" PRIu64 ",%s", consumer->key,
             consumer->bench->documents[consumer->key % DOCUMENT_COUNT] + strlen("{"));
    const enum pawl_error error =
        consumer->key < consumer->end
            ? pawl_publish(consumer->scope, &event, NULL, &diag)
            : pawl_result_async(consumer->scope, &target, on_result, consumer, &diag);
    if (error != PAWL_OK)
        load_die("cannot send a request", diag.text);
}

static void on_published(struct pawl_answer *answer, void *user)
{
    struct consumer *consumer = user;
    if (pawl_answer_error(answer) != PAWL_OK)
        load_die("an event was rejected", pawl_answer_detail(answer));
    consumer->bench->published++;
    consumer->key++;
    consumer_continue(consumer);
}

static void on_started(struct pawl_answer *answer, void *user)
{
    struct consumer *consumer = user;
    if (pawl_answer_error(answer) != PAWL_OK)
        load_die("a start failed", pawl_answer_detail(answer));
    snprintf(consumer->run, sizeof consumer->run, "%s", pawl_answer_text(answer, "run"));
    consumer_continue(consumer);
}

static void consumer_start(struct consumer *consumer, unsigned event_count)
{
    struct pawl_diag diag = {0};
    char input[80];
    const struct pawl_start start = {
        .size = sizeof start, .definition = "consuming", .input_json = input};
    consumer->key = atomic_fetch_add(&consumer->bench->next_key, event_count);
    consumer->end = consumer->key + event_count;
    snprintf(input, sizeof input, "{\"key\":%" PRIu64 ",\"end\":%" PRIu64 "}", consumer->key,
             consumer->end);
    if (pawl_start_async(consumer->scope, &start, on_started, consumer, &diag) != PAWL_OK)
        load_die("cannot start", diag.text);
}

/* ---- measuring ---- */

/* Returns the number after `name` in the file /proc/PID/FILE. */
static uint64_t process_number(long pid, const char *file_name, const char *name)
{
    char path[64], line[256];
    uint64_t number = 0;
    snprintf(path, sizeof path, "/proc/%ld/%s", pid, file_name);
    FILE *file = fopen(path, "r");
    if (file == NULL)
        load_die("a server is gone", path);
    while (fgets(line, sizeof line, file) != NULL)
        if (strncmp(line, name, strlen(name)) == 0)
            number = strtoull(line + strlen(name), NULL, 10);
    (void)fclose(file);
    return number;
}

static struct sample sample_take(struct bench *bench)
{
    const struct load_options *load = &bench->options.load;
    struct pawl_answer *status;
    struct pawl_diag diag = {0};
    if (pawl_status(bench->pawl, &status, &diag) != PAWL_OK)
        load_die("cannot read the status of a node", diag.text);
    struct sample sample = {.at_us = load_now_us(),
                            .done = bench->published,
                            .client_us = load_process_us((long)getpid()),
                            .store_bytes = integer_at(status, "storeBytes"),
                            .used_bytes = integer_at(status, "storeUsedBytes")};
    pawl_answer_free(status);
    for (size_t i = 0; i < load->pid_count; i++) {
        const uint64_t bytes = process_number(load->pids[i], "status", "RssAnon:") << 10;
        sample.written_bytes += process_number(load->pids[i], "io", "write_bytes:");
        sample.memory_bytes = bytes > sample.memory_bytes ? bytes : sample.memory_bytes;
        sample.servers_us += load_process_us(load->pids[i]);
    }
    return sample;
}

static struct rate rate_between(const struct sample *begin, const struct sample *end)
{
    const double count = (double)(end->done - begin->done);
    if (count == 0)
        load_die("the cluster made no progress", "");
    return (struct rate){.per_s = count * 1e6 / (double)(end->at_us - begin->at_us),
                         .servers_us = (double)(end->servers_us - begin->servers_us) / count,
                         .client_us = (double)(end->client_us - begin->client_us) / count,
                         .written_bytes =
                             (double)(end->written_bytes - begin->written_bytes) / count};
}

static struct rate steps_measure(struct bench *bench)
{
    struct load *load = load_new(&bench->options.load);
    load_begin(load);
    sleep(1);
    struct sample begin = sample_take(bench);
    begin.done = load_take_sample(load).acknowledged;
    sleep(bench->options.step_seconds);
    struct sample end = sample_take(bench);
    end.done = load_take_sample(load).acknowledged;
    bench->lost += load_end(load);
    load_free(load);
    return rate_between(&begin, &end);
}

static void events_measure(struct bench *bench, struct sample samples[SAMPLES + 1])
{
    const unsigned count = bench->options.load.concurrency;
    struct consumer *consumers = calloc(count, sizeof *consumers);
    struct pawl_diag diag = {0};
    if (consumers == NULL)
        load_die("out of memory", "");
    samples[0] = sample_take(bench);
    bench->open = count;
    for (unsigned i = 0; i < count; i++) {
        const struct pawl_scope scope = {
            .size = sizeof scope, .answered = on_published, .user = &consumers[i]};
        consumers[i].bench = bench;
        if (pawl_scope(bench->pawl, &scope, &consumers[i].scope, &diag) != PAWL_OK)
            load_die("cannot open a scope", diag.text);
        /* The first runs differ in length, so that they do not all finish together. */
        consumer_start(&consumers[i], 1 + i % bench->options.per_run);
    }
    for (int i = 1; i <= SAMPLES; i++) {
        usleep(bench->options.seconds * (1000000 / SAMPLES));
        samples[i] = sample_take(bench);
    }
    bench->is_stopping = true;
    for (int i = 0; i < DRAIN_S * 10 && bench->open > 0; i++)
        usleep(100000);
    bench->lost += bench->open;
    for (unsigned i = 0; i < count; i++)
        pawl_close(consumers[i].scope);
    free(consumers);
}

static void rate_print(const char *name, struct rate rate)
{
    printf("\"%s\":{\"per_s\":%.0f,\"servers_us\":%.1f,\"client_us\":%.1f,\"written_bytes\":%.0f},",
           name, rate.per_s, rate.servers_us, rate.client_us, rate.written_bytes);
}

static void report(const struct bench *bench, struct rate steps, const struct sample *samples)
{
    const struct rate events = rate_between(&samples[SAMPLES / 2], &samples[SAMPLES]);
    putchar('{');
    rate_print("steps", steps);
    rate_print("events", events);
    printf("\"ratio\":%.3f,\"lost\":%" PRIu64 ",\"samples\":[", events.per_s / steps.per_s,
           (uint64_t)bench->lost);
    for (int i = 1; i <= SAMPLES; i++)
        printf("%s{\"seconds\":%.1f,\"events\":%" PRIu64 ",\"events_per_s\":%.0f,"
               "\"memory_bytes\":%" PRIu64 ",\"store_bytes\":%" PRId64 ",\"used_bytes\":%" PRId64
               "}",
               i > 1 ? "," : "", (double)(samples[i].at_us - samples[0].at_us) / 1e6,
               samples[i].done, rate_between(&samples[i - 1], &samples[i]).per_s,
               samples[i].memory_bytes, samples[i].store_bytes, samples[i].used_bytes);
    puts("]}");
}

/* ---- setting up ---- */

static struct options options_read(int argc, char **argv)
{
    struct options options = {.load = {.concurrency = 256, .payload_bytes = 200},
                              .waiting = 100000,
                              .per_run = 100,
                              .seconds = 40,
                              .step_seconds = 3};
    const struct {
        const char *name;
        unsigned *value;
    } numbers[] = {{"--concurrency", &options.load.concurrency}, {"--waiting", &options.waiting},
                   {"--payload", &options.load.payload_bytes},   {"--per-run", &options.per_run},
                   {"--step-seconds", &options.step_seconds},    {"--seconds", &options.seconds},
                   {"--random-ids", &options.has_random_ids}};
    for (int i = 1; i < argc; i += 2) {
        size_t k = 0;
        while (k < sizeof numbers / sizeof numbers[0] && strcmp(argv[i], numbers[k].name) != 0)
            k++;
        if (i + 1 == argc)
            load_die("an option has no value", argv[i]);
        else if (strcmp(argv[i], "--pids") == 0)
            load_read_pids(&options.load, argv[i + 1]);
        else if (k < sizeof numbers / sizeof numbers[0])
            *numbers[k].value = (unsigned)strtoul(argv[i + 1], NULL, 10);
        else
            load_die("unknown option", argv[i]);
    }
    if (options.load.concurrency == 0 || options.per_run == 0 || options.seconds == 0 ||
        options.seconds > 8 * 3600 || options.step_seconds == 0 ||
        options.load.payload_bytes >= DATA_BYTES_MAX)
        load_die("an option is out of range", "");
    return options;
}

static struct pawl *namespace_prepare(void)
{
    const struct pawl_options options = {
        .size = sizeof options, .namespace_name = "events", .name = "bench-events"};
    const struct pawl_retention rule = {.size = sizeof rule, .keep_s = RETENTION_S};
    const struct pawl_quota quota = {.size = sizeof quota, .quota_json = "{\"dedup\": \"10s\"}"};
    struct pawl_diag diag = {0};
    struct pawl *pawl;
    if (pawl_open(&options, &pawl, &diag) != PAWL_OK ||
        pawl_deploy(pawl, waiting_definition, NULL, &diag) != PAWL_OK ||
        pawl_deploy(pawl, consuming_definition, NULL, &diag) != PAWL_OK ||
        pawl_retention_set(pawl, &rule, NULL, &diag) != PAWL_OK ||
        pawl_quota(pawl, &quota, NULL, &diag) != PAWL_OK)
        load_die("cannot prepare the namespace", diag.text);
    return pawl;
}

int main(int argc, char **argv)
{
    static struct bench bench;
    static struct runs waiting;
    struct sample samples[SAMPLES + 1];
    bench.options = options_read(argc, argv);
    for (unsigned i = 0; i < DOCUMENT_COUNT; i++)
        bench.documents[i] = document_new(i, bench.options.load.payload_bytes);
    bench.pawl = namespace_prepare();
    fill_start(bench.pawl, "waiting", bench.options.waiting, &waiting);
    const struct rate steps = steps_measure(&bench);
    events_measure(&bench, samples);
    report(&bench, steps, samples);
    pawl_close(bench.pawl);
    return bench.lost == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
