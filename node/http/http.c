#include "node/http/http.h"

#include <errno.h>
#include <microhttpd.h>
#include <poll.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "node/host/address.h"
#include "node/http/answer.h"
#include "runtime/tcp.h"

enum {
    CLIENTS_MAX = 64,
    CROWDED = 48, /* from here on the oldest one goes for each new one */
    IDLE_S = 10,
    CONNECTION_BYTES = 16 << 10, /* the head of a request fits */
    PATIENCE_US = 1000 * 1000,
    FRESH_US = 100 * 1000, /* a report is good for so long */
};

struct http {
    struct MHD_Daemon *daemon;
    int ask_fd, answer_fd;
    atomic_bool is_asked;
    atomic_bool is_closing;
    _Atomic(struct report *) handed_over;

    /* The serving thread's own */
    struct report *report; /* the newest; NULL: there was none yet */
    uint64_t asked_us;     /* since when the loop has not answered; 0: it has */
    struct open_connection {
        int fd; /* -1: none, or it has been shut */
        uint64_t number;
    } connections[CLIENTS_MAX];
    uint64_t connection_count; /* ever */
    size_t open_count;
};

static uint64_t now_us(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000000 + (uint64_t)now.tv_nsec / 1000;
}

/* ---- asking the loop ---- */

static void collect(struct http *http)
{
    struct report *report = atomic_exchange(&http->handed_over, NULL);
    if (report == NULL)
        return;
    report_free(http->report);
    http->report = report;
    http->asked_us = 0;
}

static void wait_for_answer(const struct http *http, uint64_t until_us)
{
    struct pollfd answer = {.fd = http->answer_fd, .events = POLLIN};
    const uint64_t now = now_us();
    eventfd_t count;
    if (until_us > now && poll(&answer, 1, (int)((until_us - now) / 1000) + 1) == 1)
        (void)eventfd_read(http->answer_fd, &count);
}

/* The newest report, from now or from a moment ago. NULL: the loop stands still. */
static const struct report *ask(struct http *http)
{
    collect(http);
    if (http->report != NULL && now_us() - http->report->made_us < FRESH_US)
        return http->report;
    if (http->asked_us == 0) {
        http->asked_us = now_us();
        atomic_store(&http->is_asked, true);
        (void)eventfd_write(http->ask_fd, 1);
    }
    const uint64_t until_us = http->asked_us + PATIENCE_US;
    while (http->asked_us != 0 && now_us() < until_us && !atomic_load(&http->is_closing)) {
        wait_for_answer(http, until_us);
        collect(http);
    }
    return http->asked_us == 0 ? http->report : NULL;
}

int http_fd(const struct http *http)
{
    return http != NULL ? http->ask_fd : -1;
}

bool http_is_asked(struct http *http)
{
    eventfd_t count;
    if (http == NULL || !atomic_load_explicit(&http->is_asked, memory_order_relaxed))
        return false;
    atomic_store(&http->is_asked, false);
    (void)eventfd_read(http->ask_fd, &count);
    return true;
}

void http_report(struct http *http, struct report *report)
{
    if (report == NULL)
        return;
    report->made_us = now_us();
    report_free(atomic_exchange(&http->handed_over, report));
    (void)eventfd_write(http->answer_fd, 1);
}

/* ---- serving ---- */

static enum MHD_Result note_argument(void *user, enum MHD_ValueKind kind, const char *key,
                                     const char *value)
{
    struct http_request *request = user;
    (void)kind;
    if (strcmp(key, "verbose") == 0)
        request->is_verbose = true;
    if (strcmp(key, "include") == 0)
        request->included = value != NULL ? value : "";
    if (strcmp(key, "exclude") == 0 && value != NULL && request->excluded_count < EXCLUDED_MAX)
        request->excluded[request->excluded_count++] = value;
    return MHD_YES;
}

static enum MHD_Result serve(void *user, struct MHD_Connection *connection, const char *url,
                             const char *method, const char *version, const char *upload,
                             size_t *upload_size, void **request_context)
{
    struct http_request request = {.path = url,
                                   .is_read = strcmp(method, MHD_HTTP_METHOD_GET) == 0 ||
                                              strcmp(method, MHD_HTTP_METHOD_HEAD) == 0};
    (void)version, (void)upload, (void)upload_size, (void)request_context;
    (void)MHD_get_connection_values(connection, MHD_GET_ARGUMENT_KIND, note_argument, &request);
    struct http_answer answer = http_answer(&request, request.is_read ? ask(user) : NULL);
    struct MHD_Response *response =
        MHD_create_response_from_buffer(answer.text.size, answer.text.data, MHD_RESPMEM_MUST_COPY);
    buffer_done(&answer.text);
    if (response == NULL)
        return MHD_NO;
    (void)MHD_add_response_header(response, MHD_HTTP_HEADER_CONTENT_TYPE, answer.type);
    (void)MHD_add_response_header(response, "X-Content-Type-Options", "nosniff");
    if (!request.is_read)
        (void)MHD_add_response_header(response, MHD_HTTP_HEADER_ALLOW, "GET, HEAD");
    const enum MHD_Result result = MHD_queue_response(connection, answer.status, response);
    MHD_destroy_response(response);
    return result;
}

