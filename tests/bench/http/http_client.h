/* Keep-alive HTTP/1.1 connections to a gateway on one thread, in as little CPU time as possible.
 * PAWL_URL (http://127.0.0.1:PORT) and PAWL_TOKEN name the gateway. A failure ends the process. */
#ifndef PAWL_BENCH_HTTP_CLIENT_H
#define PAWL_BENCH_HTTP_CLIENT_H

#include "proto/base/bytes.h"

struct http_connection {
    int fd;
    struct buffer in;
    /* The body ends with a NUL, and is valid until the callback returns. */
    void (*answered)(struct http_connection *connection, int status, const char *body);
    /* Of a chunked response. `answered` gets each line that is not empty, and then NULL. */
    bool is_streaming;
    struct buffer lines;
};

/* The connection may be the first member of a larger struct. */
void http_connect(struct http_connection *connection,
                  void (*answered)(struct http_connection *, int, const char *));
/* `path` follows /v1/namespaces/bench/. Sends a GET if body is NULL, and otherwise a POST. */
void http_send(struct http_connection *connection, const char *path, const struct buffer *body,
               bool should_wait);
/* Handles the responses that arrive within a tenth of a second. */
void http_run(void);

/* Returns the position after the next occurrence of `text`, or NULL. */
const char *text_after(const char *at, const char *text);

#endif
