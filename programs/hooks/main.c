/* pawl-hooks: the program that `pawl hooks` executes. */
#include <signal.h>
#include <stdio.h>
#include <sys/resource.h>

#include "client/open.h"
#include "programs/common/admin/credentials.h"
#include "programs/common/exec/hooks_command.h"
#include "programs/common/files/store.h"
#include "programs/common/monitor/skeleton.h"
#include "programs/hooks/server.h"
#include "runtime/file.h"
#include "runtime/log.h"
#include "runtime/prometheus.h"

enum {
    REQUEST_TIMEOUT_MS = 8000, /* GitHub waits for ten seconds */
    READ_TIMEOUT_MS = 10000,
    CONNECTIONS = 512,
    OTHER_DESCRIPTORS = 448,
    TICK_MS = 100,
    PROBE_MS = 1000,
};

static const struct command commands[] = {HOOKS_COMMAND(NULL), {0}};

struct program {
    struct config config;
    struct file_store *store;
    struct server server;
    struct monitor monitor;
    struct tls_paths tls_paths;
    struct file_version tls_versions[2];
    atomic_bool is_probing;
    struct probe probe;
};

/* ---- health and metrics ---- */

static enum pawl_error endpoint_check(const struct program *program,
                                      const struct endpoint *endpoint, struct bytes whoami,
                                      struct pawl_diag *diag)
{
    const char *namespace_name = pawl_namespace(endpoint->pawl), *secrets[SECRETS_MAX];
    struct arena arena = {.limit = HEAVY_ARENA_MAX};
    struct pawl_diag cause = {0};
    if (endpoint == program->config.callbacks)
        return credential_require(whoami, "callback", namespace_name, diag);
    for (size_t i = 0; i < endpoint->rule_count; i++) {
        const struct in_rule *rule = &endpoint->rules[i];
        if (rule->action != ACTION_START)
            TRY(credential_require(whoami, "signal", namespace_name, diag));
        if (rule->can_start)
            TRY(credential_require(whoami, "start", namespace_name, diag));
        if (rule->await_ms > 0)
            TRY(credential_require(whoami, "read", namespace_name, diag));
    }
    const size_t count = endpoint_secrets(endpoint, &arena, secrets, &cause);
    arena_done(&arena);
    return count > 0 ? PAWL_OK
                     : diag_fail(diag, PAWL_E_INVALID, "%s has no secret: %s", endpoint->path,
                                 cause.text);
}

static void probe_answered(struct pawl_answer *answer, void *user)
{
    struct program *program = user;
    struct pawl_diag diag = {0};
    struct bytes whoami;
    enum pawl_error error = pawl_answer_error(answer);
    if (error == PAWL_E_CANCELLED)
        return;
    whoami.data = pawl_answer_msgpack(answer, &whoami.size);
    if (error != PAWL_OK)
        (void)diag_fail(&diag, error, "cannot use the cluster: %s", pawl_error_text(error));
    for (size_t i = 0; i < program->config.endpoint_count && error == PAWL_OK; i++)
        error = endpoint_check(program, &program->config.endpoints[i], whoami, &diag);
    if (probe_set(&program->probe, &diag))
        log_print(error == PAWL_OK ? "info" : "warn", "%s", error == PAWL_OK ? "ready" : diag.text);
    program->is_probing = false;
}

static void probe_start(struct program *program)
{
    if (!atomic_exchange(&program->is_probing, true) &&
        pawl_whoami_async(program->server.pawl, 0, probe_answered, program, NULL) != PAWL_OK)
        program->is_probing = false;
}

static bool is_ready(void *self, struct pawl_diag *problem_out)
{
    return probe_has_passed(&((struct program *)self)->probe, problem_out);
}

