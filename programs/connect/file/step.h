/* The steps that read and write files: pawl.file.rows, pawl.file.read and pawl.file.write. */
#ifndef PAWL_CONNECT_FILE_STEP_H
#define PAWL_CONNECT_FILE_STEP_H

#include "programs/connect/call/call.h"

/* Each appends the result of a step. None has an effect: equal bytes are stored only once. */
MUST_USE enum pawl_error file_rows_run(struct call *call, struct buffer *output);
MUST_USE enum pawl_error file_read_run(struct call *call, struct buffer *output);
MUST_USE enum pawl_error file_write_run(struct call *call, struct buffer *output);

#endif
