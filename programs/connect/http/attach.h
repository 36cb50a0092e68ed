/* The files of a request: the argument `file` is its body, and `files` are fields of a multipart
 * form, whose other fields are in `body`. */
#ifndef PAWL_CONNECT_HTTP_ATTACH_H
#define PAWL_CONNECT_HTTP_ATTACH_H

#include "programs/connect/http/request.h"

/* Call this after the step's headers are added, and before its body is set. */
MUST_USE enum pawl_error attach_files(struct call *call, struct request *request);

#endif
