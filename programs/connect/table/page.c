#include "programs/connect/table/page.h"

#include <inttypes.h>

#include "programs/common/rules/numbers.h"
#include "programs/connect/call/values.h"
#include "proto/base/limits.h"
#include "proto/base/utf8.h"

/* A definition can hold a page twice in one value, and add to it. */
enum { PAGE_BYTES_MAX = VALUE_BYTES_MAX / 4 };
enum { MESSAGE_CELLS_MAX = 2 }; /* a sentence can have a comma */

struct row_width {
    uint64_t line;
    uint32_t count; /* of its cells, also the empty ones */
};

struct reader {
    const struct page_request *request;
    struct pawl_diag *diag;
    struct lines lines;
    struct layout layout;
    uint32_t named_count; /* of the columns */

    struct row_width first; /* of the file; zeroed until that row is read */
    struct record record;
    struct buffer row; /* the latest; empty at the end of the file */

    struct buffer rows; /* of the page */
    size_t count;
    struct line_position end; /* of the page */
    uint64_t earlier_count, total;
};

/* ---- a row ---- */

static enum pawl_error ragged_reject(const struct reader *reader, uint64_t line, uint32_t count)
{
    const struct layout *layout = &reader->layout;
    const char *remedy = count < layout->count ? "; 'shortRows: true' accepts such a row" : "";
    if (layout->header_line == 0)
        return diag_fail(reader->diag, PAWL_E_INVALID,
                         "line %" PRIu64 " has %u cells, but the first row has %u%s", line, count,
                         layout->count, remedy);
    return diag_fail(reader->diag, PAWL_E_INVALID,
                     "line %" PRIu64 " has %u cell%s, but the header in line %" PRIu64 " has %u; "
                     "correct the row, or set 'header' or 'delimiter'%s",
                     line, count, count == 1 ? "" : "s", layout->header_line, layout->count,
                     remedy);
}

/* Some programs end every row with a delimiter. If only some rows are wider than the header, a
 * delimiter without quotes may have shifted their values into an empty last column. */
static enum pawl_error shift_check(struct reader *reader, struct row_width row)
{
    if (reader->first.count == 0)
        reader->first = row;

    const uint32_t padded_count = reader->layout.padded_count;
    const struct row_width wider = row.count > reader->first.count ? row : reader->first;
    if (row.count == reader->first.count || padded_count == 0 || wider.count <= padded_count)
        return PAWL_OK;
    return ragged_reject(reader, wider.line, wider.count);
}

static enum pawl_error csv_row_read(struct reader *reader)
{
    const struct layout *layout = &reader->layout;
    TRY(record_next(&reader->lines, layout->delimiter, &reader->record, reader->diag));
    const struct record_size size = reader->record.size;
    if (size.count == 0)
        return PAWL_OK;

    const uint64_t line = reader->record.start.count + 1;
    const bool is_short = size.count < layout->count;
    const bool is_checked = value_kind_of(reader->request->after) != VALUE_NULL; /* by page 1 */
    if (is_short && !reader->request->takes_short_rows && !is_checked)
        return ragged_reject(reader, line, size.count);
    if (size.extent > layout->count)
        return ragged_reject(reader, line, size.extent);
    if (!is_short)
        TRY(shift_check(reader, (struct row_width){line, size.count}));

    struct value_cursor names = value_cursor_of(buffer_bytes(&layout->names));
    struct value_cursor cells = value_cursor_of(buffer_bytes(&reader->record.cells));
    pack_map(&reader->row, reader->named_count);
    for (uint32_t i = 0; i < layout->count; i++) {
        const struct bytes name = cell_next(&names), cell = cell_next(&cells);
        if (name.size == 0 && cell.size > 0)
            return diag_fail(reader->diag, PAWL_E_INVALID,
                             "line %" PRIu64 " has a value in column %u, which has no name in line "
                             "%" PRIu64 "; set 'header' to the line of the names, and such a "
                             "column is named by its letter",
                             line, i + 1, layout->header_line);
        if (name.size == 0)
            continue;

        pack_string(&reader->row, name);
        if (i < size.count)
            pack_string(&reader->row, cell);
        else
            pack_null(&reader->row);
    }
    return PAWL_OK;
}

