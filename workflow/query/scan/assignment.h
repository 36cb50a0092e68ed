/* An assigned step, in the shape that the HTTP API returns. */
#ifndef PAWL_WORKFLOW_QUERY_SCAN_ASSIGNMENT_H
#define PAWL_WORKFLOW_QUERY_SCAN_ASSIGNMENT_H

#include "proto/messages/client_messages.h"

/* `clock_ms` is the time of the cluster. */
void wf_assignment_pack(const struct msg_handout *step, uint64_t clock_ms, struct buffer *out);

#endif
