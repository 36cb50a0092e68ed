/* Sums of texts, by which rows are found. They tell texts apart, unless somebody looks for two that
 * they do not: where that matters, the texts are compared too. */
#ifndef PAWL_WORKFLOW_RUN_SUM_H
#define PAWL_WORKFLOW_RUN_SUM_H

#include "proto/messages/client_messages.h"

/* Of what `sum` is of, and then the part. */
uint64_t wf_sum(uint64_t sum, struct bytes part);
/* Two sums of source and id, by which an event is known. */
void wf_event_sum(struct bytes event, uint64_t sum_out[2]);
/* Identifies a definition version on all nodes. Never 0. Async-signal-safe. */
uint64_t wf_version_sum(const struct msg_definition *version);

#endif
