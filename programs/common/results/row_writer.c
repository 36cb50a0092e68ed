#include "programs/common/results/row_writer.h"

#include <csv.h>
#include <ctype.h>
#include <inttypes.h>
#include <strings.h>

#include "programs/common/resources/document.h"
#include "programs/common/results/file_name.h"
#include "proto/text/json.h"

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

static void text_write(struct row_writer *writer, size_t index, struct bytes text)
{
    buffer_append(&writer->text, &writer->delimiter, index > 0);
    if (text.data == NULL)
        return;
    if (!needs_quotes(text, writer->delimiter)) {
        buffer_append(&writer->text, text.data, text.size);
        return;
    }

    const size_t size = csv_write(NULL, 0, text.data, text.size);
    uint8_t *quoted = buffer_extend(&writer->text, size);
    if (quoted != NULL)
        (void)csv_write(quoted, size, text.data, text.size);
}

static void string_write(struct row_writer *writer, size_t index, struct bytes text)
{
    const bool is_protected = !writer->is_exact && is_formula(text);
    writer->has_protected_cell |= is_protected;
    buffer_reset(&writer->cell);
    buffer_append(&writer->cell, "'", is_protected);
    buffer_append(&writer->cell, text.data, text.size);
    writer->text.is_failed |= writer->cell.is_failed;
    text_write(writer, index, buffer_bytes(&writer->cell));
}

static void cell_write(struct row_writer *writer, size_t index, struct bytes value)
{
    struct bytes text;
    if (value_string(value, &text)) {
        string_write(writer, index, text);
        return;
    }

    buffer_reset(&writer->cell);
    if (value_kind_of(value) != VALUE_NULL)
        json_write(value, JSON_COMPACT, &writer->cell);
    writer->text.is_failed |= writer->cell.is_failed;
    text_write(writer, index, buffer_bytes(&writer->cell));
}

/* ---- the columns ---- */

/* Most rows have the order of the header, so the search starts at the `expected` index. */
static struct row_column *column_find(struct row_writer *writer, struct bytes name, size_t expected)
{
    for (size_t i = 0; i < writer->column_count; i++) {
        struct row_column *column = &writer->columns[(expected + i) % writer->column_count];
        if (bytes_equal(column->name, name))
            return column;
    }
    return NULL;
}

static enum pawl_error column_note(struct row_writer *writer, struct bytes name, size_t expected,
                                   struct pawl_diag *diag)
{
    struct row_column *column = column_find(writer, name, expected);
    if (column != NULL)
        column->is_present = true;
    if (column != NULL || writer->has_fixed_columns || writer->is_json_lines)
        return PAWL_OK;
    if (writer->column_count == ROW_WRITER_COLUMNS_MAX)
        return diag_fail(diag, PAWL_E_INVALID, "the rows have more than %d columns",
                         ROW_WRITER_COLUMNS_MAX);

    const char *copy = arena_string(&writer->arena, name);
    if (copy == NULL)
        return PAWL_E_NO_MEMORY;
    writer->columns[writer->column_count++] = (struct row_column){bytes_of(copy, name.size), true};
    return PAWL_OK;
}

enum pawl_error row_writer_declare(struct row_writer *writer, struct bytes name,
                                   struct pawl_diag *diag)
{
    return column_note(writer, name, 0, diag);
}

enum pawl_error row_writer_survey(struct row_writer *writer, struct bytes row,
                                  struct pawl_diag *diag)
{
    struct node_pair pair;
    size_t index = 0;
    writer->has_maps |= value_kind_of(row) == VALUE_MAP;
    writer->has_lists |= value_kind_of(row) == VALUE_ARRAY;

    EACH_PAIR (pair, row)
        TRY(column_note(writer, pair.key, index++, diag));
    return PAWL_OK;
}

static enum pawl_error columns_fix(struct row_writer *writer, struct bytes columns,
                                   struct pawl_diag *diag)
{
    struct bytes item, name;
    EACH_ELEMENT (item, columns)
        if (value_string(item, &name))
            TRY(row_writer_declare(writer, name, diag));
    if (writer->column_count == 0 || writer->column_count != node_elements_of(columns).left)
        return diag_fail(diag, PAWL_E_INVALID, "'columns' must be a list of different names");

    writer->has_fixed_columns = true;
    for (size_t i = 0; i < writer->column_count; i++)
        writer->columns[i].is_present = false;
    return PAWL_OK;
}

/* ---- the rows ---- */

enum pawl_error row_writer_begin(struct row_writer *writer, struct pawl_diag *diag)
{
    if (writer->is_json_lines)
        return PAWL_OK;

