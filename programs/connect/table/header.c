#include "programs/connect/table/header.h"

/* A title has a text in each row, or a label with its value. */
enum { TITLE_CELLS_MAX = 2, TITLE_ROWS_MAX = 10 };

/* ---- the shape ---- */

/* Returns the number of columns that most cells belong to. A spreadsheet pads every row to the
 * width of the sheet, so it is at most the number of cells that some row fills. */
static uint32_t width_of(const struct sample *sample)
{
    uint32_t width = 0, filled = 0;
    uint64_t best = 0;

    for (size_t i = 0; i < sample->count; i++) {
        const struct record_size size = sample->rows[i].size;
        uint64_t weight = 1;
        for (size_t k = i + 1; k < sample->count; k++)
            weight += sample->rows[k].size.count == size.count ? size.count : 0;
        if (size.count > 1 && weight > best) {
            best = weight;
            width = size.count;
        }
        filled = size.filled > filled ? size.filled : filled;
    }
    return width < filled ? width : filled;
}

/* Returns true if an empty row separates this row from a fuller one. */
static bool stands_apart(const struct sample *sample, size_t at)
{
    return at + 1 < sample->count && sample->rows[at + 1].follows_gap &&
           sample->rows[at + 1].size.filled > sample->rows[at].size.filled;
}

size_t header_find(const struct sample *sample)
{
    const uint32_t width = width_of(sample);

    for (size_t at = 0; at < sample->count; at++) {
        const struct record_size size = sample->rows[at].size;
        if (size.count > 1 && 2 * size.filled > width && !stands_apart(sample, at))
            return at;
    }
    return sample->count;
}

/* ---- rivals ---- */

static size_t count_in_row(const struct sample *sample, size_t at, enum cell_kind kind)
{
    size_t count = 0;
    for (size_t column = 0; column < SAMPLE_COLUMNS; column++)
        count += sample->rows[at].kinds[column] == kind;
    return count;
}

static size_t count_below(const struct sample *sample, size_t at, size_t column,
                          enum cell_kind kind)
{
    size_t count = 0;
    for (size_t below = at + 1; below < sample->count; below++)
        count += sample->rows[below].kinds[column] == kind;
    return count;
}

/* Returns true if a row has only words, one of them above a column of numbers: units, or the
 * names below a row of groups. */
static bool heads_numbers(const struct sample *sample, size_t at)
{
    if (at + 2 >= sample->count || count_in_row(sample, at, CELL_NUMBER) > 0)
        return false;

    for (size_t column = 0; column < SAMPLE_COLUMNS; column++)
        if (sample->rows[at].kinds[column] != CELL_EMPTY &&
            count_below(sample, at, column, CELL_NUMBER) == sample->count - at - 1)
            return true;
    return false;
}

/* Returns true if a row has the last name of a column, above several other values. */
static bool heads_values(const struct sample *sample, size_t at)
{
    for (size_t column = 0; column < SAMPLE_COLUMNS; column++) {
        const bool is_last_name = sample->rows[at].kinds[column] == CELL_NAME &&
                                  count_below(sample, at, column, CELL_NAME) == 0;
        const size_t count = count_below(sample, at, column, CELL_NUMBER) +
                             count_below(sample, at, column, CELL_CODE);
        if (is_last_name && count > 1)
            return true;
    }
    return false;
}

/* Some files have an empty line after every row, which separates nothing. */
static bool starts_block(const struct sample *sample, size_t at)
{
    return sample->rows[at].follows_gap && at + 1 < sample->count &&
           !sample->rows[at + 1].follows_gap;
}

/* Returns true if there is a sign that the row `at` is a header, and `header` starts its title. */
static bool follows_title(const struct sample *sample, size_t header, size_t at)
{
    if (count_in_row(sample, at, CELL_NAME) != TITLE_CELLS_MAX)
        return false;
    if (count_in_row(sample, header, CELL_LABEL) == 1) /* "Account:;Main" */
        return true;

    /* The empty row may be only a gap in the data, but nothing tells that from a title's end. */
    if (starts_block(sample, at))
        return true;
    return at == header + 1 && heads_values(sample, at);
}

uint64_t header_rival_line(const struct sample *sample, size_t header)
{
    if (heads_numbers(sample, header + 1))
        return sample->rows[header + 1].start.count + 1;

    /* A title has the shape of a header only above a table that is as narrow. */
    if (width_of(sample) > TITLE_CELLS_MAX)
        return 0;
    for (size_t at = header + 1; at < sample->count && at <= header + TITLE_ROWS_MAX; at++)
        if (follows_title(sample, header, at))
            return sample->rows[at].start.count + 1;
    return 0;
}
