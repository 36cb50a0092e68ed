/* A cache of a registry's schemas. Its own thread fetches them, so that a slow registry delays only
 * the partitions that need a new schema. */
#ifndef PAWL_KAFKA_REGISTRY_H
#define PAWL_KAFKA_REGISTRY_H

#include <pthread.h>

#include "programs/kafka/config/registry_options.h"
#include "programs/kafka/formats/format.h"
#include "proto/base/list.h"

struct registry {
    const struct registry_options *options;
    _Atomic uint64_t error_count;

    pthread_mutex_t mutex; /* protects the following members */
    pthread_cond_t requested;
    LIST_OF(struct cached_schema) schemas; /* the least recently used first */
    LIST_OF(struct cached_schema) queue;
    size_t bytes;
    struct pawl_diag problem;
};

/* Starts the thread, which runs until the process exits. Only one thread may use the source. */
MUST_USE enum pawl_error registry_open(struct registry *registry,
                                       const struct registry_options *options,
                                       struct schema_source *source_out, struct pawl_diag *diag);
/* Returns the last failure of the registry. */
struct pawl_diag registry_problem(struct registry *registry);

#endif
