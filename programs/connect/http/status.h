/* What an HTTP response says about the effect of its request, and about another attempt. No I/O. */
#ifndef PAWL_CONNECT_STATUS_H
#define PAWL_CONNECT_STATUS_H

#include "programs/connect/http/exchange.h"

/* Returns true if the method, in upper case, is safe in the sense of RFC 9110. */
bool method_is_read(const char *method);

/* Returns the effect of a write that got this response, or none at all (status 0). `is_in_doubt`
 * means that the service may be working on an earlier request under the same key. */
enum pawl_effect status_effect(const struct answer *answer, bool is_in_doubt);

/* Returns true if the same request can succeed later. `effect` is that of the request. */
bool status_is_retryable(const struct answer *answer, enum pawl_effect effect);

#endif
