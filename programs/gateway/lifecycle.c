#include "programs/gateway/lifecycle.h"

#include <errno.h>
#include <signal.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include "programs/common/monitor/skeleton.h"
#include "programs/common/tls/tls.h"
#include "programs/gateway/base/fields.h"
#include "programs/gateway/bindings.h"
#include "programs/gateway/bodies/large_body.h"
#include "programs/gateway/files/file_job.h"
#include "programs/gateway/http/bounds.h"
#include "programs/gateway/http/server.h"
#include "programs/gateway/openapi/document.h"
#include "programs/gateway/service/console.h"
#include "programs/gateway/service/probes.h"
#include "proto/base/text_place.h"
#include "runtime/clock.h"
#include "runtime/file.h"

enum { COOKIE_KEY_BYTES_MIN = 32, SECRET_FILE_COUNT = 4, ROTATION_CHECK_MS = 1000 };

struct process {
    struct gateway gateway;
    struct private_port private_port;
    struct watch signals, cluster;
    struct timer shutdown; /* the delay before the drain, then the grace period */
    struct timer rotation;
    struct file_version secret_versions[SECRET_FILE_COUNT];
    bool is_finished;
};

/* Lowers the connection limit if the hard limit on descriptors is too low for it. */
static void descriptors_raise(struct config *config, struct log *log)
{
    enum { RESERVED_MAX = 4096 }; /* mainly for connections to the cluster */
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0)
        return;
    const struct rlimit raised = {limit.rlim_max, limit.rlim_max};
    const rlim_t count = setrlimit(RLIMIT_NOFILE, &raised) == 0 ? limit.rlim_max : limit.rlim_cur;
    const rlim_t reserved = count / 4 < RESERVED_MAX ? count / 4 : RESERVED_MAX;
    const rlim_t left = count - reserved;
    const rlim_t usable = left > 2 * SURPLUS_CONNECTIONS ? left - SURPLUS_CONNECTIONS : left / 2;
    if (usable >= config->connections_max)
        return;
    config->connections_max = (uint32_t)usable;
    log_message(log, "warn", "the limit of %lu open files allows only %u connections",
                (unsigned long)count, config->connections_max);
}

static enum pawl_error cookie_key_read(const char *path, uint8_t key_out[TICKET_KEY_BYTES],
                                       struct pawl_diag *diag)
{
    struct buffer content = {0};
    enum pawl_error error = file_read_regular(path, "cookie key", &content, diag);
    const struct bytes text = text_trim(text_unmarked(buffer_bytes(&content)));
    if (error == PAWL_OK && text.size < COOKIE_KEY_BYTES_MIN)
        error = diag_fail(diag, PAWL_E_INVALID,
                          "the cookie key %s is shorter than %d bytes; generate one with: "
                          "head -c 32 /dev/urandom | base64",
                          path, COOKIE_KEY_BYTES_MIN);
    if (error == PAWL_OK)
        ticket_key_derive(text, key_out);
    if (content.data != NULL)
        sodium_memzero(content.data, content.size);
    buffer_done(&content);
    return error;
}

/* Changes nothing after a failure. */
static enum pawl_error secrets_load(struct gateway *gateway, struct pawl_diag *diag)
{
    const struct config *config = gateway->config;
    uint8_t key[TICKET_KEY_BYTES];
    struct tls *tls = NULL;
    memcpy(key, gateway->cookie_key, sizeof key);
    if (config->cookie_key != NULL)
        TRY(cookie_key_read(config->cookie_key, key, diag));
    if (config->tls_certificate != NULL)
        TRY(tls_load(
            &(struct tls_paths){config->tls_certificate, config->tls_key, config->tls_client_ca},
            &tls, diag));
    tls_release(gateway->tls);
    gateway->tls = tls;
    memcpy(gateway->cookie_key, key, sizeof key);
    sodium_memzero(key, sizeof key);
    return PAWL_OK;
}

static void secrets_reload(struct gateway *gateway)
{
    struct pawl_diag diag = {0};
    if (secrets_load(gateway, &diag) == PAWL_OK)
        log_message(&gateway->log, "info", "reloaded the certificates and the cookie key");
    else
        log_message(&gateway->log, "error", "reload failed, and nothing was changed: %s",
                    diag.text);
}

/* Returns whether a file has changed since the last call. */
static bool secrets_have_changed(struct process *process)
{
    const struct config *config = process->gateway.config;
    const char *const paths[SECRET_FILE_COUNT] = {config->tls_certificate, config->tls_key,
                                                  config->tls_client_ca, config->cookie_key};
    bool has_changed = false;
    for (size_t i = 0; i < SECRET_FILE_COUNT; i++)
        has_changed |= paths[i] != NULL && file_has_changed(paths[i], &process->secret_versions[i]);
    return has_changed;
}

