/* Recognises the definitions that the SDKs up to 0.8.0 have generated for workflows with `uses`.
 * Their open runs finish on a worker with such an SDK.
 *
 * The names of generated tasks start with "pawl-". A code step asks the function for its next
 * operation, and has no effect.
 */
#ifndef PAWL_PROTO_CODE_STEP_H
#define PAWL_PROTO_CODE_STEP_H

#include "proto/base/bytes.h"

#define CODE_STEP_PATH "/do/0/pawl-code"

bool code_is_generated(struct bytes definition);
/* Returns whether a task of a generated definition is scaffolding. */
bool code_is_scaffolding(struct bytes path);

#endif
