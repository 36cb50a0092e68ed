#include "programs/connect/mail/table.h"

#include "programs/connect/call/values.h"
#include "programs/connect/call/warning.h"

enum { COLUMNS_MAX = 20, ROWS_MAX = 1000, BODY_BYTES_MAX = 4 << 20 };

#define CELL_STYLE "padding:4px 12px;border-bottom:1px solid #ccc;vertical-align:top;text-align:"

struct table_column {
    struct bytes field, title, currency;
    bool is_numeric, is_in_a_row;
};

struct table {
    struct table_column columns[COLUMNS_MAX];
    uint32_t count;
    struct bytes rows;
};

static void put(struct buffer *out, const char *text)
{
    buffer_append(out, text, strlen(text));
}

static bool is_number(struct bytes value)
{
    const enum value_kind kind = value.size > 0 ? value_kind_of(value) : VALUE_NULL;
    return kind == VALUE_INTEGER || kind == VALUE_UNSIGNED || kind == VALUE_FLOAT;
}

static enum pawl_error column_read(struct call *call, struct bytes given, struct table_column *out)
{
    struct bytes name, value;
    *out = (struct table_column){.is_numeric = false};
    for (struct value_cursor members = members_of(given); member_next(&members, &name, &value);) {
        struct bytes *text = bytes_equal(name, KEY("field"))      ? &out->field
                             : bytes_equal(name, KEY("title"))    ? &out->title
                             : bytes_equal(name, KEY("currency")) ? &out->currency
                                                                  : NULL;
        if (text == NULL || !value_string(value, text))
            return call_refuse(call, "configuration",
                               "a column of 'table' has the strings field, title and currency, and "
                               "cannot have this '%s'",
                               call_quote(call, name));
    }
    if (out->field.size == 0)
        return call_refuse(call, "configuration", "each column of 'table' needs a 'field'");

    if (out->title.size == 0)
        out->title = out->field;
    return PAWL_OK;
}

/* A field that no row has may be optional or misspelt. Only a table without any cell is surely a
 * mistake. */
static enum pawl_error fields_check(struct call *call, const struct table *table)
{
    bool has_cell = false;
    for (uint32_t i = 0; i < table->count; i++)
        has_cell |= table->columns[i].is_in_a_row;
    if (!has_cell)
        return call_refuse(call, "configuration",
                           "no row of 'table' has the field '%s', or that of any other column; no "
                           "mail was sent; correct the columns",
                           call_quote(call, table->columns[0].field));

    for (uint32_t i = 0; i < table->count; i++) {
        const struct table_column *column = &table->columns[i];
        if (!column->is_in_a_row)
            call_warn(call,
                      "no row of a mail's 'table' has the field '%s', so its column is empty; "
                      "correct the column, or set the field to null in the rows",
                      call_quote(call, column->field));
    }
    return PAWL_OK;
}

static enum pawl_error table_read(struct call *call, struct bytes given, struct table *table)
{
    const struct bytes columns = value_map_part(given, KEY("columns"));
    struct bytes each;
    table->rows = value_map_part(given, KEY("rows"));
    if (element_count(columns) == 0 || element_count(columns) > COLUMNS_MAX)
        return call_refuse(call, "configuration", "'table' needs 1 to %d 'columns'", COLUMNS_MAX);
    if (table->rows.size == 0 || value_kind_of(table->rows) != VALUE_ARRAY ||
        element_count(table->rows) > ROWS_MAX)
        return call_refuse(call, "configuration", "'table' needs a list of at most %d 'rows'",
                           ROWS_MAX);

    for (struct value_cursor at = elements_of(columns); element_next(&at, &each);)
        TRY(column_read(call, each, &table->columns[table->count++]));
    for (struct value_cursor at = elements_of(table->rows); element_next(&at, &each);) {
        if (value_kind_of(each) != VALUE_MAP)
            return call_refuse(call, "configuration", "each row of 'table' must be an object");
        for (uint32_t i = 0; i < table->count; i++) {
            const struct bytes cell = value_map_part(each, table->columns[i].field);
            table->columns[i].is_numeric |= is_number(cell);
            table->columns[i].is_in_a_row |= cell.size > 0;
        }
    }
    return element_count(table->rows) > 0 ? fields_check(call, table) : PAWL_OK;
}

