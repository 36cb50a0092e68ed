/* The endpoints that describe the gateway itself. */
#include "programs/gateway/service/probes.h"

#include <sodium.h>

#include "programs/common/tls/tls.h"
#include "programs/gateway/openapi/document.h"
#include "runtime/prometheus.h"

#include "programs/gateway/service/handlers.def"

enum { PROBE_MS = 2000, READY_KEPT_MS = 2000, TICK_MS = 250 };

static const char plain_text[] = "text/plain; charset=utf-8";

static void buffer_reply(struct request *request, const char *content_type, struct buffer *body)
{
    if (body->is_failed)
        request_fail_with(request, &(struct problem){.error = PAWL_E_NO_MEMORY});
    else
        request_reply_bytes(request, 200, content_type, buffer_bytes(body));
    buffer_done(body);
}

void service_openapi(struct request *request)
{
    struct buffer *json = &request->gateway->published;
    if (json->size == 0)
        document_published(request->gateway->api.document, JSON_COMPACT, json);
    if (json->is_failed)
        buffer_reply(request, NULL, json);
    else
        request_reply_bytes(request, 200, "application/json", buffer_bytes(json));
}

static void all_metrics_write(void *user, struct buffer *out)
{
    const struct gateway *gateway = user;
    metrics_write(&gateway->metrics, gateway->connection_count, gateway->callers.open_count, out);
    metrics_write_shares(&gateway->shares, out);
    tls_metrics_write(gateway->tls, out);
    monitor_process_write(out);
}

void service_metrics(struct request *request)
{
    struct buffer text = {0};
    if (request->gateway->config->monitor != NULL) {
        request_fail(request, PAWL_E_NOT_FOUND, "the metrics are on the monitoring address");
        return;
    }
    all_metrics_write(request->gateway, &text);
    buffer_reply(request, PROMETHEUS_CONTENT_TYPE, &text);
}

void service_liveness(struct request *request)
{
    request_reply_bytes(request, 200, plain_text, BYTES_LITERAL("ok\n"));
}

struct readiness_wait {
    LIST_LINK(struct readiness_wait) link;
    struct request *request;
};

static void readiness_reply(struct request *request)
{
    const struct gateway *gateway = request->gateway;
    if (gateway->is_stopping)
        request_fail(request, PAWL_E_NOT_READY, "the gateway is shutting down");
    else if (gateway->readiness.problem.text[0] != '\0')
        request_fail(request, PAWL_E_NOT_READY, "%s", gateway->readiness.problem.text);
    else
        service_liveness(request);
}

/* The gateway has no credential, so it presents a random key. Only a leader that has proved the
 * cluster key and confirmed its quorum rejects that key. */
static void probe_answered(struct pawl_answer *answer, void *user)
{
    struct gateway *gateway = user;
    struct readiness *readiness = &gateway->readiness;
    const bool is_ready = pawl_answer_error(answer) == PAWL_E_UNAUTHENTICATED;
    (void)diag_fail(&readiness->problem, PAWL_E_NOT_READY, "%s",
                    is_ready ? "" : pawl_answer_detail(answer));
    readiness->valid_until_ms = is_ready ? loop_now_ms(&gateway->loop) + READY_KEPT_MS : 0;
    readiness->is_probing = false;

    /* Handshakes cost far more than a probe, so the periodic one keeps connections that work. */
    if (!is_ready || gateway->config->monitor == NULL) {
        pawl_close(readiness->probe);
        readiness->probe = NULL;
    }
    for (struct readiness_wait *at = readiness->waiting.first; at != NULL; at = at->link.next)
        readiness_reply(at->request);
}

static enum pawl_error probe_start(struct gateway *gateway, struct pawl_diag *diag)
{
    struct readiness *readiness = &gateway->readiness;
    if (readiness->is_probing)
        return PAWL_OK;
    if (readiness->probe == NULL) {
        uint8_t secret[KEY_BYTES];
        randombytes_buf(secret, sizeof secret);
        TRY(callers_open(&gateway->callers, secret, (struct id128){}, NULL, &readiness->probe,
                         diag));
    }
    TRY(pawl_whoami_async(readiness->probe, PROBE_MS, probe_answered, gateway, diag));
    readiness->is_probing = true;
    return PAWL_OK;
}

static void readiness_ended(struct request *request)
{
    struct readiness_wait *wait = request->state;
    LIST_REMOVE(&request->gateway->readiness.waiting, wait, link);
}

void service_readiness(struct request *request)
{
    struct gateway *gateway = request->gateway;
    if (gateway->is_stopping || loop_now_ms(request->loop) < gateway->readiness.valid_until_ms) {
        readiness_reply(request);
        return;
    }
    struct readiness_wait *wait = ARENA_NEW(&request->arena, struct readiness_wait);
    if (wait == NULL || probe_start(gateway, &request->diag) != PAWL_OK) {
        request_fail(request, PAWL_E_NOT_READY, "%s", request->diag.text);
        return;
    }
    wait->request = request;
    request->state = wait;
    LIST_APPEND(&gateway->readiness.waiting, wait, link);
    request_on_end(request, readiness_ended);
}

/* ---- the private port ---- */

static bool last_probe_has_passed(void *user, struct pawl_diag *problem_out)
{
    *problem_out = ((struct gateway *)user)->readiness.problem;
    return problem_out->text[0] == '\0';
}

static void port_ready(struct watch *watch, uint32_t events)
{
    (void)events;
    (void)monitor_poll(watch->user);
}

/* The monitor cannot wait for a probe, so this keeps the last result recent. */
static void port_tick(struct timer *timer)
{
    struct monitor *monitor = timer->user;
    struct gateway *gateway = monitor->user;
    struct pawl_diag diag = {.text = "cannot probe the cluster"};
    if (loop_now_ms(&gateway->loop) >= gateway->readiness.valid_until_ms &&
        probe_start(gateway, &diag) != PAWL_OK)
        gateway->readiness.problem = diag;
    (void)monitor_poll(monitor);
    loop_timer_start(&gateway->loop, timer, TICK_MS);
}

enum pawl_error private_port_open(struct private_port *port, struct gateway *gateway,
                                  struct pawl_diag *diag)
{
    struct monitor *monitor = &port->monitor;
    if (gateway->config->monitor == NULL)
        return PAWL_OK;
    gateway->readiness.problem = (struct pawl_diag){.text = "not connected yet"};
    *monitor = (struct monitor){.user = gateway,
                                .metrics_write = all_metrics_write,
                                .is_ready = last_probe_has_passed,
                                .omits_process_metrics = true,
                                .is_polled = true};
    TRY(monitor_open(monitor, gateway->config->monitor, diag));
    port->watch = (struct watch){.fd = monitor_poll(monitor), .ready = port_ready, .user = monitor};
    port->tick = (struct timer){.fired = port_tick, .user = monitor};
    loop_timer_start(&gateway->loop, &port->tick, 0);
    return loop_watch(&gateway->loop, &port->watch, EPOLLIN);
}
