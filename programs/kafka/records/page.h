/* Selects the CloudEvents that a page of the event feed sends to topics. Pure. */
#ifndef PAWL_KAFKA_PAGE_H
#define PAWL_KAFKA_PAGE_H

#include "programs/kafka/config/mapping.h"

struct export
{
    const char *topic;
    struct bytes key;
    struct bytes event; /* a map as in the JSON format of CloudEvents */
    bool is_data_omitted;
};

struct exports {
    struct export *at; /* in the order of the feed, after the gaps */
    size_t count, capacity;
    uint64_t missing_index; /* the page's missingUpTo; 0: none */
};

/* The exports point into the arena and the page. The feed repeats missingUpTo until the cursor
 * passes it, so a gap that ends at `reported_index` is left out. Returns PAWL_E_NO_MEMORY. */
MUST_USE enum pawl_error page_export(const struct mapping *mapping, const char *namespace_name,
                                     struct bytes page, uint64_t reported_index,
                                     struct arena *arena, struct exports *exports_out);

#endif
