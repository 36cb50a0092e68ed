#include "tests/bench/http/http_client.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/socket.h>

#include "tests/bench/load/load.h"

enum { EVENTS_MAX = 256, READ_BYTES = 256 << 10, WAIT_MS = 100 };

static int epoll_fd = -1;
static const char *token;

const char *text_after(const char *at, const char *text)
{
    const char *found = strstr(at, text);
    return found != NULL ? found + strlen(text) : NULL;
}

void http_connect(struct http_connection *connection,
                  void (*answered)(struct http_connection *, int, const char *))
{
    const char *url = getenv("PAWL_URL");
    const char *port = url != NULL ? text_after(url, "http://127.0.0.1:") : NULL;
    const int on = 1;
    token = getenv("PAWL_TOKEN");
    if (port == NULL || token == NULL)
        load_die("no gateway", "set PAWL_URL to http://127.0.0.1:PORT, and PAWL_TOKEN");
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons((uint16_t)strtoul(port, NULL, 10)),
                                        .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
    struct epoll_event event = {.events = EPOLLIN, .data.ptr = connection};
    if (epoll_fd < 0)
        epoll_fd = epoll_create1(0);
    *connection =
        (struct http_connection){.fd = socket(AF_INET, SOCK_STREAM, 0), .answered = answered};
    if (connection->fd < 0 ||
        connect(connection->fd, (const struct sockaddr *)&address, sizeof address) != 0 ||
        setsockopt(connection->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on) != 0 ||
        epoll_ctl(epoll_fd, EPOLL_CTL_ADD, connection->fd, &event) != 0)
        load_die("cannot connect to the gateway", strerror(errno));
}

void http_send(struct http_connection *connection, const char *path, const struct buffer *body,
               bool should_wait)
{
    char head[512];
    const size_t body_bytes = body != NULL ? body->size : 0;
    const int head_bytes = snprintf(
        head, sizeof head,
        "%s /v1/namespaces/bench/%s HTTP/1.1\r\nHost: 127.0.0.1\r\n"
        "Authorization: Bearer %s\r\n%s%sContent-Length: %zu\r\n\r\n",
        body != NULL ? "POST" : "GET", path, token, should_wait ? "Prefer: wait=60\r\n" : "",
        body != NULL ? "Content-Type: application/json\r\n" : "", body_bytes);
    struct iovec parts[] = {{head, (size_t)head_bytes},
                            {body != NULL ? body->data : NULL, body_bytes}};
    const struct msghdr message = {.msg_iov = parts, .msg_iovlen = 2};
    if (sendmsg(connection->fd, &message, MSG_NOSIGNAL) != (ssize_t)(parts[0].iov_len + body_bytes))
        load_die("cannot send a request", strerror(errno));
}

static void keep_from(struct buffer *buffer, const char *at)
{
    buffer->size -= (size_t)(at - (const char *)buffer->data);
    memmove(buffer->data, at, buffer->size);
}

static void lines_take(struct http_connection *connection, const char *chunk, size_t size)
{
    struct buffer *lines = &connection->lines;
    buffer_append(lines, chunk, size);
    if (lines->is_failed)
        load_die("out of memory", "");
    char *at = (char *)lines->data, *const end = at + lines->size;
    for (char *stop; (stop = memchr(at, '\n', (size_t)(end - at))) != NULL; at = stop + 1) {
        *stop = '\0';
        if (stop > at)
            connection->answered(connection, 200, at);
    }
    keep_from(lines, at);
}

static void chunks_take(struct http_connection *connection, const char *at)
{
    const char *const end = (const char *)connection->in.data + connection->in.size;
    for (const char *chunk; (chunk = text_after(at, "\r\n")) != NULL;) {
        const size_t size = strtoul(at, NULL, 16);
        if ((size_t)(end - chunk) < size + 2)
            break;
        at = chunk + size + 2;
        connection->is_streaming = size > 0;
        if (size > 0)
            lines_take(connection, chunk, size);
        else
            connection->answered(connection, 200, NULL);
    }
    keep_from(&connection->in, at);
}

static void receive(struct http_connection *connection)
{
    static char chunk[READ_BYTES];
    struct buffer *in = &connection->in;
    const ssize_t got = recv(connection->fd, chunk, sizeof chunk, 0);
    if (got <= 0)
        load_die("the gateway closed a connection", got < 0 ? strerror(errno) : "");
    buffer_append(in, chunk, (size_t)got);
    buffer_append(in, "", 1);
    if (in->is_failed)
        load_die("out of memory", "");
    in->size--;
    const char *text = (const char *)in->data;
    const char *body = connection->is_streaming ? text : text_after(text, "\r\n\r\n");
    if (body == NULL)
        return;
    const char *length = text_after(text, "\r\nContent-Length: ");
    if (connection->is_streaming || (length == NULL && strstr(text, ": chunked\r\n") != NULL)) {
        connection->is_streaming = true;
        chunks_take(connection, body);
        return;
    }
    const size_t body_bytes = length != NULL && length < body ? strtoul(length, NULL, 10) : 0;
    if (in->size < (size_t)(body - text) + body_bytes)
        return;
    in->size = 0;
    connection->answered(connection, (int)strtol(text + strlen("HTTP/1.1 "), NULL, 10), body);
}

void http_run(void)
{
    struct epoll_event events[EVENTS_MAX];
    const int count = epoll_wait(epoll_fd, events, EVENTS_MAX, WAIT_MS);
    for (int i = 0; i < count; i++)
        receive(events[i].data.ptr);
}
