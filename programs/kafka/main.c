/* pawl-kafka: the program that `pawl kafka` executes, so that no other one loads librdkafka. */
#include <stdio.h>
#include <unistd.h>

#include "programs/common/exec/kafka_command.h"
#include "programs/common/exec/serving.h"
#include "programs/common/monitor/skeleton.h"
#include "programs/kafka/inbound.h"
#include "programs/kafka/outbound.h"
#include "programs/kafka/steps.h"
#include "programs/kafka/topics.h"
#include "runtime/clock.h"
#include "runtime/log_writer.h"
#include "runtime/prometheus.h"

enum { REQUEST_TIMEOUT_MS = 10000, PROBE_MS = 1000, PROBE_TIMEOUT_MS = 5000, STOP_S = 10 };

static const struct command commands[] = {KAFKA_COMMAND(NULL), {0}};

struct program {
    struct bridge bridge;
    struct pawl *pawl; /* for the feed, the worker, the probe and the restore watch */
    struct topics topics;
    struct inbound inbound;
    struct outbound outbound;
    struct steps steps;
    bool has_inbound, has_outbound, has_steps;
    pthread_t inbound_thread, outbound_thread;
    sigset_t retire_signal;
    struct monitor monitor;
    struct probe probe, topic_probe;
    _Atomic bool is_kafka_down; /* at the last probe */
};

/* ---- health and metrics ---- */

static enum pawl_error probe_once(struct program *program, struct pawl_diag *missing_out,
                                  struct pawl_diag *diag)
{
    struct pawl_diag cause = {0};
    const enum pawl_error checked =
        topics_check(&program->topics, PROBE_TIMEOUT_MS, missing_out, diag);
    program->is_kafka_down = checked != PAWL_OK;
    TRY(checked);
    if (program->has_inbound)
        inbound_probe(&program->inbound, program->topics.client.kafka, PROBE_TIMEOUT_MS);
    const enum pawl_error error = pawl_whoami(program->pawl, NULL, &cause);
    if (exit_code_of(error) == EXIT_DENIED)
        bridge_fail(&program->bridge, error, cause.text);
    return error == PAWL_OK ? PAWL_OK
                            : diag_fail(diag, error, "cannot reach pawl: %s",
                                        cause.text[0] ? cause.text : pawl_error_text(error));
}

static void *probe_run(void *self)
{
    struct program *program = self;
    for (; !program->bridge.is_stopping; pause_ms(PROBE_MS)) {
        struct pawl_diag diag = {0}, missing;
        const bool is_up = probe_once(program, &missing, &diag) == PAWL_OK;
        const bool have_topics_changed = probe_set(&program->topic_probe, &missing);
        if (probe_set(&program->probe, &diag))
            bridge_log(&program->bridge, is_up ? "info" : "warn", "%s",
                       is_up ? "connected to Kafka and pawl" : diag.text);
        if (have_topics_changed && missing.text[0] != '\0')
            bridge_log(&program->bridge, "warn", "not ready: %s", missing.text);
        else if (have_topics_changed && is_up)
            bridge_log(&program->bridge, "info", "all topics exist");
    }
    return NULL;
}

static bool is_ready(void *self, struct pawl_diag *problem_out)
{
    struct program *program = self;
    struct pawl_diag missing;
    const bool is_working =
        probe_has_passed(&program->probe, problem_out) &&
        (!program->has_inbound || inbound_is_ready(&program->inbound, problem_out)) &&
        (!program->has_outbound || outbound_is_ready(&program->outbound, problem_out));
    if (probe_has_passed(&program->topic_probe, &missing))
        return is_working;
    const struct pawl_diag other = *problem_out;
    (void)diag_fail(problem_out, PAWL_OK, "%s%s%s", is_working ? "" : other.text,
                    is_working ? "" : "; ", missing.text);
    return false;
}

