/* Files inside a JSON body. With `embedFiles: true`, each { $base64: FILE } is sent as the file's
 * bytes in a base64 string. The argument keeps data of that shape from sending a file unasked. */
#ifndef PAWL_CONNECT_HTTP_EMBEDDED_H
#define PAWL_CONNECT_HTTP_EMBEDDED_H

#include "programs/connect/http/request.h"

/* Makes the body a stream, so that the size of the files does not matter. */
MUST_USE enum pawl_error embedded_body_set(struct call *call, struct request *request,
                                           struct bytes body);
/* For any other body: fails or warns if it would send a reference where the file was meant. */
MUST_USE enum pawl_error embedded_absence_check(struct call *call, struct bytes body);

#endif
