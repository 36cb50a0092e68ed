/* The response that the error of a failed step carries as its `data`:
 *
 *     { status: 200, body: [{ id: "a" }, { error: "DUPLICATE" }], failedItems: [1] }
 *
 * A `catch` needs a code from it, and an operator needs to know what a batch has done. An error
 * holds only ERROR_DATA_BYTES_MAX, so a larger body keeps its structure, and loses the ends of its
 * lists and strings. If it may be the only record of a write, it also becomes a file.
 *
 * The body is masked after it is parsed, so that no escape hides a secret, and before it is cut, so
 * that no part of one remains. */
#ifndef PAWL_CONNECT_RESPONSE_DATA_H
#define PAWL_CONNECT_RESPONSE_DATA_H

#include "programs/connect/call/call.h"

/* Adds `call->response`, if there is one, to `call->problem`, which is otherwise complete. */
void response_data_attach(struct call *call);

#endif
