/* The files of a shell command or a script: `inputs` appear in its folder, and `outputs` are stored
 * from there. */
#ifndef PAWL_CONNECT_FILE_FOLDER_H
#define PAWL_CONNECT_FILE_FOLDER_H

#include "programs/connect/call/call.h"

/* Returns true if the step has `inputs` or `outputs`. */
bool folder_is_needed(const struct call *call);
/* Writes the inputs, of at most `bytes_max` together, and checks that outputs can be stored. */
MUST_USE enum pawl_error folder_fill(struct call *call, const char *folder, uint64_t bytes_max);
/* Stores the outputs, and appends a map from their names to their references. */
MUST_USE enum pawl_error folder_collect(struct call *call, const char *folder, struct buffer *out);

#endif
