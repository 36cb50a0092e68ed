#include "programs/common/exec/health.h"

#include <ctype.h>
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/time.h>
#include <unistd.h>

#include "programs/common/shell/print.h"
#include "programs/common/shell/sibling.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"
#include "runtime/tcp.h"
#include "runtime/variables.h"

enum { TIMEOUT_MS = 5000, REPLY_BYTES_MAX = 16 << 10, URL_BYTES_MAX = 512 };

static const struct program {
    const char *name, *prefix, *setting, *address, *ready_path;
} programs[] = {
    {"node", "PAWLD", "http", "127.0.0.1:4779", "/readyz?include=caught_up"},
    {"connect", "PAWL_CONNECT", "listen", "127.0.0.1:4787", "/readyz"},
    {"gateway", "PAWL_GATEWAY", "listen", "127.0.0.1:4780", "/readyz"},
    {"hooks", "PAWL_HOOKS", "monitor", "127.0.0.1:4786", "/readyz"},
    {"sso", "PAWL_SSO", "listen", "127.0.0.1:4784", "/readyz"},
    {"stats", "PAWL_STATS", "listen", "127.0.0.1:4781", "/readyz"},
    {"traces", "PAWL_TRACES", "listen", "127.0.0.1:4782", "/readyz"},
    {"sql", "PAWL_SQL", "listen", "127.0.0.1:4788", "/readyz"},
    {"kafka", "PAWL_KAFKA", "listen", "127.0.0.1:4783", "/readyz"},
};

struct endpoint {
    bool is_tls;
    char address[URL_BYTES_MAX + 8]; /* Linux connects a wildcard address to the loopback one */
    const char *path;
    const char *hint; /* for a failed connection; may be NULL */
};

static bool program_take(const char *name, bool is_liveness, struct endpoint *endpoint)
{
    char variable[VARIABLE_NAME_BYTES];
    for (size_t i = 0; i < sizeof programs / sizeof programs[0]; i++) {
        const struct program *program = &programs[i];
        if (strcmp(program->name, name) != 0)
            continue;
        const char *address = variable_get(program->prefix, program->setting, variable);
        snprintf(endpoint->address, sizeof endpoint->address, "%s",
                 address != NULL ? address : program->address);
        endpoint->is_tls = strcmp(program->setting, "monitor") != 0 &&
                           variable_get(program->prefix, "tls-cert", variable) != NULL;
        endpoint->path = is_liveness ? "/livez" : program->ready_path;
        if (address == NULL)
            endpoint->hint = i == 0 ? "a node serves health checks only with the http setting; for "
                                      "another address, set PAWLD_HTTP or pass a URL"
                             : i == 1 ? "a connector serves health checks only with --listen; for "
                                        "another address, set PAWL_CONNECT_LISTEN or pass a URL"
                                      : "pass a URL if the program listens at another address";
        return true;
    }
    return false;
}

static bool url_take(const char *url, bool is_liveness, struct endpoint *endpoint)
{
    endpoint->is_tls = strncmp(url, "https://", 8) == 0;
    if ((!endpoint->is_tls && strncmp(url, "http://", 7) != 0) || strlen(url) > URL_BYTES_MAX)
        return false;
    for (const char *at = url; *at != '\0'; at++)
        if (!isgraph((unsigned char)*at))
            return false;
    const char *host = strchr(url, '/') + 2, *path = host + strcspn(host, "/");
    const char *colon = memrchr(host, ':', (size_t)(path - host));
    const bool has_port = colon != NULL && path[-1] != ']';
    snprintf(endpoint->address, sizeof endpoint->address, "%.*s%s", (int)(path - host), host,
             has_port           ? ""
             : endpoint->is_tls ? ":443"
                                : ":80");
    endpoint->path = strlen(path) > 1 ? path : is_liveness ? "/livez" : "/readyz";
    return path > host;
}

static void time_out(int number)
{
    static const char text[] = "error[PAWL_TIMEOUT]: the health check got no answer in time\n";
    const ssize_t written = write(STDERR_FILENO, text, sizeof text - 1);
    (void)number, (void)written;
    _exit(EXIT_FAILED);
}

/* One timer covers name resolution, the connection, the handshake and the reply. */
static void deadline_start(uint32_t ms)
{
    const struct itimerval timer = {.it_value = {ms / 1000, ms % 1000 * 1000}};
    (void)signal(SIGPIPE, SIG_IGN);
    (void)signal(SIGALRM, time_out);
    (void)setitimer(ITIMER_REAL, &timer, NULL);
}