static void metrics_write(void *self, struct buffer *out)
{
    struct program *program = self;
    prometheus_single(out, "pawl_kafka_ready", "gauge", "1 while /readyz succeeds", NULL,
                      monitor_is_ready(&program->monitor, &(struct pawl_diag){0}));
    if (program->has_inbound)
        inbound_metrics_write(&program->inbound, out);
    if (program->has_outbound)
        outbound_metrics_write(&program->outbound, out);
    if (program->has_steps)
        steps_metrics_write(&program->steps, out);
}

/* ---- starting and stopping ---- */

/* Without a namespace the feed would cover all of them, so its scope always names one. */
static enum pawl_error parts_open(struct program *program, struct pawl_diag *diag)
{
    struct bridge *bridge = &program->bridge;
    const struct pawl_scope scope = {.size = sizeof scope,
                                     .namespace_name = bridge->options.namespace_name};
    struct pawl *scoped;
    TRY(topics_open(&program->topics, bridge, diag));
    if (program->has_inbound)
        TRY(inbound_open(&program->inbound, bridge, program->pawl, diag));
    if (!program->has_outbound)
        return PAWL_OK;
    TRY(pawl_scope(program->pawl, &scope, &scoped, diag));
    return outbound_open(&program->outbound, bridge, scoped, diag);
}

static enum pawl_error thread_start(bool is_needed, pthread_t *thread, void *(*run)(void *),
                                    void *self, struct pawl_diag *diag)
{
    if (is_needed && pthread_create(thread, NULL, run, self) != 0)
        return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot start a thread");
    return PAWL_OK;
}

static enum pawl_error parts_start(struct program *program, struct pawl_diag *diag)
{
    pthread_t unjoined;
    if (program->has_steps)
        TRY(steps_open(&program->steps, &program->bridge, program->pawl, diag));
    TRY(thread_start(program->has_steps, &unjoined, steps_run, &program->steps, diag));
    TRY(thread_start(program->has_inbound, &program->inbound_thread, inbound_run, &program->inbound,
                     diag));
    TRY(thread_start(program->has_outbound, &program->outbound_thread, outbound_run,
                     &program->outbound, diag));
    return thread_start(true, &unjoined, probe_run, program, diag);
}

/* Waits for a signal, and returns whether a successor replaces this process. */
static bool signal_await(struct program *program)
{
    while (skeleton_wait(SERVING_POLL_MS)) {
        if (sigtimedwait(&program->retire_signal, NULL, &(struct timespec){0}) > 0)
            return true;

        const bool is_down = program->is_kafka_down;
        if (program->has_steps && assignments_fall_back(program->steps.worker, 0, is_down) &&
            is_down)
            bridge_log(&program->bridge, "warn", "leaving the steps to other bridges, if any can");
    }
    return false;
}

static struct timespec stop_deadline(void)
{
    return clock_timespec(clock_wall_ms() + STOP_S * UINT64_C(1000));
}

static void *worker_drain(void *worker)
{
    (void)pawl_worker_stop(worker, 0);
    return NULL;
}

/* The publications of a replaced process have no deadline until a shutdown follows. */
static void steps_stop(struct steps *steps, bool is_replaced)
{
    pthread_t drain;
    if (!is_replaced || pthread_create(&drain, NULL, worker_drain, steps->worker) != 0) {
        (void)pawl_worker_stop(steps->worker, STOP_S * 1000);
        return;
    }

    while (skeleton_wait(SERVING_POLL_MS))
        if (pthread_tryjoin_np(drain, NULL) == 0)
            return;

    const struct timespec deadline = stop_deadline();
    (void)pthread_timedjoin_np(drain, NULL, &deadline);
}

/* Stopping early loses nothing: what is not committed by the deadline is delivered again. */
static void parts_stop(struct program *program, bool is_replaced)
{
    const struct timespec deadline = stop_deadline();
    program->bridge.is_stopping = true;
    program->outbound.feed.is_stopping = true;
    if (program->has_steps)
        steps_stop(&program->steps, is_replaced);
    if (program->has_inbound)
        (void)pthread_timedjoin_np(program->inbound_thread, NULL, &deadline);
    if (program->has_outbound)
        (void)pthread_timedjoin_np(program->outbound_thread, NULL, &deadline);
}

