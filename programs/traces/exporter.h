/* Exports the spans of each page of the feed, and then stores the cursor. */
#ifndef PAWL_TRACES_EXPORTER_H
#define PAWL_TRACES_EXPORTER_H

#include "programs/common/export/feed.h"
#include "programs/traces/collector.h"
#include "programs/traces/cursor.h"
#include "programs/traces/runs.h"

struct exporter {
    struct otel_settings settings;
    struct feed feed;
    struct cursor_file cursor;
    struct runs runs;
    struct span_output output;
    struct collector collector;
    bool is_in_gap; /* the last page reported deleted history */
};

/* For struct feed and struct monitor; `user` is the exporter. */
enum pawl_error exporter_page_take(void *user, struct bytes page, const char *next,
                                   struct pawl_diag *diag);
void exporter_metrics_write(void *user, struct buffer *out);
bool exporter_is_ready(void *user, struct pawl_diag *problem_out);

#endif
