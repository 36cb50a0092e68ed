#include "programs/connect/file/join.h"

#include "programs/common/resources/document.h"
#include "programs/common/results/row_file.h"
#include "programs/connect/call/values.h"
#include "programs/connect/file/pages.h"

struct join {
    struct call *call;
    struct row_file file;
    struct buffer page, cursor;
    struct pawl_diag diag;
};

typedef enum pawl_error (*page_visit)(struct join *join, struct bytes page);

static enum pawl_error page_survey(struct join *join, struct bytes page)
{
    struct bytes item, name;

    /* A CSV file has columns even without rows. */
    EACH_ELEMENT (item, value_member(page, "columns"))
        if (value_string(item, &name))
            TRY(row_writer_declare(&join->file.rows, name, &join->diag));
    EACH_ELEMENT (item, value_member(page, "rows"))
        TRY(row_writer_survey(&join->file.rows, item, &join->diag));
    return PAWL_OK;
}

static enum pawl_error page_write(struct join *join, struct bytes page)
{
    struct bytes row;

    EACH_ELEMENT (row, value_member(page, "rows"))
        TRY(row_file_add(&join->file, row, &join->diag));
    return PAWL_OK;
}

static enum pawl_error file_visit(struct join *join, struct bytes value, page_visit visit)
{
    const struct upload *upload;
    struct page_request request = {.rows_max = PAGE_ROWS_MAX};
    TRY(upload_read(join->call, value, "an item of 'from'", &upload));

    do {
        buffer_reset(&join->page);
        TRY(pages_next(join->call, upload, request, &join->page));
        TRY(visit(join, buffer_bytes(&join->page)));

        buffer_reset(&join->cursor);
        pack_value(&join->cursor, value_member(buffer_bytes(&join->page), "after"));
        if (join->cursor.is_failed)
            return PAWL_E_NO_MEMORY;
        request.after = buffer_bytes(&join->cursor);
    } while (value_kind_of(request.after) != VALUE_NULL);
    return PAWL_OK;
}

static enum pawl_error files_visit(struct join *join, page_visit visit)
{
    const struct bytes from = value_member(join->call->arguments, "from");
    struct bytes item;
    if (value_kind_of(from) != VALUE_ARRAY)
        return file_visit(join, from, visit);

    EACH_ELEMENT (item, from)
        TRY(file_visit(join, item, visit));
    return PAWL_OK;
}

static enum pawl_error files_join(struct join *join, struct buffer *output)
{
    struct call *call = join->call;
    TRY(row_file_open(&join->file, call->connector->store, upload_space(call), call->arguments,
                      &join->diag));

    /* The header comes first, but even the last row can add a column. */
    if (!join->file.rows.is_json_lines)
        TRY(files_visit(join, page_survey));
    TRY(row_writer_begin(&join->file.rows, &join->diag));

    TRY(files_visit(join, page_write));
    return row_file_commit(&join->file, output, &join->diag);
}

enum pawl_error join_run(struct call *call, struct buffer *output)
{
    struct join join = {.call = call};
    if (value_kind_of(value_member(call->arguments, "name")) != VALUE_STRING)
        return call_refuse(call, "configuration", "'name' must be a string");

    const enum pawl_error error = files_join(&join, output);
    row_file_close(&join.file);
    buffer_done(&join.page);
    buffer_done(&join.cursor);

    if (error == PAWL_E_INVALID)
        return call_refuse(call, "configuration", "%s", join.diag.text);
    return error == PAWL_E_EXPRESSION ? error : store_check(call, error, &join.diag);
}