static enum pawl_error bridge_run(void *self, const struct arguments *arguments,
                                  struct pawl_diag *diag)
{
    struct program *program = self;
    struct bridge *bridge = &program->bridge;
    const char *listen = arguments->values[OPTION_LISTEN];
    bridge->options = (struct pawl_options){.name = "pawl kafka",
                                            .timeout_ms = REQUEST_TIMEOUT_MS,
                                            .namespace_name = bridge->mapping.namespace_name};
    bridge->states_standard_names = states_standard_names(arguments);
    program->has_inbound = bridge->mapping.topic_count > 0;
    program->has_outbound = bridge->mapping.out_count > 0;
    program->has_steps = bridge->mapping.asyncapi.count > 0;
    const char *warning =
        login_warning(&bridge->mapping.settings, &bridge->mapping.oauth, rd_kafka_version());
    if (warning != NULL)
        bridge_log(bridge, "warn", "librdkafka %s: %s", rd_kafka_version_str(), warning);
    TRY(skeleton_connect(arguments, &bridge->options, &program->pawl, diag));
    bridge->options.namespace_name = pawl_namespace(program->pawl);
    TRY(parts_open(program, diag));
    TRY(monitor_open(&program->monitor, listen != NULL ? listen : KAFKA_ADDRESS, diag));
    TRY(parts_start(program, diag));
    bridge_log(bridge, "info", "listening on %s; bridging Kafka and the namespace %s",
               program->monitor.listener.address, bridge->options.namespace_name);
    parts_stop(program, signal_await(program));
    pthread_mutex_lock(&bridge->mutex);
    const enum pawl_error error = bridge->error;
    *diag = bridge->diag;
    pthread_mutex_unlock(&bridge->mutex);
    return error;
}

static void summary_print(void *self, const struct arguments *arguments, const char *path)
{
    const struct mapping *mapping = &((struct program *)self)->bridge.mapping;
    struct buffer value = {0};
    (void)path;
    pack_map(&value, 4);
    pack_pair_string(&value, "name", bytes_string(mapping->name));
    pack_pair_unsigned(&value, "inputTopics", mapping->topic_count);
    pack_pair_unsigned(&value, "outputRules", mapping->out_count);
    pack_pair_unsigned(&value, "asyncapiTargets", mapping->asyncapi.count);
    if (wants_json(arguments))
        json_print(buffer_bytes(&value));
    else
        printf("the mapping %s is valid\n", mapping->name);
    buffer_done(&value);
}

static enum pawl_error file_load(void *self, const char *path, struct pawl_diag *diag)
{
    return mapping_read(path, &((struct program *)self)->bridge.mapping, diag);
}

int main(int argc, char **argv)
{
    static struct program program = {
        .bridge = {.mutex = PTHREAD_MUTEX_INITIALIZER},
        .monitor = {.user = &program, .metrics_write = metrics_write, .is_ready = is_ready},
        .probe = PROBE_PENDING,
        .topic_probe = {.mutex = PTHREAD_MUTEX_INITIALIZER}};
    const struct skeleton skeleton = {.commands = commands,
                                      .prefix = "PAWL_KAFKA",
                                      .keeps_not_found = true,
                                      .user = &program,
                                      .file_noun = "mapping",
                                      .file_read = file_load,
                                      .summary_print = summary_print,
                                      .serve = bridge_run};

    sigemptyset(&program.retire_signal);
    sigaddset(&program.retire_signal, SERVING_RETIRE_SIGNAL);
    pthread_sigmask(SIG_BLOCK, &program.retire_signal, NULL);

    const enum exit_code code = skeleton_main(&skeleton, argc, argv);
    (void)fflush(stdout);
    log_writer_flush();
    /* librdkafka's threads are still running, so OpenSSL's exit handlers must not. */
    _exit((int)code);
}
