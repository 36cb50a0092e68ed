/* Describes an assigned step to a worker that uses the HTTP API. */
#ifndef PAWL_WORKFLOW_ASSIGNMENT_H
#define PAWL_WORKFLOW_ASSIGNMENT_H

#include "proto/messages/client_messages.h"

/* `clock_ms` is the time of the cluster. */
void wf_assignment_describe(const struct msg_handout *step, uint64_t clock_ms, struct buffer *out);

#endif
