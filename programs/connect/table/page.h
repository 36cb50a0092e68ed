/* One page of the rows of a CSV or JSON Lines file.
 *
 * The first page reads the whole file, so that a bad row fails an import before it has begun. Its
 * cursor carries what was found, and each later page reads only its own bytes. */
#ifndef PAWL_CONNECT_TABLE_PAGE_H
#define PAWL_CONNECT_TABLE_PAGE_H

#include "programs/connect/table/layout.h"

struct page_request {
    struct byte_source source;
    struct bytes file_id; /* a cursor is valid only for the same one */
    bool is_json_lines;
    struct layout_wishes wishes;
    const char *encoding; /* NULL: not stated */
    struct bytes media_type;
    uint32_t rows_max;
    bool takes_short_rows;   /* their missing cells are null */
    struct pawl_diag *doubt; /* optional: gets a doubt about the header */
    struct bytes after;      /* the cursor of the previous page; empty or null: this is the first */
};

/* Appends { rows, after, total, columns, encoding }. Returns PAWL_E_INVALID with the cause and its
 * line, or an error of the source. */
MUST_USE enum pawl_error page_read(const struct page_request *request, struct buffer *out,
                                   struct pawl_diag *diag);

#endif
