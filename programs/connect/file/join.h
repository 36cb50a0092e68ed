/* pawl.file.write with `from`: the rows of several files become one file, a page at a time. */
#ifndef PAWL_CONNECT_FILE_JOIN_H
#define PAWL_CONNECT_FILE_JOIN_H

#include "programs/connect/call/call.h"

/* Appends the reference, or fails the call. */
MUST_USE enum pawl_error join_run(struct call *call, struct buffer *output);

#endif
