/* The resources that this process serves, and the state that its threads share. */
#ifndef PAWL_SQL_SERVICE_H
#define PAWL_SQL_SERVICE_H

#include "programs/common/exec/running.h"
#include "programs/sql/outbox/outbox.h"
#include "programs/sql/steps/transaction.h"

struct database {
    struct pool pool;
    _Atomic uint64_t steps[OUTCOME_COUNT], restarts;
    _Atomic bool is_up;     /* at the last health check */
    _Atomic bool is_usable; /* it is up, or its failure is transient */
};

struct service {
    struct arena arena; /* of the resource file */
    struct resources resources;
    struct file_store *store;
    struct database databases[RESOURCES_MAX];
    const char *types[RESOURCES_MAX + 1]; /* of the databases, and NULL */
    size_t count;
    struct outbox *outboxes[RESOURCES_MAX];
    size_t outbox_count;
    struct running_list running;
};

/* Returns NULL if this process does not serve the step type. */
static inline struct database *service_find(struct service *service, const char *type)
{
    for (size_t i = 0; i < service->count; i++)
        if (strcmp(service->types[i], type) == 0)
            return &service->databases[i];
    return NULL;
}

#endif
