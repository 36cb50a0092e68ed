#include "programs/connect/table/sample.h"

#include <ctype.h>
#include <strings.h>

static bool is_among(struct bytes text, const char *const *words)
{
    for (; *words != NULL; words++)
        if (text.size == strlen(*words) &&
            strncasecmp((const char *)text.data, *words, text.size) == 0)
            return true;
    return false;
}

static bool is_missing(struct bytes text)
{
    static const char *const marks[] = {"null", "\\N",  "n/a", "#n/a", "na",
                                        "nan",  "none", "-",   "?",    NULL};
    return is_among(text, marks);
}

/* A title names the whole list, as "Customer names" does, so these words are singular. */
static bool names_field(struct bytes text)
{
    static const char *const fields[] = {"name", "title", "id", "code", "type", "category", NULL};
    size_t start = text.size;
    while (start > 0 && text.data[start - 1] != ' ')
        start--;
    return text.size > 0 && is_among(bytes_of(text.data + start, text.size - start), fields);
}

enum cell_kind cell_kind_of(struct bytes text)
{
    bool has_digit = false, has_text = false;
    if (text.size == 0)
        return CELL_EMPTY;
    if (is_missing(text))
        return CELL_MISSING;

    for (size_t i = 0; i < text.size; i++) {
        has_digit |= isdigit(text.data[i]) != 0;
        has_text |= strchr("0123456789.,-+/: ", text.data[i]) == NULL;
    }

    if (has_digit && !has_text)
        return CELL_NUMBER;
    if (text.data[text.size - 1] == ':')
        return CELL_LABEL;
    return has_digit || memchr(text.data, '@', text.size) != NULL ? CELL_CODE : CELL_NAME;
}

static struct sample_row row_of(const struct record *record, struct bytes sought)
{
    struct value_cursor cells = value_cursor_of(buffer_bytes(&record->cells));
    struct sample_row row = {.size = record->size,
                             .start = record->start,
                             .follows_gap = record->follows_gap,
                             .follows_blank_line = record->follows_blank_line};
    struct bytes first = {NULL, 0};

    for (size_t column = 0; column < SAMPLE_COLUMNS; column++) {
        const struct bytes cell = cell_next(&cells);
        row.kinds[column] = (uint8_t)cell_kind_of(cell);
        if (first.size == 0)
            first = cell;
    }

    row.is_sought = sought.size > 0 && bytes_equal(first, sought);
    row.is_lower_case = first.size > 0 && islower(first.data[0]);
    row.names_field = names_field(first);
    for (size_t i = 0; i < first.size; i++)
        row.word_count += first.data[i] != ' ' && (i == 0 || first.data[i - 1] == ' ');
    return row;
}

/* An invalid row only ends the sample: the delimiter may be wrong, and otherwise the row is
 * reported when it is read. */
enum pawl_error sample_take(struct lines *lines, char delimiter, struct sample *sample,
                            struct pawl_diag *diag)
{
    const struct line_position start = lines->next;
    struct record record = {0};
    enum pawl_error error = PAWL_OK;

    for (sample->count = 0; sample->count < SAMPLE_ROWS; sample->count++) {
        error = record_next(lines, delimiter, &record, diag);
        if (error != PAWL_OK || record.size.count == 0)
            break;
        sample->rows[sample->count] = row_of(&record, sample->sought);
    }

    buffer_done(&record.cells);
    lines->next = start;
    return error == PAWL_E_INVALID && !lines->is_undecodable ? PAWL_OK : error;
}
