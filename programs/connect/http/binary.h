/* Decides whether a body, or a part of one, stands for bytes. Workflow data has no binary type, so
 * a download is a base64 string, and an upload has to reverse that. */
#ifndef PAWL_CONNECT_BINARY_H
#define PAWL_CONNECT_BINARY_H

#include "programs/connect/call/call.h"

#define BINARY_KEY "$base64"

/* Returns true for a map with the member BINARY_KEY. */
bool binary_is_marked(struct bytes value);

/* Sets `bytes_out` to the decoded content, in the call's arena, if `value` is marked, or is a
 * base64 string and `type` is a format that is never text. Otherwise its `data` is NULL.
 *
 * Fails the call if a marked value is not base64, or if a string is what `@base64d` leaves of
 * binary data. */
MUST_USE enum pawl_error binary_unpack(struct call *call, struct bytes value, struct bytes type,
                                       struct bytes *bytes_out);

#endif