/* Its end comes through the library, which has the socket. */
static void shut_oldest(struct http *http)
{
    struct open_connection *oldest = NULL;
    for (size_t i = 0; i < CLIENTS_MAX; i++) {
        struct open_connection *each = &http->connections[i];
        if (each->fd >= 0 && (oldest == NULL || each->number < oldest->number))
            oldest = each;
    }
    if (oldest != NULL) {
        (void)shutdown(oldest->fd, SHUT_RDWR);
        oldest->fd = -1;
    }
}

static void connection_begins(struct http *http, int fd, void **place_out)
{
    for (size_t i = 0; i < CLIENTS_MAX; i++) {
        if (http->connections[i].number != 0)
            continue;
        if (++http->open_count > CROWDED)
            shut_oldest(http);
        http->connections[i] = (struct open_connection){fd, ++http->connection_count};
        *place_out = &http->connections[i];
        return;
    }
}

static void note_connection(void *user, struct MHD_Connection *connection, void **place,
                            enum MHD_ConnectionNotificationCode code)
{
    struct http *http = user;
    if (code == MHD_CONNECTION_NOTIFY_STARTED) {
        const union MHD_ConnectionInfo *info =
            MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD);
        if (info != NULL)
            connection_begins(http, info->connect_fd, place);
    } else if (*place != NULL) {
        *(struct open_connection *)*place = (struct open_connection){.fd = -1};
        http->open_count--;
    }
}

/* ---- beginning and end ---- */

/* -1: errno says why. */
static int listen_at(const struct addrinfo *address)
{
    const int on = 1;
    const int fd = socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) == 0 &&
        bind(fd, address->ai_addr, address->ai_addrlen) == 0 && listen(fd, CLIENTS_MAX) == 0)
        return fd;
    const int failure = errno;
    if (fd >= 0)
        close(fd);
    errno = failure;
    return -1;
}

static enum pawl_error start(struct http *http, const char *address, struct pawl_diag *diag)
{
    struct addrinfo *found = address_find(bytes_string(address), AI_PASSIVE);
    if (found == NULL)
        return diag_fail(diag, PAWL_E_INVALID, "invalid address %s; expected host:port", address);
    const int fd = listen_at(found);
    freeaddrinfo(found);
    if (fd < 0)
        return diag_fail(diag, PAWL_E_NETWORK, "cannot listen on %s: %s", address, strerror(errno));
    tcp_bound_output(fd, IDLE_S * 1000);
    http->daemon = MHD_start_daemon(
        MHD_USE_AUTO_INTERNAL_THREAD, 0, NULL, NULL, serve, http, MHD_OPTION_LISTEN_SOCKET, fd,
        MHD_OPTION_CONNECTION_LIMIT, (unsigned)CLIENTS_MAX, MHD_OPTION_CONNECTION_TIMEOUT,
        (unsigned)IDLE_S, MHD_OPTION_CONNECTION_MEMORY_LIMIT, (size_t)CONNECTION_BYTES,
        MHD_OPTION_NOTIFY_CONNECTION, note_connection, http, MHD_OPTION_END);
    if (http->daemon != NULL)
        return PAWL_OK;
    close(fd);
    return diag_fail(diag, PAWL_E_NO_MEMORY, "cannot serve HTTP on %s", address);
}

enum pawl_error http_new(const char *address, struct http **http_out, struct pawl_diag *diag)
{
    struct http *http = calloc(1, sizeof *http);
    if (http == NULL)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < CLIENTS_MAX; i++)
        http->connections[i].fd = -1;
    http->ask_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    http->answer_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    const enum pawl_error error = http->ask_fd < 0 || http->answer_fd < 0
                                      ? diag_fail(diag, PAWL_E_IO, "eventfd: %s", strerror(errno))
                                      : start(http, address, diag);
    if (error != PAWL_OK) {
        http_free(http);
        return error;
    }
    *http_out = http;
    return PAWL_OK;
}

void http_free(struct http *http)
{
    if (http == NULL)
        return;
    atomic_store(&http->is_closing, true);
    if (http->answer_fd >= 0)
        (void)eventfd_write(http->answer_fd, 1);
    if (http->daemon != NULL)
        MHD_stop_daemon(http->daemon);
    report_free(atomic_exchange(&http->handed_over, NULL));
    report_free(http->report);
    if (http->ask_fd >= 0)
        close(http->ask_fd);
    if (http->answer_fd >= 0)
        close(http->answer_fd);
    free(http);
}