static void metrics_write(void *self, struct buffer *out)
{
    static const char *const outcomes[] = {
        [VERDICT_ACCEPTED] = "accepted",     [VERDICT_SKIPPED] = "skipped",
        [VERDICT_UNVERIFIED] = "unverified", [VERDICT_REJECTED] = "rejected",
        [VERDICT_DEFERRED] = "deferred",     [VERDICT_OVERSIZED] = "oversized",
        [VERDICT_DOUBTFUL] = "doubtful"};
    struct program *program = self;
    prometheus_single(out, "pawl_hooks_ready", "gauge", "1 while /readyz succeeds", NULL,
                      monitor_is_ready(&program->monitor, &(struct pawl_diag){0}));
    pthread_mutex_lock(&program->server.mutex);
    tls_metrics_write(program->server.tls, out);
    pthread_mutex_unlock(&program->server.mutex);
    prometheus_single(out, "pawl_hooks_connections", "gauge", "Connections to the public port",
                      NULL, (double)program->server.connection_count);
    prometheus_family(out, "pawl_hooks_requests_total", "counter", "Answered requests");
    for (size_t i = 0; i < program->config.endpoint_count; i++) {
        const struct endpoint *endpoint = &program->config.endpoints[i];
        for (size_t verdict = 0; verdict < VERDICT_COUNT; verdict++)
            prometheus_sample(out, "pawl_hooks_requests_total",
                              LABELS("path", endpoint->path, "outcome", outcomes[verdict]),
                              (double)endpoint->counts[verdict]);
    }
}

/* ---- starting ---- */

/* Loads the certificate if one of its files is new. */
static enum pawl_error certificate_update(struct program *program, struct pawl_diag *diag)
{
    const struct tls_paths *paths = &program->tls_paths;
    struct tls *tls;
    if (paths->key == NULL)
        return PAWL_OK;
    const bool is_new = file_has_changed(paths->certificate, &program->tls_versions[0]);
    if (!file_has_changed(paths->key, &program->tls_versions[1]) && !is_new &&
        program->server.tls != NULL)
        return PAWL_OK;
    TRY(tls_load(paths, &tls, diag));
    server_certificate_take(&program->server, tls);
    return PAWL_OK;
}

static enum pawl_error descriptors_reserve(uint32_t connections, struct pawl_diag *diag)
{
    struct rlimit limit;
    const rlim_t needed = (rlim_t)connections + OTHER_DESCRIPTORS;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= needed)
        return PAWL_OK;
    limit.rlim_cur = needed;
    return setrlimit(RLIMIT_NOFILE, &limit) == 0
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_INVALID,
                           "%u connections need %llu open files; raise that limit, or lower "
                           "--max-connections",
                           connections, (unsigned long long)needed);
}

static enum pawl_error listener_open(struct server *server, const struct arguments *arguments,
                                     struct pawl_diag *diag)
{
    const char *given = arguments->values[OPTION_LISTEN];
    const char *address = given != NULL ? given : HOOKS_ADDRESS;
    struct addrinfo *resolved;
    TRY(tcp_resolve(address, &resolved, diag));
    const struct addrinfo *chosen = tcp_prefer_ipv4(resolved);
    const bool is_allowed = tcp_is_loopback(chosen) || server->tls != NULL ||
                            arguments->values[OPTION_ALLOW_PLAIN_HTTP] != NULL;
    const enum pawl_error error =
        is_allowed ? tcp_bind(address, chosen, &server->listener, diag)
                   : diag_fail(diag, PAWL_E_INVALID,
                               "plain HTTP on %s would expose the senders' secrets; pass "
                               "--tls-cert and --tls-key, or --allow-plain-http behind a proxy "
                               "that terminates TLS",
                               address);
    freeaddrinfo(resolved);
    return error;
}

/* The endpoints of a namespace are adjacent, and share a handle. */
static enum pawl_error handles_open(struct program *program, struct pawl_options options,
                                    struct pawl_diag *diag)
{
    struct endpoint *first = program->config.endpoints;
    for (struct endpoint *at = first; at < first + program->config.endpoint_count; at++) {
        options.namespace_name = at->namespace_name;
        at->store = program->store;
        if (at->namespace_name == program->config.namespace_name)
            at->pawl = program->server.pawl;
        else if (at > first && at->namespace_name == at[-1].namespace_name)
            at->pawl = at[-1].pawl;
        else
            TRY(handle_open_raw(&options, &at->pawl, diag));
    }
    return PAWL_OK;
}

static void handles_close(struct program *program)
{
    const struct endpoint *endpoints = program->config.endpoints;
    for (size_t i = 0; i < program->config.endpoint_count; i++)
        if (endpoints[i].namespace_name != program->config.namespace_name &&
            (i == 0 || endpoints[i].namespace_name != endpoints[i - 1].namespace_name))
            pawl_close(endpoints[i].pawl);
}

