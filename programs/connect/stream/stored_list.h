/* The argument `store`: the list at a path of the result becomes a JSON Lines file, and its
 * reference takes its place. The rest of the result, such as a cursor, stays a value. */
#ifndef PAWL_CONNECT_STREAM_STORED_LIST_H
#define PAWL_CONNECT_STREAM_STORED_LIST_H

#include "programs/connect/call/call.h"

/* Call this before the step has an effect. Fails the call unless `store` is absent, or is a path
 * and the file store can take a file. */
MUST_USE enum pawl_error stored_list_check(struct call *call);
/* Does nothing without `store`. */
MUST_USE enum pawl_error stored_list_extract(struct call *call, struct buffer *result);

#endif
