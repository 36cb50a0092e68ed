/* Adds up the rows of sums in a range of time. */
#ifndef PAWL_STATS_GATHER_H
#define PAWL_STATS_GATHER_H

#include "programs/stats/layout.h"

struct group {
    struct buffer label, sums;
};

/* Sorted by label. A zeroed one is empty. */
struct groups {
    struct group *at;
    size_t count, capacity;
};

MUST_USE enum pawl_error group_add(struct group *group, struct bytes sums);

struct selection {
    struct subject subject; /* without a definition: the whole namespace */
    struct bytes version;   /* empty: all */
    uint64_t from_ms, until_ms, interval_ms;
};

/* Both times are multiples of the interval, which is a minute, an hour or a day. */
struct gathered {
    struct group total;
    struct group *series; /* one for each interval */
    size_t series_count;
    struct groups parts;  /* by version; for a namespace, by definition. Labels are plain text. */
    struct groups tasks;  /* by version, task and switch case */
    struct groups values; /* of the attribute */
};

/* `attribute` is an index of the definition's names, or -1. Call gathered_done after any result. */
MUST_USE enum pawl_error gather(const struct rows *rows, const struct selection *selection,
                                int attribute, struct gathered *gathered);
void gathered_done(struct gathered *gathered);

#endif
