/* The names of the reuse policies, as the HTTP API and the command line have them. */
#ifndef PAWL_CLIENT_REUSE_NAMES_H
#define PAWL_CLIENT_REUSE_NAMES_H

#include "client/pawl_client.h"
#include "proto/base/bytes.h"

/* `name` is valid, or empty if the caller has stated no policy. */
static inline enum pawl_on_reuse reuse_policy_named(struct bytes name)
{
    if (bytes_equal(name, BYTES_LITERAL("allow")))
        return PAWL_REUSE_ALLOW;
    if (bytes_equal(name, BYTES_LITERAL("allow-if-failed")))
        return PAWL_REUSE_ALLOW_IF_FAILED;
    return bytes_equal(name, BYTES_LITERAL("reject")) ? PAWL_REUSE_REJECT : PAWL_REUSE_UNSTATED;
}

#endif