    buffer_append(&writer->text, "\xef\xbb\xbf", writer->is_exact ? 0 : 3);
    for (size_t i = 0; i < writer->column_count; i++) {
        const struct row_column *column = &writer->columns[i];
        /* A misspelt name would give an empty column. */
        if (!column->is_present && writer->has_maps && !writer->has_lists)
            return diag_fail(diag, PAWL_E_INVALID, "no row has the column '%.*s'",
                             TEXT_OF(column->name));
        string_write(writer, i, column->name);
    }
    buffer_append(&writer->text, "\r\n", writer->column_count > 0 ? 2 : 0);
    return writer->text.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static void csv_row_write(struct row_writer *writer, struct bytes row)
{
    const size_t start = writer->text.size;
    struct bytes cell;
    size_t index = 0;
    EACH_ELEMENT (cell, row)
        cell_write(writer, index++, cell);

    struct node_pairs pairs = node_pairs_of(row);
    for (size_t i = 0; i < writer->column_count && value_kind_of(row) == VALUE_MAP; i++) {
        const struct bytes name = writer->columns[i].name;
        struct node_pair pair;
        const bool is_in_order = node_pair_next(&pairs, &pair) && bytes_equal(pair.key, name);
        cell_write(writer, i, is_in_order ? pair.value : value_map_part(row, name));
    }

    /* Readers take a blank line for the end of a title, or drop it. */
    if (writer->text.size == start && (index == 1 || writer->column_count == 1))
        buffer_append(&writer->text, "\"\"", 2);
    buffer_append(&writer->text, "\r\n", 2);
}

enum pawl_error row_writer_add(struct row_writer *writer, struct bytes row, struct pawl_diag *diag)
{
    if (writer->is_json_lines) {
        json_write(row, JSON_COMPACT, &writer->text);
        buffer_append(&writer->text, "\n", 1);
    } else if (value_kind_of(row) == VALUE_MAP || value_kind_of(row) == VALUE_ARRAY) {
        csv_row_write(writer, row);
    } else {
        return diag_fail(diag, PAWL_E_INVALID, "rows[%" PRIu64 "] must be a map or a list",
                         writer->row_count);
    }

    writer->row_count++;
    return writer->text.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

enum pawl_error row_writer_add_all(struct row_writer *writer, struct bytes rows,
                                   struct pawl_diag *diag)
{
    struct bytes row;
    if (value_kind_of(rows) != VALUE_ARRAY)
        return diag_fail(diag, PAWL_E_INVALID, "'rows' must be a list");

    EACH_ELEMENT (row, rows)
        TRY(row_writer_survey(writer, row, diag));
    TRY(row_writer_begin(writer, diag));
    EACH_ELEMENT (row, rows)
        TRY(row_writer_add(writer, row, diag));
    return PAWL_OK;
}

/* ---- the options ---- */

static bool has_suffix(struct bytes text, const char *suffix)
{
    const size_t size = strlen(suffix);
    return text.size >= size &&
           strncasecmp((const char *)text.data + text.size - size, suffix, size) == 0;
}

bool name_is_json_lines(struct bytes name)
{
    return has_suffix(name, ".jsonl") || has_suffix(name, ".ndjson");
}

enum pawl_error row_writer_init(struct row_writer *writer, struct bytes options,
                                struct pawl_diag *diag)
{
    const struct bytes columns = value_member(options, "columns"),
                       exact = value_member(options, "exact");
    const struct bytes delimiter = value_member(options, "delimiter");
    const bool has_columns = value_kind_of(columns) != VALUE_NULL;
    *writer = (struct row_writer){.delimiter = ','};
    writer->is_json_lines = name_is_json_lines(value_map_string(options, BYTES_LITERAL("name")));

    if (exact.size > 0 && !value_boolean(exact, &writer->is_exact))
        return diag_fail(diag, PAWL_E_INVALID, "'exact' must be true or false");
    if (writer->is_json_lines && (has_columns || value_kind_of(delimiter) != VALUE_NULL))
        return diag_fail(diag, PAWL_E_INVALID,
                         "the name selects JSON Lines, which has no 'columns' or 'delimiter'");

    TRY(csv_delimiter_read(delimiter, &writer->delimiter, diag));
    TRY(file_name_check_rows(options, diag));
    return has_columns ? columns_fix(writer, columns, diag) : PAWL_OK;
}

struct bytes row_writer_media_type(const struct row_writer *writer)
{
    return bytes_string(writer->is_json_lines ? "application/x-ndjson" : "text/csv; charset=utf-8");
}

void row_writer_done(struct row_writer *writer)
{
    buffer_done(&writer->text);
    buffer_done(&writer->cell);
    arena_done(&writer->arena);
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