/* Nothing sends a signal when a mounted secret is replaced. */
static void rotation_check(struct timer *timer)
{
    struct process *process = timer->user;
    const struct config *config = process->gateway.config;
    const struct tls_paths paths = {config->tls_certificate, config->tls_key,
                                    config->tls_client_ca};
    if (tls_paths_respond(&paths) && secrets_have_changed(process))
        secrets_reload(&process->gateway);
    tls_expiry_check(process->gateway.tls);
    loop_timer_start(&process->gateway.loop, timer, ROTATION_CHECK_MS);
}

static void shutdown_advance(struct timer *timer)
{
    struct process *process = timer->user;
    struct gateway *gateway = &process->gateway;
    if (gateway->is_draining) {
        log_message(&gateway->log, "warn", "closing %lu unfinished requests",
                    (unsigned long)gateway->metrics.request_count);
        process->is_finished = true;
        return;
    }
    server_drain(gateway);
    loop_timer_start(&gateway->loop, timer, gateway->config->grace_ms);
}

static void signal_received(struct watch *watch, uint32_t events)
{
    struct process *process = watch->user;
    struct gateway *gateway = &process->gateway;
    struct signalfd_siginfo info;
    (void)events;
    if (read(watch->fd, &info, sizeof info) != sizeof info)
        return;
    if (info.ssi_signo != SIGHUP) {
        log_message(&gateway->log, "info", "shutting down");
        /* A repeated signal skips the current wait. */
        loop_timer_start(&gateway->loop, &process->shutdown,
                         gateway->is_stopping ? 0 : gateway->config->shutdown_delay_ms);
        gateway->is_stopping = true;
        monitor_begin_shutdown();
    } else {
        (void)secrets_have_changed(process);
        secrets_reload(gateway);
    }
}

static enum pawl_error signals_watch(struct process *process, struct pawl_diag *diag)
{
    sigset_t handled;
    sigemptyset(&handled);
    sigaddset(&handled, SIGTERM);
    sigaddset(&handled, SIGINT);
    sigaddset(&handled, SIGHUP);
    sigprocmask(SIG_BLOCK, &handled, NULL);
    (void)signal(SIGPIPE, SIG_IGN);
    process->signals = (struct watch){.fd = signalfd(-1, &handled, SFD_CLOEXEC | SFD_NONBLOCK),
                                      .ready = signal_received,
                                      .user = process};
    if (process->signals.fd < 0)
        return diag_fail(diag, PAWL_E_IO, "signalfd: %s", strerror(errno));
    return loop_watch(&process->gateway.loop, &process->signals, EPOLLIN);
}

static enum pawl_error handlers_bind(struct gateway *gateway, struct pawl_diag *diag)
{
    struct api *api = &gateway->api;
    gateway->fallback = console_serve;
    gateway->large_body = large_body_take;
    gateway->endpoints = arena_array(&api->arena, api->operation_count, sizeof(struct endpoint));
    if (gateway->endpoints == NULL)
        return PAWL_E_NO_MEMORY;
    for (uint32_t i = 0; i < api->operation_count; i++) {
        gateway->endpoints[i].handler = binding_find(api->operations[i].id);
        if (gateway->endpoints[i].handler == NULL)
            return diag_fail(diag, PAWL_E_INTERNAL, "%s has no handler", api->operations[i].id);
    }
    return PAWL_OK;
}

/* pawl_loop_run follows every wait. */
static void cluster_ready(struct watch *watch, uint32_t events)
{
    (void)watch, (void)events;
}

/* Finds a malformed --nodes now, instead of at the first request. */
static enum pawl_error addresses_check(struct gateway *gateway, struct pawl_diag *diag)
{
    const uint8_t secret[KEY_BYTES] = {1};
    struct pawl *handle = NULL;
    TRY(callers_open(&gateway->callers, secret, (struct id128){}, NULL, &handle, diag));
    pawl_close(handle);
    return PAWL_OK;
}

