/* Writes metrics in the Prometheus text format. */
#ifndef PAWL_RUNTIME_PROMETHEUS_H
#define PAWL_RUNTIME_PROMETHEUS_H

#include "proto/base/bytes.h"

#define PROMETHEUS_CONTENT_TYPE "text/plain; version=0.0.4; charset=utf-8"

/* Label names and values, alternating. A value may be any UTF-8 text. */
#define LABELS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Starts a family. `type` is "counter", "gauge" or "histogram". */
void prometheus_family(struct buffer *out, const char *name, const char *type, const char *help);
/* Appends one sample of the family. `labels` is LABELS(...) or NULL. */
void prometheus_sample(struct buffer *out, const char *name, const char *const *labels,
                       double value);
/* The same, for a number that the caller has formatted. */
void prometheus_sample_text(struct buffer *out, const char *name, const char *const *labels,
                            const char *number);
/* Appends a family that has one sample. */
void prometheus_single(struct buffer *out, const char *name, const char *type, const char *help,
                       const char *const *labels, double value);

/* Combines the pages of several processes, so that each family appears once. Starts zeroed. */
struct prometheus_merge {
    struct buffer families;
};
/* Adds a label, whose value needs no escaping, to each sample. Families must start with HELP. */
void prometheus_merge_add(struct prometheus_merge *merge, struct bytes page, const char *label,
                          const char *value);
/* Appends the result, and frees the merge. */
void prometheus_merge_finish(struct prometheus_merge *merge, struct buffer *out);

#endif