static enum pawl_error program_open(struct program *program, const struct arguments *arguments,
                                    struct pawl_diag *diag)
{
    const char *const *values = arguments->values;
    const char *monitor = values[OPTION_MONITOR];
    const uint32_t connections = option_number(arguments, OPTION_MAX_CONNECTIONS);
    const uint32_t read_timeout_ms = option_number(arguments, OPTION_READ_TIMEOUT);
    struct server *server = &program->server;
    struct pawl_options options = {.name = "pawl hooks",
                                   .timeout_ms = REQUEST_TIMEOUT_MS,
                                   .namespace_name = program->config.namespace_name};
    server->connections_max = connections != 0 ? connections : CONNECTIONS;
    server->read_timeout_ms = read_timeout_ms != 0 ? read_timeout_ms : READ_TIMEOUT_MS;
    program->tls_paths = (struct tls_paths){values[OPTION_TLS_CERT], values[OPTION_TLS_KEY], NULL};
    if ((values[OPTION_TLS_CERT] == NULL) != (values[OPTION_TLS_KEY] == NULL))
        return diag_fail(diag, PAWL_E_INVALID, "TLS needs both --tls-cert and --tls-key");
    for (size_t i = 0; i < program->config.endpoint_count; i++)
        program->config.endpoints[i].logs_payloads = values[OPTION_PAYLOADS] != NULL;
    TRY(file_store_open(&program->store, diag));
    TRY(descriptors_reserve(server->connections_max, diag));
    TRY(certificate_update(program, diag));
    TRY(listener_open(server, arguments, diag));
    TRY(skeleton_connect(arguments, &options, &server->pawl, diag));
    TRY(handles_open(program, options, diag));
    TRY(monitor_open(&program->monitor, monitor != NULL ? monitor : HOOKS_MONITOR_ADDRESS, diag));
    TRY(server_open(server, diag));
    log_print("info", "listening on %s://%s for the namespace %s; monitoring on %s",
              server->tls != NULL ? "https" : "http", server->listener.address,
              pawl_namespace(server->pawl), program->monitor.listener.address);
    return PAWL_OK;
}

/* ---- running ---- */

static enum pawl_error program_serve(void *self, const struct arguments *arguments,
                                     struct pawl_diag *diag)
{
    struct program *program = self;
    (void)signal(SIGHUP, SIG_IGN);
    TRY(program_open(program, arguments, diag));
    probe_start(program);
    for (uint64_t ticks = 1; skeleton_wait(TICK_MS); ticks++) {
        struct pawl_diag cause = {0};
        server_expire(&program->server);
        if (ticks % (PROBE_MS / TICK_MS) != 0)
            continue;
        probe_start(program);
        if (tls_paths_respond(&program->tls_paths) &&
            certificate_update(program, &cause) != PAWL_OK)
            log_print("error", "the previous certificate stays in use: %s", cause.text);
        tls_expiry_check(program->server.tls);
    }
    for (; !server_drain(&program->server); pause_ms(TICK_MS))
        server_expire(&program->server);
    return PAWL_OK;
}

static void summary_print(void *self, const struct arguments *arguments, const char *path)
{
    const struct config *config = &((struct program *)self)->config;
    struct buffer value = {0};
    pack_map(&value, 2);
    pack_pair_unsigned(&value, "paths", config->endpoint_count - (config->callbacks != NULL));
    pack_text(&value, "callbacks");
    pack_bool(&value, config->callbacks != NULL);
    if (wants_json(arguments))
        json_print(buffer_bytes(&value));
    else
        printf("%s is valid\n", path);
    buffer_done(&value);
}

static enum pawl_error file_load(void *self, const char *path, struct pawl_diag *diag)
{
    return config_read(path, &((struct program *)self)->config, diag);
}

int main(int argc, char **argv)
{
    static struct program program = {
        .server = {.config = &program.config, .mutex = PTHREAD_MUTEX_INITIALIZER},
        .monitor = {.user = &program, .metrics_write = metrics_write, .is_ready = is_ready},
        .probe = PROBE_PENDING};
    const struct skeleton skeleton = {.commands = commands,
                                      .prefix = "PAWL_HOOKS",
                                      .keeps_not_found = true,
                                      .user = &program,
                                      .file_noun = "file",
                                      .file_read = file_load,
                                      .summary_print = summary_print,
                                      .serve = program_serve};
    const enum exit_code code = skeleton_main(&skeleton, argc, argv);
    monitor_close(&program.monitor);
    server_close(&program.server);
    pawl_close(program.server.pawl);
    handles_close(&program);
    file_store_close(program.store);
    arena_done(&program.config.arena);
    return (int)code;
}
