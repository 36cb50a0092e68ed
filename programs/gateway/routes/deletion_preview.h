/* The dry run of a deletion, with the stored files to which its runs refer. */
#ifndef PAWL_GATEWAY_DELETION_PREVIEW_H
#define PAWL_GATEWAY_DELETION_PREVIEW_H

#include "programs/gateway/routes/route.h"

/* Like request_relay, but adds `files` to the cluster's answer if it can list them all. */
void deletion_preview_relay(struct request *request, struct pawl_answer *answer);

#endif