static bool is_blank(struct bytes line)
{
    for (size_t i = 0; i < line.size; i++)
        if (line.data[i] != ' ' && line.data[i] != '\t')
            return false;
    return true;
}

static enum pawl_error json_row_read(struct reader *reader)
{
    static const struct value_limits limits = {ROW_BYTES_MAX, VALUE_DEPTH_MAX - 2, UINT32_MAX};
    struct pawl_diag cause = {0};
    struct bytes line;
    do
        TRY(lines_next(&reader->lines, &line, reader->diag));
    while (line.data != NULL && is_blank(line));
    if (line.data == NULL)
        return PAWL_OK;

    const enum pawl_error error = numbers_json_read(line, &limits, &reader->row, NULL, &cause);
    if (error == PAWL_OK || error == PAWL_E_NO_MEMORY)
        return error;
    return diag_fail(reader->diag, PAWL_E_INVALID, "line %" PRIu64 " is not one JSON value: %s",
                     reader->lines.next.count, cause.text);
}

static enum pawl_error row_read(struct reader *reader)
{
    buffer_reset(&reader->row);
    TRY(reader->request->is_json_lines ? json_row_read(reader) : csv_row_read(reader));

    if (reader->row.size > ROW_BYTES_MAX)
        return diag_fail(reader->diag, PAWL_E_INVALID, "the row at line %" PRIu64 " exceeds %d KiB",
                         reader->lines.next.count, ROW_BYTES_MAX >> 10);
    return reader->row.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

/* ---- a page ---- */

/* Ends with the row after the page in `row`. */
static enum pawl_error page_fill(struct reader *reader)
{
    struct value_cursor names = value_cursor_of(buffer_bytes(&reader->layout.names));
    for (uint32_t i = 0; i < reader->layout.count; i++)
        reader->named_count += cell_next(&names).size > 0;

    for (;;) {
        reader->end = reader->lines.next;
        TRY(row_read(reader));
        const bool is_full = reader->count == reader->request->rows_max ||
                             reader->rows.size + reader->row.size > PAGE_BYTES_MAX;
        if (reader->row.size == 0 || (is_full && reader->count > 0))
            return reader->rows.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;

        buffer_append(&reader->rows, reader->row.data, reader->row.size);
        reader->count++;
    }
}

static enum pawl_error first_page_read(struct reader *reader)
{
    const struct page_request *request = reader->request;
    TRY(lines_begin(&reader->lines, request->encoding, request->media_type, reader->diag));
    if (!request->is_json_lines)
        TRY(layout_find(&reader->lines, request->wishes, &reader->layout, reader->diag));
    TRY(page_fill(reader));

