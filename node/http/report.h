/* What the loop says of the node when somebody asks over HTTP. It is made whole, handed over, and
 * not changed again. */
#ifndef PAWL_NODE_HTTP_REPORT_H
#define PAWL_NODE_HTTP_REPORT_H

#include "proto/base/bytes.h"

enum { REPORT_CHECKS_MAX = 8, REPORT_PROBLEM_BYTES = 256 };

/* What must be so before clients are sent to this node. */
struct report_check {
    const char *name;                   /* static */
    bool is_optional;                   /* only a request that names the check runs it */
    char problem[REPORT_PROBLEM_BYTES]; /* "": it is so */
};

struct report {
    struct report_check checks[REPORT_CHECKS_MAX];
    size_t check_count;
    struct buffer metrics; /* text for Prometheus */
    uint64_t made_us;      /* http.c */
};

/* NULL: no memory. */
struct report *report_new(void);
void report_free(struct report *report);
/* problem "": it is so. It may hold anything, and is cut. */
void report_add(struct report *report, const char *name, struct bytes problem);
void report_add_optional(struct report *report, const char *name, struct bytes problem);

#endif
