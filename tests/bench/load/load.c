#include "tests/bench/load/load.h"

#include <inttypes.h>
#include <poll.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

#include "tests/bench/load/crew.h"
#include "tests/bench/load/documents.h"

enum { LATENCIES_MAX = 1 << 22 };

static const char definition[] =
    "document: { dsl: '1.0.3', namespace: bench, name: steps, version: '1.0.0' }\n"
    "do:\n"
    "  - a: { call: bench.a, with: { data: '${ .data }' } }\n"
    "  - b: { call: bench.b, with: { data: '${ .data }' } }\n"
    "  - c: { call: bench.c, with: { data: '${ .data }' } }\n";

struct load {
    struct load_options options;
    struct pawl *pawl;    /* has its own thread */
    struct pawl *starter; /* the same handle, or one in a loop */
    struct crew *crew;    /* NULL with a loop */
    pthread_t loop_thread;
    char *inputs[DOCUMENT_COUNT];
    pthread_mutex_t mutex;
    pthread_cond_t changed;
    uint64_t started, ended, failed, queued; /* workflows */
    uint64_t acknowledged, refused;          /* reports */
    unsigned open;
    bool is_counting, is_stopping;
    bool has_ended; /* load_end waits no longer for open workflows */
    uint64_t *latencies;
    size_t latency_count;
    bool are_latencies_sorted;
};

struct workflow {
    struct load *load;
    uint64_t begin_us;
    unsigned key;
    char run[40];
};

