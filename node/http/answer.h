/* What is answered to a request: a function of the request and the node's report.
 *
 * /livez and /readyz speak as etcd's and Kubernetes' do: `ok`, or 503 with a line for each check;
 * ?verbose shows them always, ?exclude=NAME passes one over, and /readyz/NAME asks for one alone.
 * ?include=NAME adds an optional check.
 */
#ifndef PAWL_NODE_HTTP_ANSWER_H
#define PAWL_NODE_HTTP_ANSWER_H

#include "node/http/report.h"

enum { EXCLUDED_MAX = REPORT_CHECKS_MAX };

struct http_request {
    const char *path;
    bool is_read; /* GET or HEAD */
    bool is_verbose;
    const char *excluded[EXCLUDED_MAX];
    size_t excluded_count;
    const char *included; /* an optional check; NULL: none */
};

struct http_answer {
    unsigned status;
    const char *type; /* of its content */
    struct buffer text;
};

/* report NULL: the loop has not answered. The text is the caller's. */
struct http_answer http_answer(const struct http_request *request, const struct report *report);

#endif
