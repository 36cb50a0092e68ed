/* run: shell, script and container. */
#ifndef PAWL_CONNECT_PROCESS_H
#define PAWL_CONNECT_PROCESS_H

#include "programs/connect/call/call.h"

/* As http_run. An exit code that the definition does not ask for fails the step if it is not 0. */
MUST_USE enum pawl_error process_run(struct call *call, struct buffer *output);

#endif
