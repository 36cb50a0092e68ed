/* Writes metrics in the Prometheus text format. */
#ifndef PAWL_EXPORT_EXPOSITION_H
#define PAWL_EXPORT_EXPOSITION_H

#include "proto/base/bytes.h"

/* Label names and values, alternating. A value may be any UTF-8 text. */
#define LABELS(...) ((const char *const[]){__VA_ARGS__, NULL})

/* Starts a family. `type` is "counter" or "gauge". */
void exposition_family(struct buffer *out, const char *name, const char *type, const char *help);
/* Appends one sample of the family. `labels` is LABELS(...) or NULL. */
void exposition_sample(struct buffer *out, const char *name, const char *const *labels,
                       double value);
/* Appends a family that has one sample. */
void exposition_single(struct buffer *out, const char *name, const char *type, const char *help,
                       const char *const *labels, double value);

#endif
