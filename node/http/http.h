/* Health and metrics of a node, read-only, over HTTP.
 *
 * 1. A thread of its own serves, one request after the other. It touches nothing of the loop's: it
 * asks, and the loop hands over a report between two turns. Who asks often gets the same one again.
 * 2. Without an answer for a second, the loop stands still; then that is the answer.
 * 3. There are few connections, and where they get fewer the oldest goes. So who holds one open
 * keeps nobody else out.
 */
#ifndef PAWL_NODE_HTTP_HTTP_H
#define PAWL_NODE_HTTP_HTTP_H

#include "node/http/report.h"
#include "proto/base/error.h"

struct http;

/* Listen at "host:port". PAWL_E_NETWORK, PAWL_E_INVALID, PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error http_new(const char *address, struct http **http_out,
                                  struct pawl_diag *diag);
void http_free(struct http *http);

/* For the loop, whose other calls are these; http NULL: nobody ever asks. */
int http_fd(const struct http *http); /* readable: somebody asks; -1 */
/* Somebody has asked since this was called last. */
bool http_is_asked(struct http *http);
/* report NULL: there was no memory for one. */
void http_report(struct http *http, struct report *report_take);

#endif