    for (reader->total = reader->count; reader->row.size > 0; reader->total++)
        TRY(row_read(reader));
    return PAWL_OK;
}

/* ---- the cursor ---- */

static bool number_get(struct bytes cursor, const char *key, uint64_t *number_out)
{
    int64_t number = -1;
    (void)value_integer(value_map_part(cursor, bytes_string(key)), &number);
    *number_out = (uint64_t)number;
    return number >= 0;
}

static bool cursor_read(struct reader *reader, struct bytes cursor)
{
    const struct bytes encoding = value_map_string(cursor, KEY("encoding"));
    const struct bytes delimiter = value_map_string(cursor, KEY("delimiter"));
    struct layout *layout = &reader->layout;
    if (!bytes_equal(value_map_string(cursor, KEY("file")), reader->request->file_id) ||
        encoding.size == 0 || encoding.size >= ENCODING_BYTES)
        return false;
    memcpy(reader->lines.encoding, encoding.data, encoding.size);
    layout->delimiter = (char)(delimiter.size > 0 ? delimiter.data[0] : DELIMITER_NONE);

    struct value_cursor names = elements_of(value_map_part(cursor, KEY("names")));
    for (struct bytes name; element_next(&names, &name); layout->count++) {
        if (value_kind_of(name) != VALUE_STRING)
            return false;
        pack_value(&layout->names, name);
    }
    return !layout->names.is_failed && number_get(cursor, "offset", &reader->lines.next.offset) &&
           number_get(cursor, "line", &reader->lines.next.count) &&
           number_get(cursor, "rows", &reader->earlier_count) &&
           number_get(cursor, "total", &reader->total);
}

static void cursor_pack(const struct reader *reader, struct buffer *out)
{
    const struct layout *layout = &reader->layout;
    pack_map(out, 8);
    pack_pair_string(out, "file", reader->request->file_id);
    pack_pair_unsigned(out, "offset", reader->end.offset);
    pack_pair_unsigned(out, "line", reader->end.count);
    pack_pair_unsigned(out, "rows", reader->earlier_count + reader->count);
    pack_pair_unsigned(out, "total", reader->total);
    pack_pair_string(out, "encoding", bytes_string(reader->lines.encoding));
    pack_pair_string(out, "delimiter",
                     bytes_of(&layout->delimiter, layout->delimiter != DELIMITER_NONE));
    pack_text(out, "names");
    pack_array(out, layout->count);
    buffer_append(out, layout->names.data, layout->names.size);
}

static enum pawl_error later_page_read(struct reader *reader)
{
    if (!cursor_read(reader, reader->request->after))
        return diag_fail(reader->diag, PAWL_E_INVALID,
                         "'after' is not the cursor of a page of this file");
    return page_fill(reader);
}

static void result_pack(const struct reader *reader, struct buffer *out)
{
    pack_map(out, 5);
    pack_text(out, "rows");
    pack_array(out, (uint32_t)reader->count);
    buffer_append(out, reader->rows.data, reader->rows.size);

    pack_text(out, "after");
    if (reader->count > 0 && reader->earlier_count + reader->count < reader->total)
        cursor_pack(reader, out);
    else
        pack_null(out);
    pack_pair_unsigned(out, "total", reader->total);

    struct value_cursor names = value_cursor_of(buffer_bytes(&reader->layout.names));
    pack_text(out, "columns");
    pack_array(out, reader->named_count);
    for (uint32_t i = 0; i < reader->layout.count; i++) {
        const struct bytes name = cell_next(&names);
        if (name.size > 0)
            pack_string(out, name);
    }
    pack_pair_string(out, "encoding", bytes_string(reader->lines.encoding));
}

/* A service's message, such as "Report is not ready yet", has the shape of a header. */
static void doubt_report(const struct reader *reader, struct pawl_diag *doubt)
{
    const struct layout_wishes wishes = reader->request->wishes;
    struct value_cursor names = value_cursor_of(buffer_bytes(&reader->layout.names));
    const struct bytes name = utf8_cut(cell_next(&names), 60);
    *doubt = reader->layout.doubt;

    if (doubt->text[0] == '\0' && reader->total == 0 && wishes.header == HEADER_UNKNOWN &&
        wishes.first_column.size == 0 && reader->layout.count > 0 &&
        reader->layout.count <= MESSAGE_CELLS_MAX)
        (void)diag_fail(doubt, PAWL_E_INVALID,
                        "there are no rows, and \"%.*s\" may be a message instead of a header",
                        (int)name.size, (const char *)name.data);
}

enum pawl_error page_read(const struct page_request *request, struct buffer *out,
                          struct pawl_diag *diag)
{
    struct reader reader = {
        .request = request, .diag = diag, .lines = {.source = &request->source}};
    const enum pawl_error error = value_kind_of(request->after) == VALUE_NULL
                                      ? first_page_read(&reader)
                                      : later_page_read(&reader);
    if (error == PAWL_OK)
        result_pack(&reader, out);
    if (error == PAWL_OK && request->doubt != NULL)
        doubt_report(&reader, request->doubt);

    lines_done(&reader.lines);
    buffer_done(&reader.layout.names);
    buffer_done(&reader.record.cells);
    buffer_done(&reader.row);
    buffer_done(&reader.rows);
    return error;
}
