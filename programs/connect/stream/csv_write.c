#include "programs/connect/stream/csv_write.h"

#include <csv.h>
#include <ctype.h>

#include "programs/connect/call/values.h"
#include "proto/base/utf8.h"

enum { COLUMNS_MAX = 1000 };

struct writer {
    char delimiter;
    struct buffer *out;
    struct buffer cell;
    struct bytes names[COLUMNS_MAX];
    size_t name_count;
};

/* ---- a cell ---- */

/* Databases return decimals as strings, and a negative one has to remain a number. */
static bool is_number(struct bytes text)
{
    for (size_t i = 1; i < text.size; i++)
        if (!isdigit(text.data[i]) && text.data[i] != '.' && text.data[i] != ',')
            return false;
    return text.data[0] == '-';
}

static bool is_formula(struct bytes text)
{
    size_t at = 0;
    while (at < text.size && text.data[at] <= ' ')
        at++;
    return at < text.size && strchr("=+-@", text.data[at]) != NULL && !is_number(text);
}

/* The reader's spreadsheet may divide cells at another character than this file does. */
static bool needs_quotes(struct bytes text, char delimiter)
{
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] < ' ' || strchr("\",;", text.data[i]) != NULL ||
            text.data[i] == (uint8_t)delimiter)
            return true;
    return text.size > 0 && (text.data[0] == ' ' || text.data[text.size - 1] == ' ');
}

static void text_write(struct writer *writer, size_t index, struct bytes text)
{
    buffer_append(writer->out, &writer->delimiter, index > 0);
    if (text.data == NULL)
        return;
    if (!needs_quotes(text, writer->delimiter)) {
        buffer_append(writer->out, text.data, text.size);
        return;
    }

    const size_t size = csv_write(NULL, 0, text.data, text.size);
    uint8_t *quoted = buffer_extend(writer->out, size);
    if (quoted != NULL)
        (void)csv_write(quoted, size, text.data, text.size);
}

static void string_write(struct writer *writer, size_t index, struct bytes text)
{
    buffer_reset(&writer->cell);
    buffer_append(&writer->cell, "'", is_formula(text));
    buffer_append(&writer->cell, text.data, text.size);
    writer->out->is_failed |= writer->cell.is_failed;
    text_write(writer, index, buffer_bytes(&writer->cell));
}

static void cell_write(struct writer *writer, size_t index, struct bytes value)
{
    struct bytes text;
    if (value_string(value, &text)) {
        string_write(writer, index, text);
        return;
    }

    buffer_reset(&writer->cell);
    if (value_kind_of(value) != VALUE_NULL)
        value_text_append(value, &writer->cell);
    writer->out->is_failed |= writer->cell.is_failed;
    text_write(writer, index, buffer_bytes(&writer->cell));
}

/* ---- the rows ---- */

static enum pawl_error name_add(struct writer *writer, struct bytes name, struct pawl_diag *diag)
{
    for (size_t i = 0; i < writer->name_count; i++)
        if (bytes_equal(writer->names[i], name))
            return PAWL_OK;
    if (writer->name_count == COLUMNS_MAX)
        return diag_fail(diag, PAWL_E_INVALID, "'rows' has more than %d columns", COLUMNS_MAX);

    writer->names[writer->name_count++] = name;
    return PAWL_OK;
}

/* A misspelt name would give an empty column. */
static enum pawl_error column_check(struct bytes rows, struct bytes name, struct pawl_diag *diag)
{
    struct value_cursor rest = elements_of(rows);
    struct bytes row;
    while (element_next(&rest, &row))
        if (value_kind_of(row) != VALUE_MAP || value_map_part(row, name).size > 0)
            return PAWL_OK;

    if (element_count(rows) == 0)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID, "no row has the column '%.*s'",
                     (int)utf8_cut(name, 60).size, (const char *)name.data);
}

static enum pawl_error names_find(struct writer *writer, struct bytes rows, struct bytes columns,
                                  struct pawl_diag *diag)
{
    struct bytes item, name, value;
    if (value_kind_of(columns) == VALUE_NULL) {
        for (struct value_cursor rest = elements_of(rows); element_next(&rest, &item);)
            for (struct value_cursor members = members_of(item);
                 member_next(&members, &name, &value);)
                TRY(name_add(writer, name, diag));
        return PAWL_OK;
    }

    for (struct value_cursor rest = elements_of(columns);
         element_next(&rest, &item) && value_string(item, &name);) {
        TRY(column_check(rows, name, diag));
        TRY(name_add(writer, name, diag));
    }
    if (writer->name_count == 0 || writer->name_count != element_count(columns))
        return diag_fail(diag, PAWL_E_INVALID, "'columns' must be a list of different names");
    return PAWL_OK;
}

static enum pawl_error rows_write(struct writer *writer, struct bytes rows, struct pawl_diag *diag)
{
    struct value_cursor rest = elements_of(rows);
    struct bytes row, cell;
    buffer_append(writer->out, "\xef\xbb\xbf", 3);
    for (size_t i = 0; i < writer->name_count; i++)
        string_write(writer, i, writer->names[i]);
    buffer_append(writer->out, "\r\n", writer->name_count > 0 ? 2 : 0);

    for (size_t number = 0; element_next(&rest, &row); number++) {
        if (!is_structured(row))
            return diag_fail(diag, PAWL_E_INVALID, "rows[%zu] must be a map or a list", number);

        struct value_cursor cells = elements_of(row);
        for (size_t i = 0; element_next(&cells, &cell); i++)
            cell_write(writer, i, cell);
        for (size_t i = 0; i < writer->name_count && value_kind_of(row) == VALUE_MAP; i++)
            cell_write(writer, i, value_map_part(row, writer->names[i]));
        buffer_append(writer->out, "\r\n", 2);
    }
    return writer->out->is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error csv_rows_write(struct bytes rows, struct bytes columns, char delimiter,
                               struct buffer *out, struct pawl_diag *diag)
{
    struct writer writer = {.delimiter = delimiter, .out = out};
    if (value_kind_of(rows) != VALUE_ARRAY)
        return diag_fail(diag, PAWL_E_INVALID, "'rows' must be a list");
    TRY(names_find(&writer, rows, columns, diag));

    const enum pawl_error error = rows_write(&writer, rows, diag);
    buffer_done(&writer.cell);
    return error;
}

enum pawl_error csv_delimiter_read(struct bytes value, char *delimiter, struct pawl_diag *diag)
{
    struct bytes text;
    if (value_kind_of(value) == VALUE_NULL)
        return PAWL_OK;
    if (!value_string(value, &text) || text.size != 1 || text.data[0] == '"' ||
        !(ispunct(text.data[0]) || text.data[0] == '\t'))
        return diag_fail(diag, PAWL_E_INVALID,
                         "'delimiter' must be one punctuation mark, such as \";\", or \"\\t\"");

    *delimiter = (char)text.data[0];
    return PAWL_OK;
}
