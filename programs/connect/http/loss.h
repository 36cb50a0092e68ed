/* Without `exact`, `call: http` rounds a long number, and passes some text on in base64. The result
 * stays as it is, because runs depend on it, but the run stops before it uses that result. */
#ifndef PAWL_CONNECT_HTTP_LOSS_H
#define PAWL_CONNECT_HTTP_LOSS_H

#include "programs/connect/call/call.h"

/* Reports a doubt if `content`, from content_read, has lost something that the task uses. */
MUST_USE enum pawl_error loss_check(struct call *call, const struct answer *answer,
                                    struct bytes content);

#endif
