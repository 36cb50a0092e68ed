/* A worker for `call: asyncapi`. A step completes once Kafka has acknowledged its record. */
#ifndef PAWL_KAFKA_STEPS_H
#define PAWL_KAFKA_STEPS_H

#include "programs/kafka/bridge.h"

struct steps {
    struct client producer;
    struct pawl_worker *worker;
    struct arena scratch; /* of the handler */
    _Atomic uint64_t published_count, failed_count;
};

MUST_USE enum pawl_error steps_open(struct steps *steps, struct bridge *bridge, struct pawl *pawl,
                                    struct pawl_diag *diag);
/* A thread's function that reports the steps' outcomes. It never returns. */
void *steps_run(void *steps);
void steps_metrics_write(struct steps *steps, struct buffer *out);

#endif
