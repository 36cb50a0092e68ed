/* Adds up the rows of sums in a range of time. */
#ifndef PAWL_STATS_GATHER_H
#define PAWL_STATS_GATHER_H

#include "programs/stats/periods.h"
#include "programs/stats/values.h"

struct selection {
    struct subject subject; /* without a definition: the whole namespace */
    struct bytes version;   /* empty: all */
    const struct progress *progress;
    struct periods periods;
};

/* The lists are sorted by label. */
struct gathered {
    struct group total;
    struct group *series; /* one for each interval */
    size_t series_count;
    struct groups parts;  /* by version; for a namespace, by definition. Labels are plain text. */
    struct groups tasks;  /* by version, task and switch case */
    struct groups values; /* of the attribute; in no order */
    struct group rest;    /* the runs of all other values */
};

/* `attribute` is an index of the definition's names, or -1. Call gathered_done after any result. */
MUST_USE enum pawl_error gather(const struct rows *rows, const struct selection *selection,
                                int attribute, struct gathered *gathered);
void gathered_done(struct gathered *gathered);

#endif