uint64_t load_now_us(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

_Noreturn void load_die(const char *what, const char *detail)
{
    fprintf(stderr, "load: %s: %s\n", what, detail);
    exit(EXIT_FAILURE);
}

/* ---- work ---- */

enum pawl_task_state load_complete(struct pawl_task *task, void *user)
{
    size_t size;
    (void)user;
    const void *input = pawl_task_input_msgpack(task, &size);
    uint8_t *output = malloc(size);
    if (output == NULL)
        load_die("out of memory", "");
    document_advance(memcpy(output, input, size), size);
    if (pawl_task_complete_msgpack(task, output, size, NULL) != PAWL_OK)
        load_die("a step cannot be completed", pawl_task_type(task));
    free(output);
    return PAWL_TASK_DONE;
}

static void acknowledged(const struct pawl_task *task, enum pawl_error error, void *user)
{
    struct load *load = user;
    (void)task;
    pthread_mutex_lock(&load->mutex);
    load->acknowledged += error == PAWL_OK;
    load->refused += error != PAWL_OK;
    pthread_mutex_unlock(&load->mutex);
    if (error == PAWL_OK && load->options.on_acknowledged != NULL)
        load->options.on_acknowledged(load->options.user, load_now_us());
}

/* ---- workflows ---- */

void load_index(struct pawl_start *start, struct load_keys *keys)
{
    enum { CUSTOMER_COUNT = 200000, REGION_COUNT = 20 };
    uint64_t drawn[4];
    if (getrandom(drawn, sizeof drawn, 0) != (ssize_t)sizeof drawn)
        load_die("no random bytes", "");

    snprintf(keys->workflow_id, sizeof keys->workflow_id, "%016" PRIx64, drawn[0]);
    snprintf(keys->attributes_json, sizeof keys->attributes_json,
             "{\"number\":%" PRIu32 ",\"customer\":\"c-%" PRIu64 "\",\"region\":\"r-%" PRIu64 "\"}",
             (uint32_t)drawn[1], drawn[2] % CUSTOMER_COUNT, drawn[3] % REGION_COUNT);
    start->workflow_id = keys->workflow_id;
    start->attributes_json = keys->attributes_json;
}

static void start_one(struct load *load, unsigned key);

static void workflow_ended(struct workflow *workflow, bool is_good)
{
    struct load *load = workflow->load;
    const uint64_t at_us = load_now_us();
    pthread_mutex_lock(&load->mutex);
    load->ended += is_good;
    load->failed += !is_good;
    load->open--;
    if (load->is_counting && load->latency_count < LATENCIES_MAX)
        load->latencies[load->latency_count++] = at_us - workflow->begin_us;
    const bool must_stop = load->is_stopping;
    pthread_cond_signal(&load->changed);
    pthread_mutex_unlock(&load->mutex);
    const unsigned key = workflow->key;
    free(workflow);
    if (!must_stop)
        start_one(load, key);
}

static void result_answered(struct pawl_answer *answer, void *user)
{
    workflow_ended(user, pawl_answer_error(answer) == PAWL_OK);
}

static void start_answered(struct pawl_answer *answer, void *user)
{
    struct workflow *workflow = user;
    const char *run = pawl_answer_text(answer, "run");
    if (pawl_answer_error(answer) != PAWL_OK || run == NULL) {
        fprintf(stderr, "load: a start failed: %s\n", pawl_answer_detail(answer));
        workflow_ended(workflow, false);
        return;
    }
    snprintf(workflow->run, sizeof workflow->run, "%s", run);
    if (workflow->load->options.key_count > 0 && strstr(pawl_answer_json(answer), "\"queued\"")) {
        pthread_mutex_lock(&workflow->load->mutex);
        workflow->load->queued++;
        pthread_mutex_unlock(&workflow->load->mutex);
    }
    const struct pawl_target target = {.size = sizeof target, .run = workflow->run};
    if (pawl_result_async(workflow->load->starter, &target, result_answered, workflow, NULL) !=
        PAWL_OK)
        workflow_ended(workflow, false);
}

static void start_one(struct load *load, unsigned key)
{
    struct workflow *workflow = calloc(1, sizeof *workflow);
    struct pawl_diag diag = {0};
    if (workflow == NULL)
        load_die("out of memory", "");
    workflow->load = load;
    workflow->key = key;
    workflow->begin_us = load_now_us();
    pthread_mutex_lock(&load->mutex);
    const char *input = load->inputs[load->started++ % DOCUMENT_COUNT];
    load->open++;
    pthread_mutex_unlock(&load->mutex);
    struct pawl_start start = {.size = sizeof start, .definition = "steps", .input_json = input};
    struct load_keys keys;
    if (load->options.is_indexed)
        load_index(&start, &keys);
    char workflow_id[16];
    if (load->options.key_count > 0) {
        snprintf(workflow_id, sizeof workflow_id, "key-%u", key);
        start.workflow_id = workflow_id;
        start.on_conflict = PAWL_CONFLICT_QUEUE;
    }
    if (pawl_start_async(load->starter, &start, start_answered, workflow, &diag) != PAWL_OK)
        load_die("cannot start", diag.text);
}

/* ---- measuring ---- */

uint64_t load_process_us(long pid)
{
    clockid_t clock;
    struct timespec used;
    if (clock_getcpuclockid((pid_t)pid, &clock) != 0 || clock_gettime(clock, &used) != 0)
        load_die("a server is gone", "its CPU time cannot be read");
    return (uint64_t)used.tv_sec * 1000000 + (uint64_t)used.tv_nsec / 1000;
}

static uint64_t number_at(const char *json, const char *key)
{
    const char *at = strstr(json, key);
    return at == NULL ? 0 : strtoull(at + strlen(key), NULL, 10);
}

struct load_sample load_take_sample(struct load *load)
{
    struct load_sample sample = {.client_us = load_process_us((long)getpid())};
    struct pawl_answer *answer = NULL;
    if (pawl_status(load->pawl, &answer, NULL) == PAWL_OK) {
        sample.commits = number_at(pawl_answer_json(answer), "\"commitIndex\":\"");
        sample.syncs = number_at(pawl_answer_json(answer), "\"logSyncs\":");
    }
    pawl_answer_free(answer);
    for (size_t i = 0; i < load->options.pid_count; i++)
        sample.server_us[i] = load_process_us(load->options.pids[i]);
    pthread_mutex_lock(&load->mutex);
    sample.at_us = load_now_us();
    sample.workflows = load->ended;
    sample.queued = load->queued;
    sample.acknowledged = load->acknowledged;
    pthread_mutex_unlock(&load->mutex);
    return sample;
}

static int compare(const void *a, const void *b)
{
    const uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
    return x < y ? -1 : x > y;
}

double load_percentile_ms(struct load *load, double share)
{
    if (!load->are_latencies_sorted)
        qsort(load->latencies, load->latency_count, sizeof *load->latencies, compare);
    load->are_latencies_sorted = true;
    if (load->latency_count == 0)
        return 0;
    return (double)load->latencies[(size_t)((double)(load->latency_count - 1) * share)] / 1000;
}

void load_set_counting(struct load *load, bool is_counting)
{
    pthread_mutex_lock(&load->mutex);
    load->is_counting = is_counting;
    pthread_mutex_unlock(&load->mutex);
}

void load_reach_leader(struct load *load)
{
    crew_reach_leader(load->crew);
}

static void wait_for_end(struct load *load)
{
    struct timespec until;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec += 60;
    pthread_mutex_lock(&load->mutex);
    load->is_stopping = true;
    while (load->open > 0 && pthread_cond_timedwait(&load->changed, &load->mutex, &until) == 0)
        continue;
    load->has_ended = true;
    pthread_mutex_unlock(&load->mutex);
}

uint64_t load_end(struct load *load)
{
    wait_for_end(load);
    if (load->options.is_in_loop)
        pthread_join(load->loop_thread, NULL);
    else
        crew_stop(load->crew);
    const uint64_t wanted = load->ended * STEPS_PER_WORKFLOW;
    const uint64_t unacknowledged = wanted > load->acknowledged ? wanted - load->acknowledged : 0;
    const uint64_t lost = load->open + load->failed + load->refused + unacknowledged;
    if (lost > 0)
        fprintf(stderr,
                "load: %u workflows are still open and %" PRIu64 " failed; %" PRIu64
                " reports were rejected; %" PRIu64 " steps have no acknowledgement\n",
                load->open, load->failed, load->refused, unacknowledged);
    return lost;
}

/* ---- beginning ---- */

void load_read_pids(struct load_options *options, const char *list)
{
    for (const char *at = list; at != NULL && options->pid_count < SERVERS_MAX;) {
        options->pids[options->pid_count++] = strtol(at, NULL, 10);
        at = strchr(at, ',');
        at = at != NULL ? at + 1 : NULL;
    }
}

static void serve(struct pawl_worker *worker, void *user)
{
    static const char *const types[STEPS_PER_WORKFLOW] = {"bench.a", "bench.b", "bench.c"};
    struct pawl_diag diag = {0};
    for (int i = 0; i < STEPS_PER_WORKFLOW; i++)
        if (pawl_worker_handle(worker, types[i], load_complete, user, &diag) != PAWL_OK)
            load_die("cannot work", diag.text);
    pawl_worker_on_acknowledged(worker, acknowledged, user);
}

static void open_all(struct load *load)
{
    const struct load_options *given = &load->options;
    struct pawl_diag diag = {0};
    const struct pawl_options options = {
        .size = sizeof options, .namespace_name = "bench", .name = "bench-load"};
    if (pawl_open(&options, &load->pawl, &diag) != PAWL_OK ||
        pawl_deploy(load->pawl, definition, NULL, &diag) != PAWL_OK)
        load_die("cannot begin", diag.text);
    if (given->is_in_loop)
        return;
    load->starter = load->pawl;
    const struct crew_options crew = {.first = load->pawl,
                                      .worker_count =
                                          given->worker_count > 0 ? given->worker_count : 1,
                                      .concurrency = given->concurrency,
                                      .prepare = serve,
                                      .user = load};
    load->crew = crew_open(&crew);
}

struct load *load_new(const struct load_options *options)
{
    struct load *load = calloc(1, sizeof *load);
    if (load == NULL)
        load_die("out of memory", "");
    load->options = *options;
    pthread_mutex_init(&load->mutex, NULL);
    pthread_cond_init(&load->changed, NULL);
    for (unsigned i = 0; i < DOCUMENT_COUNT; i++)
        load->inputs[i] = document_new(i, options->payload_bytes);
    load->latencies = malloc(LATENCIES_MAX * sizeof *load->latencies);
    if (load->latencies == NULL)
        load_die("out of memory", "");
    open_all(load);
    return load;
}

static void start_all(struct load *load)
{
    for (unsigned i = 0; i < load->options.concurrency; i++)
        start_one(load, load->options.key_count > 0 ? i % load->options.key_count : 0);
}

static void note_stopped(enum pawl_error error, void *is_stopped)
{
    (void)error; /* steps that were not finished count as lost */
    *(bool *)is_stopped = true;
}

static void loop_iterate(struct pawl_loop *loop)
{
    (void)poll(&(struct pollfd){.fd = pawl_loop_fd(loop), .events = POLLIN}, 1,
               pawl_loop_prepare(loop));
    pawl_loop_run(loop);
}

static bool is_over(struct load *load)
{
    pthread_mutex_lock(&load->mutex);
    const bool result = load->has_ended;
    pthread_mutex_unlock(&load->mutex);
    return result;
}

static void *loop_serve(void *self)
{
    enum { STOP_MS = 10000 };
    struct load *load = self;
    struct pawl_worker *worker;
    struct pawl_diag diag = {0};
    struct pawl_options options = {
        .size = sizeof options, .namespace_name = "bench", .name = "bench-load"};
    const struct pawl_worker_options slots = {.size = sizeof slots,
                                              .concurrency = load->options.concurrency};
    if (pawl_loop_new(&options.loop, &diag) || pawl_open(&options, &load->starter, &diag) ||
        pawl_worker_new(load->starter, &slots, &worker, &diag))
        load_die("cannot work", diag.text);
    serve(worker, load);
    if (pawl_worker_start(worker, &diag) != PAWL_OK)
        load_die("cannot work", diag.text);

    start_all(load);
    while (!is_over(load))
        loop_iterate(options.loop);

    bool is_stopped = false;
    if (pawl_worker_stop_async(worker, STOP_MS, note_stopped, &is_stopped, &diag) != PAWL_OK)
        load_die("cannot stop", diag.text);
    while (!is_stopped)
        loop_iterate(options.loop);
    pawl_worker_free(worker);
    pawl_close(load->starter);
    pawl_loop_free(options.loop);
    return NULL;
}

void load_begin(struct load *load)
{
    if (!load->options.is_in_loop)
        start_all(load);
    else if (pthread_create(&load->loop_thread, NULL, loop_serve, load) != 0)
        load_die("no thread for the loop", "");
}

void load_free(struct load *load)
{
    if (load->crew != NULL)
        crew_close(load->crew);
    pawl_close(load->pawl);
    pthread_cond_destroy(&load->changed);
    pthread_mutex_destroy(&load->mutex);
    free(load->latencies);
    for (unsigned i = 0; i < DOCUMENT_COUNT; i++)
        free(load->inputs[i]);
    free(load);
}