static enum pawl_error process_open(struct process *process, struct pawl_diag *diag)
{
    struct gateway *gateway = &process->gateway;
    if (sodium_init() < 0)
        return diag_fail(diag, PAWL_E_INTERNAL, "cannot initialize the random number generator");
    TRY(file_store_open(&gateway->file_store, diag));
    TRY(loop_init(&gateway->loop, diag));
    TRY(signals_watch(process, diag));
    randombytes_buf(gateway->cookie_key, sizeof gateway->cookie_key);
    process->rotation = (struct timer){.fired = rotation_check, .user = process};
    if (secrets_have_changed(process)) /* there are files */
        loop_timer_start(&gateway->loop, &process->rotation, ROTATION_CHECK_MS);
    TRY(secrets_load(gateway, diag));
    /* Browsers share cookies between the ports of a host, so each cluster has its own name. */
    snprintf(gateway->cookie_name, sizeof gateway->cookie_name, "pawl_session_%.8s",
             strrchr(gateway->config->cluster, '=') + 1);
    gateway->link_issued_after_ms = clock_wall_ms() - 1;
    TRY(api_init(&gateway->api, api_fragments, diag));
    TRY(handlers_bind(gateway, diag));
    TRY(metrics_init(&gateway->metrics, &gateway->api));
    TRY(pawl_loop_new(&gateway->pawl_loop, diag));
    process->cluster =
        (struct watch){.fd = pawl_loop_fd(gateway->pawl_loop), .ready = cluster_ready};
    TRY(loop_watch(&gateway->loop, &process->cluster, EPOLLIN));
    callers_init(&gateway->callers, gateway->config, &gateway->loop, gateway->pawl_loop);
    TRY(addresses_check(gateway, diag));
    gateway->statistics = (struct query_queue){.loop = &gateway->loop,
                                               .address = gateway->config->stats_address,
                                               .key = &gateway->config->stats_key,
                                               .timeout_ms = gateway->config->request_timeout_ms,
                                               .threads_max = UINT32_MAX}; /* shares limit them */
    sso_init(&gateway->sso, &gateway->callers, &gateway->log);
    jwts_init(&gateway->jwts, &gateway->sso);
    bounds_init(gateway);
    TRY(server_open(gateway, diag));
    return private_port_open(&process->private_port, gateway, diag);
}

static void process_close(struct process *process)
{
    struct gateway *gateway = &process->gateway;
    monitor_close(&process->private_port.monitor);
    server_close(gateway);
    file_jobs_close(gateway->file_store);
    pawl_close(gateway->readiness.probe);
    gateway->readiness.probe = NULL;
    jwts_done(&gateway->jwts);
    callers_done(&gateway->callers);
    pawl_loop_free(gateway->pawl_loop);
    metrics_done(&gateway->metrics);
    buffer_done(&gateway->published);
    api_done(&gateway->api);
    tls_release(gateway->tls);
    if (process->signals.fd >= 0)
        close(process->signals.fd);
    loop_done(&gateway->loop);
    log_done(&gateway->log);
}

static void process_run(struct process *process)
{
    struct gateway *gateway = &process->gateway;
    while (!process->is_finished && !(gateway->is_draining && gateway->exchanges.first == NULL)) {
        const int server_ms = server_timeout_ms(gateway);
        const int cluster_ms = pawl_loop_prepare(gateway->pawl_loop);
        log_flush(&gateway->log);
        loop_iterate(&gateway->loop, server_ms < 0 || (cluster_ms >= 0 && cluster_ms < server_ms)
                                         ? cluster_ms
                                         : server_ms);
        server_run(gateway);
        pawl_loop_run(gateway->pawl_loop);
    }
}

enum pawl_error gateway_serve(struct config *config, const struct arguments *arguments,
                              struct pawl_diag *diag)
{
    struct process *process = calloc(1, sizeof *process);
    if (process == NULL)
        return PAWL_E_NO_MEMORY;
    struct gateway *gateway = &process->gateway;
    gateway->config = config;
    gateway->loop.fd = process->signals.fd = -1;
    process->shutdown = (struct timer){.fired = shutdown_advance, .user = process};
    if (arguments->values[OPTION_CHECK] != NULL) {
        const enum pawl_error loaded = secrets_load(gateway, diag);
        tls_release(gateway->tls);
        free(process);
        return loaded;
    }
    log_stop_waiting();
    descriptors_raise(config, &gateway->log);
    const enum pawl_error error = process_open(process, diag);
    if (error == PAWL_OK) {
        log_begin(&gateway->log, "info", "listening");
        log_text(&gateway->log, "url", gateway->url);
        log_text(&gateway->log, "cluster", config->cluster);
        if (config->monitor != NULL)
            log_text(&gateway->log, "monitor", process->private_port.monitor.listener.address);
        log_end(&gateway->log);
        skeleton_announce(arguments, "url", gateway->url);
        process_run(process);
    }
    process_close(process);
    free(process);
    return error;
}
