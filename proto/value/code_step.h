/* Reads the definitions that the SDKs generate for workflows written as code, so that tools can
 * show the user's steps and source lines instead of the generated loop.
 *
 * The names of generated tasks start with "pawl-". A code step asks the function for its next
 * operation, and its output names the source line of the tasks that follow.
 */
#ifndef PAWL_PROTO_CODE_STEP_H
#define PAWL_PROTO_CODE_STEP_H

#include "proto/base/bytes.h"

#define CODE_STEP_PATH "/do/0/pawl-code"

enum { CODE_SOURCE_BYTES = 96, CODE_LABEL_BYTES = 384 };

/* A zeroed one describes a run that is not known to be code. */
struct code_position {
    bool is_code;
    char source[CODE_SOURCE_BYTES]; /* FILE:LINE; empty before the first operation */
};

bool code_is_generated(struct bytes definition);
/* Returns whether a task of a generated definition is scaffolding. */
bool code_is_scaffolding(struct bytes path);
/* Takes the line from a code step's output or a run's variables. Returns false for other values. */
bool code_position_read(struct code_position *position, struct bytes value);
/* Follows a history event. Returns true if it has updated the position. */
bool code_position_follow(struct code_position *position, struct bytes event, struct bytes path,
                          struct bytes value);
/* Returns a label such as "payment.charge (FILE:LINE)". `remark` may be empty. */
struct bytes code_label(struct bytes path, const char *remark, char out[CODE_LABEL_BYTES]);

#endif
