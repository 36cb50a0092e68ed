/* The functions of rows/find.h that also read the pages of a run. */
#include "workflow/rows/code/pages.h"
#include "workflow/rows/find.h"
#include "workflow/rows/overflow/undo_pages.h"

enum pawl_error find_run(const struct changes *rows, struct id128 run, struct run_row *row_out)
{
    TRY(find_header(rows, run, row_out));
    TRY(undo_pages_merge(rows, run, row_out, &(struct undo_filter){}));
    return pages_merge_all(rows, run, row_out);
}

enum pawl_error find_child(const struct changes *rows, struct id128 parent, struct id128 child,
                           struct id128 *run_out, struct run_row *row_out)
{
    struct request_row request;
    struct run_row row;
    TRY(changes_get_row(rows, TABLE_REQUEST, key_run(rows->arena, child), &schema_request_row,
                        &request));
    if (id128_is_none(request.run)) /* it never began */
        return PAWL_E_NOT_FOUND;
    TRY(find_run(rows, request.run, &row));
    if (!id128_equal(row.parent.run, parent)) /* a fork has the past of another run */
        return PAWL_E_NOT_FOUND;
    *run_out = request.run;
    *row_out = row;
    return PAWL_OK;
}
