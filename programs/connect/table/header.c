#include "programs/connect/table/header.h"

#include <assert.h>

/* A title has a text in each row, or a label with its value. */
enum { TITLE_CELLS_MAX = 2, TITLE_ROWS_MAX = 10, HEADING_ROWS_MAX = 3 };
enum { NAME_WORDS_MAX = 2 }; /* of most columns */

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

/* For a row that has only words, returns how many of them are above a column of numbers, as units
 * are, or the names below a row of groups. */
static size_t headed_number_count(const struct sample *sample, size_t at)
{
    size_t count = 0;
    assert(at <= SAMPLE_ROWS && sample->count <= SAMPLE_ROWS);
    if (at + 2 >= sample->count || count_in_row(sample, at, CELL_NUMBER) > 0)
        return 0;

    /* A row of units can consist of dashes, but a row of data has some value. */
    const bool has_value = count_in_row(sample, at, CELL_MISSING) < sample->rows[at].size.filled;
    for (size_t column = 0; column < SAMPLE_COLUMNS; column++) {
        const enum cell_kind kind = sample->rows[at].kinds[column];
        count += kind != CELL_EMPTY && !(kind == CELL_MISSING && has_value) &&
                 count_below(sample, at, column, CELL_NUMBER) == sample->count - at - 1;
    }
    return count;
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

static struct doubt doubt_of(const struct sample *sample, enum doubt_level level, size_t first,
                             size_t last)
{
    return (struct doubt){level, sample->rows[first].start.count + 1,
                          sample->rows[last].start.count + 1};
}

/* "name" between "Report" and "Ann" */
static bool is_only_lower_case(const struct sample *sample, size_t header, size_t at)
{
    for (size_t i = header; i < sample->count; i++)
        if (sample->rows[i].is_lower_case != (i == at))
            return false;
    return at + 1 < sample->count;
}

/* With one column, every row has the shape of a header, so only a gap or the words show a title. */
static enum doubt_level column_rival_level(const struct sample *sample, size_t header, size_t at)
{
    const struct sample_row *first = &sample->rows[header], *row = &sample->rows[at];
    const bool is_apart = row->follows_blank_line && starts_block(sample, at);
    if (count_in_row(sample, at, CELL_NAME) == 0)
        return DOUBT_NONE;

    const bool is_first_of_values = at + 1 < sample->count && heads_values(sample, at);
    if (is_first_of_values && (is_apart || at == header + 1))
        return is_apart ? DOUBT_STRONG : DOUBT_SLIGHT;
    if (is_only_lower_case(sample, header, at) || (is_apart && at == header + 1))
        return DOUBT_SLIGHT;

    /* A title has more words than a name. Only a clear one can have further rows without a gap. */
    const bool is_clear_title =
        first->word_count > NAME_WORDS_MAX || count_in_row(sample, header, CELL_NAME) == 0;
    /* Only the words tell "First name" above "Ann" from "Customer list" above "Name". */
    if (!is_clear_title && first->names_field && !row->names_field)
        return DOUBT_NONE;
    if (at == header + 1 && !first->names_field && row->names_field &&
        row->word_count <= NAME_WORDS_MAX)
        return DOUBT_SLIGHT;

    const bool may_end_title =
        at == header + 1 || (at <= header + HEADING_ROWS_MAX && (is_apart || is_clear_title));
    return may_end_title && row->word_count < first->word_count ? DOUBT_SLIGHT : DOUBT_NONE;
}

/* Weighs the signs that the row `at` is a header, and that `header` starts its title. */
static enum doubt_level rival_level(const struct sample *sample, size_t header, size_t at)
{
    if (count_in_row(sample, at, CELL_NAME) != TITLE_CELLS_MAX)
        return DOUBT_NONE;
    if (count_in_row(sample, header, CELL_LABEL) == 1) /* "Account:;Main" */
        return DOUBT_STRONG;
    if (at == header + 1 && starts_block(sample, at))
        return DOUBT_STRONG;
    if (!starts_block(sample, at) && is_only_lower_case(sample, header, at))
        return DOUBT_SLIGHT;
    if (at == header + 1) /* "Ann,unknown" above mail addresses */
        return heads_values(sample, at) ? DOUBT_SLIGHT : DOUBT_NONE;
    if (!starts_block(sample, at))
        return DOUBT_NONE;

    /* Among rows of words, nothing tells a gap in the data from the end of a title. */
    return count_in_row(sample, at + 1, CELL_NUMBER) > 0 || heads_values(sample, at) ? DOUBT_STRONG
                                                                                     : DOUBT_SLIGHT;
}

struct doubt header_rival_doubt(const struct sample *sample, size_t header)
{
    const uint32_t width = width_of(sample);
    const size_t next = header + 1, headed_count = headed_number_count(sample, next);
    if (headed_count > 0 && width > 1) {
        /* In a full row, one word for a number is more likely "pending". */
        const bool is_like_data =
            headed_count == 1 &&
            (width > TITLE_CELLS_MAX || rival_level(sample, header, next) != DOUBT_STRONG) &&
            sample->rows[header].size.filled == width && sample->rows[next].size.filled == width;
        return doubt_of(sample, is_like_data ? DOUBT_SLIGHT : DOUBT_STRONG, next, next);
    }

    /* A title has the shape of a header only above a table that is as narrow. */
    struct doubt doubt = {0};
    for (size_t at = next;
         width <= TITLE_CELLS_MAX && at < sample->count && at <= header + TITLE_ROWS_MAX; at++) {
        const enum doubt_level level =
            width > 1 ? rival_level(sample, header, at) : column_rival_level(sample, header, at);
        if (level > doubt.level)
            doubt = doubt_of(sample, level, at, at);
    }
    return doubt;
}

/* ---- the title ---- */

/* Returns true if at least half of the rows below `header` end within `extent` columns. */
static bool rows_are_within(const struct sample *sample, size_t header, uint32_t extent)
{
    size_t count = 0;
    for (size_t at = header + 1; at < sample->count; at++)
        count += sample->rows[at].size.extent <= extent;
    return count > 0 && 2 * count >= sample->count - header - 1;
}

/* A statement without transactions ends with its header, so a wide last row is not suspect by its
 * shape. Returns true if the rows from `first` on are too many for a title, or if the last row
 * continues a column of numbers. */
static bool ends_table(const struct sample *sample, size_t first, size_t last)
{
    for (size_t column = 0; column < SAMPLE_COLUMNS; column++)
        if (count_below(sample, first, column, CELL_NUMBER) == last - first)
            return true;
    return last - first > TITLE_ROWS_MAX;
}

/* Returns true if the row `at` looks like the header of a narrow table, in which `header` is only a
 * row with remarks beside it. */
static bool heads_narrow_table(const struct sample *sample, size_t at, size_t header)
{
    const struct record_size size = sample->rows[at].size;
    const bool stands_alone = sample->rows[header].follows_gap;
    if (count_in_row(sample, at, CELL_LABEL) + count_in_row(sample, at, CELL_NUMBER) > 0 ||
        size.extent >= sample->rows[header].size.extent || (stands_alone && at + 1 == header))
        return false;

    if (header + 1 == sample->count)
        return size.filled > 1 && !stands_alone && at + 1 < header &&
               ends_table(sample, at, header);
    return (size.filled > 1 || (!stands_alone && at + 1 < header)) &&
           rows_are_within(sample, header, size.extent);
}

struct doubt header_title_doubt(const struct sample *sample, size_t header)
{
    if (header == 0)
        return (struct doubt){0};

    /* Only a short heading, or labels with their values, cannot be rows of a table. */
    size_t text_count = 0;
    bool may_be_data = false;
    for (size_t at = 0; at < header; at++) {
        const struct record_size size = sample->rows[at].size;
        if (heads_narrow_table(sample, at, header))
            return doubt_of(sample, DOUBT_STRONG, at, header - 1);
        if (count_in_row(sample, at, CELL_LABEL) > 0 && size.filled <= TITLE_CELLS_MAX)
            continue;

        text_count++;
        may_be_data |= size.filled > 1 || header + 1 == sample->count ||
                       rows_are_within(sample, header, size.extent);
    }

    may_be_data |= text_count > (sample->rows[header].follows_gap ? HEADING_ROWS_MAX : 1);
    return doubt_of(sample, may_be_data ? DOUBT_SLIGHT : DOUBT_NONE, 0, header - 1);
}