static enum pawl_error address_connect(const char *address, int *fd_out, struct pawl_diag *diag)
{
    struct addrinfo *addresses = NULL;
    TRY(tcp_resolve(address, &addresses, diag));
    const int failure = tcp_connect(addresses, 0, fd_out);
    return *fd_out >= 0 ? PAWL_OK
                        : diag_fail(diag, PAWL_E_NETWORK, "cannot connect to %s: %s", address,
                                    strerror(failure));
}

static enum pawl_error plain_exchange(const struct arguments *arguments, int fd,
                                      const char *request, struct buffer *reply,
                                      struct pawl_diag *diag)
{
    char chunk[1024];
    (void)arguments;
    if (write(fd, request, strlen(request)) < 0)
        return diag_fail(diag, PAWL_E_NETWORK, "cannot send the request: %s", strerror(errno));
    for (ssize_t count; !reply->is_failed && (count = read(fd, chunk, sizeof chunk)) > 0;)
        buffer_append(reply, chunk, (size_t)count);
    return PAWL_OK;
}

/* Puts the body of a failure on one line. */
static enum pawl_error reply_check(const struct endpoint *endpoint, struct buffer *reply,
                                   struct pawl_diag *diag)
{
    enum { STATUS_AT = 9, STATUS_END = 12, BODY_BYTES_SHOWN = 350 };
    if (reply->size < STATUS_END || memcmp(reply->data, "HTTP/1.", 7) != 0)
        return diag_fail(diag, PAWL_E_NETWORK,
                         "%s sent no HTTP response; check the port, and whether it uses TLS",
                         endpoint->address);
    const char *status = (const char *)reply->data + STATUS_AT;
    if (memcmp(status, "200", 3) == 0)
        return PAWL_OK;
    uint8_t *end = reply->data + reply->size,
            *body = memmem(reply->data, reply->size, "\r\n\r\n", 4);
    body = body != NULL ? body + 4 : end;
    while (end > body && isspace(end[-1]))
        end--;
    for (uint8_t *at = body; at < end; at++)
        *at = isspace(*at) ? ' ' : *at;
    const struct bytes shown = utf8_cut(bytes_of(body, (size_t)(end - body)), BODY_BYTES_SHOWN);
    return diag_fail(diag, PAWL_E_NOT_READY, "%s%s returned %.3s: %.*s", endpoint->address,
                     endpoint->path, status, (int)shown.size, (const char *)shown.data);
}

static enum pawl_error endpoint_check(const struct arguments *arguments, struct endpoint *endpoint,
                                      health_exchange *exchange, struct pawl_diag *diag)
{
    char request[3 * URL_BYTES_MAX];
    struct buffer reply = {.limit = REPLY_BYTES_MAX};
    int fd = -1;
    TRY(address_connect(endpoint->address, &fd, diag));
    endpoint->hint = NULL;
    snprintf(request, sizeof request, "GET %s HTTP/1.0\r\nHost: %s\r\n\r\n", endpoint->path,
             endpoint->address);
    enum pawl_error error = exchange(arguments, fd, request, &reply, diag);
    if (error == PAWL_OK)
        error = reply_check(endpoint, &reply, diag);
    close(fd);
    buffer_done(&reply);
    return error;
}

enum exit_code health_check(const struct arguments *arguments, health_exchange *tls_exchange)
{
    const bool is_liveness = arguments->values[OPTION_LIVE] != NULL;
    const uint32_t timeout_ms = option_number(arguments, OPTION_TIMEOUT);
    struct endpoint endpoint = {0};
    struct pawl_diag diag = {0};
    if (!program_take(arguments->words[0], is_liveness, &endpoint) &&
        !url_take(arguments->words[0], is_liveness, &endpoint)) {
        (void)error_print(arguments, PAWL_E_INVALID,
                          "expected node, gateway, connect, sso, stats, traces, kafka, sql, hooks, "
                          "or a URL such as http://127.0.0.1:4779",
                          NULL);
        return EXIT_USAGE;
    }
    enum pawl_error error;
    if (endpoint.is_tls && tls_exchange == NULL) {
        char program[] = "pawl-gateway";
        arguments->given[0] = program;
        sibling_become(arguments->given);
        arguments->given[0] = NULL;
        error = diag_fail(&diag, PAWL_E_NOT_FOUND, "https needs pawl-gateway, which was not found");
    } else {
        deadline_start(timeout_ms != 0 ? timeout_ms : TIMEOUT_MS);
        error = endpoint_check(arguments, &endpoint,
                               endpoint.is_tls ? tls_exchange : plain_exchange, &diag);
    }
    if (error != PAWL_OK) {
        (void)error_print(arguments, error, diag.text, endpoint.hint);
        return EXIT_FAILED; /* Docker accepts no other code for an unhealthy container */
    }
    puts(wants_json(arguments) ? "{\"status\":\"ok\"}" : "ok");
    return EXIT_OK;
}
