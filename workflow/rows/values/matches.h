/* Finds the byte ranges that a value has in common with an earlier version of it. */
#ifndef PAWL_WORKFLOW_ROWS_VALUES_MATCHES_H
#define PAWL_WORKFLOW_ROWS_VALUES_MATCHES_H

#include "proto/base/bytes.h"

enum { MATCHES_MAX = 64 };

struct match {
    size_t at, base_at, size;
};

/* Ascending and disjoint, in the value and in the base. */
struct matches {
    struct match all[MATCHES_MAX];
    size_t count;
};

/* Takes time linear in the sizes. It can miss short or reordered ranges. */
void matches_find(struct bytes base, struct bytes value, struct matches *matches_out);

#endif