/* An amount gets at least two decimals, and is never rounded. */
static void cell_write(const struct table_column *column, struct bytes row, struct buffer *out)
{
    const struct bytes value = value_map_part(row, column->field);
    const size_t begin = out->size;
    bool truth;
    if (value.size == 0 || value_kind_of(value) == VALUE_NULL)
        return;
    if (value_boolean(value, &truth)) {
        put(out, truth ? "Yes" : "No");
        return;
    }

    value_text_append(value, out);
    if (column->currency.size == 0 || out->is_failed)
        return;
    if (is_number(value) && memchr(out->data + begin, 'e', out->size - begin) == NULL) {
        const uint8_t *point = memchr(out->data + begin, '.', out->size - begin);
        put(out, point == NULL ? ".00" : point + 2 == out->data + out->size ? "0" : "");
    }
    put(out, " ");
    buffer_append(out, column->currency.data, column->currency.size);
}

static void html_escape(struct bytes text, struct buffer *out)
{
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t c = text.data[i];
        const char *entity = c == '&'    ? "&amp;"
                             : c == '<'  ? "&lt;"
                             : c == '>'  ? "&gt;"
                             : c == '\n' ? "<br>\n"
                                         : NULL;
        if (entity != NULL)
            put(out, entity);
        else
            buffer_append(out, &c, 1);
    }
}

static void html_cell_write(const struct table_column *column, bool is_header, struct bytes text,
                            struct buffer *html)
{
    put(html, is_header ? "<th scope=\"col\" style=\"" CELL_STYLE : "<td style=\"" CELL_STYLE);
    put(html, column->is_numeric ? "right\">" : "left\">");
    html_escape(text, html);
    put(html, is_header ? "</th>" : "</td>");
}

/* The text has a line for each row, because many readers show it in a proportional font. */
static void row_write(const struct table *table, struct bytes row, struct buffer *text,
                      struct buffer *html)
{
    put(text, "- ");
    put(html, "<tr>");
    for (uint32_t i = 0; i < table->count; i++) {
        const struct table_column *column = &table->columns[i];
        put(text, i > 0 ? "; " : "");
        buffer_append(text, column->title.data, column->title.size);
        put(text, ": ");

        const size_t begin = text->size;
        cell_write(column, row, text);
        if (text->is_failed)
            return;
        html_cell_write(column, false, bytes_of(text->data + begin, text->size - begin), html);
    }
    put(text, "\n");
    put(html, "</tr>\n");
}

static void body_write(const struct table *table, struct bytes introduction, struct buffer *text,
                       struct buffer *html)
{
    struct bytes row;
    if (introduction.size > 0) {
        buffer_append(text, introduction.data, introduction.size);
        put(text, introduction.data[introduction.size - 1] == '\n' ? "\n" : "\n\n");
        put(html, "<p>");
        html_escape(introduction, html);
        put(html, "</p>\n");
    }

    put(html, "<table style=\"border-collapse:collapse\">\n<tr>");
    for (uint32_t i = 0; i < table->count; i++)
        html_cell_write(&table->columns[i], true, table->columns[i].title, html);
    put(html, "</tr>\n");
    for (struct value_cursor at = elements_of(table->rows); element_next(&at, &row);)
        row_write(table, row, text, html);
    put(html, "</table>\n");
}

enum pawl_error mail_table_add(struct call *call, struct message *message)
{
    const struct bytes given = value_map_part(call->arguments, KEY("table"));
    struct table table = {.count = 0};
    if (given.size == 0 || value_kind_of(given) == VALUE_NULL)
        return PAWL_OK;
    if (message->html.data != NULL)
        return call_refuse(call, "configuration",
                           "a mail cannot have both 'table' and 'html'; use 'text' with a table");
    TRY(table_read(call, given, &table));

    struct buffer text = {.limit = BODY_BYTES_MAX}, html = {.limit = BODY_BYTES_MAX};
    body_write(&table, message->text, &text, &html);
    const bool is_too_large = text.is_failed || html.is_failed;
    message->text = arena_take(&call->arena, &text);
    message->html = arena_take(&call->arena, &html);
    if (is_too_large)
        return call_refuse(call, "configuration", "the mail with its 'table' exceeds %d MiB",
                           BODY_BYTES_MAX >> 20);
    return message->text.data != NULL && message->html.data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
}
