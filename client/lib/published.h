/* An event as a program gives it, as the value that is sent. */
#ifndef PAWL_CLIENT_PUBLISHED_H
#define PAWL_CLIENT_PUBLISHED_H

#include "client/pawl.h"
#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* What is given by itself comes over what event_json has. PAWL_E_INVALID, and diag says why. */
MUST_USE enum pawl_error published_pack(const struct pawl_publish *publish, struct buffer *event,
                                        struct pawl_diag *diag);

#endif
