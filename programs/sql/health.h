/* Checks the databases and the cluster on a thread, and serves /metrics, /livez and /readyz. */
#ifndef PAWL_SQL_HEALTH_H
#define PAWL_SQL_HEALTH_H

#include <semaphore.h>

#include "programs/common/monitor/monitor.h"
#include "programs/sql/service.h"

struct health {
    struct service *service;
    struct pawl *pawl;
    struct monitor monitor;
    pthread_t thread;
    _Atomic bool is_running;
    sem_t stopped; /* ends the pause between two rounds */
    struct probe probe;
};

/* `address` may be NULL, for the log alone. Call health_close also after a failure. */
MUST_USE enum pawl_error health_open(struct health *health, struct service *service,
                                     struct pawl *pawl, const char *address,
                                     struct pawl_diag *diag);
void health_close(struct health *health);

#endif
