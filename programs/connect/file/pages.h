/* Reads the rows of a file that a step names, a page at a time. */
#ifndef PAWL_CONNECT_FILE_PAGES_H
#define PAWL_CONNECT_FILE_PAGES_H

#include "programs/connect/stream/upload.h"
#include "programs/connect/table/page.h"

enum { PAGE_ROWS_MAX = 10000 };

/* Appends a page, or fails the call. It supplies the request's source, and takes the format from
 * the argument `format` or else from the file. A doubt about the header stops the run. */
MUST_USE enum pawl_error pages_next(struct call *call, const struct upload *upload,
                                    struct page_request request, struct buffer *out);

#endif
