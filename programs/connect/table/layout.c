#include "programs/connect/table/layout.h"

#include <inttypes.h>
#include <stdio.h>

#include "programs/connect/table/header.h"
#include "proto/base/utf8.h"

#define SHOWN(text) (int)utf8_cut(text, 60).size, (const char *)(text).data

/* The comma loses a tie, because it is also a part of numbers and names. */
#define DELIMITERS "\t;|,"

enum { COLUMNS_MAX = 2000 };

struct reading {
    char delimiter;
    struct line_position header;
    struct doubt title, rival;
    size_t score;     /* the header, and the rows that fit it; 0: this is no reading */
    bool is_doubtful; /* the header may be a title, or the row above it the header */
};

/* ---- the delimiter and the header's line ---- */

/* A service's error, or its list in one line, would pass for a header without rows. */
static enum pawl_error json_check(struct lines *lines, struct pawl_diag *diag)
{
    const struct line_position start = lines->next;
    struct bytes line;
    TRY(lines_next(lines, &line, diag));
    lines->next = start;

    if (!bytes_have_prefix(line, BYTES_LITERAL("{\"")) &&
        !bytes_have_prefix(line, BYTES_LITERAL("[{\"")))
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "it is JSON; read it with pawl.file.read, or set 'format: jsonl'");
}

/* Excel takes the delimiter from a first line such as "sep=;". */
static enum pawl_error declaration_read(struct lines *lines, char *delimiter,
                                        struct pawl_diag *diag)
{
    const struct line_position start = lines->next;
    struct bytes line;
    TRY(lines_next(lines, &line, diag));
    if (line.size > 2 && line.data[0] == '"' && line.data[line.size - 1] == '"')
        line = bytes_of(line.data + 1, line.size - 2);

    const size_t size = strlen("sep=");
    const bool is_declared = line.size == size + 1 && line.data[size] != '"' &&
                             (bytes_have_prefix(line, BYTES_LITERAL("sep=")) ||
                              bytes_have_prefix(line, BYTES_LITERAL("SEP=")));
    if (!is_declared)
        lines->next = start;
    else if (*delimiter == DELIMITER_NONE)
        *delimiter = (char)line.data[size];
    return PAWL_OK;
}

/* The sample starts at a header whose line is known. */
static struct reading reading_of(const struct sample *sample, char delimiter, int64_t wish)
{
    const size_t at = wish == HEADER_UNKNOWN ? header_find(sample) : 0;
    struct reading reading = {.delimiter = delimiter};
    if (at == sample->count || sample->rows[at].size.count < 2)
        return reading;

    const struct record_size header = sample->rows[at].size;
    for (size_t i = at; i < sample->count; i++)
        reading.score += sample->rows[i].size.count >= header.extent &&
                         sample->rows[i].size.extent <= header.count;
    /* Below its first row, a file with one column can have any character now and then. */
    if (at > 0 && wish == HEADER_UNKNOWN && 2 * reading.score <= sample->count - at)
        reading.score = 0;

    reading.header = sample->rows[at].start;
    reading.title = header_title_doubt(sample, at);
    reading.rival = header_rival_doubt(sample, at);
    reading.is_doubtful =
        at > 0 && sample->rows[at - 1].size.count == 1 && !sample->rows[at].follows_gap;
    return reading;
}

/* A file with one column. */
static enum pawl_error column_find(struct lines *lines, struct layout_wishes wishes,
                                   struct reading *reading_out, struct pawl_diag *diag)
{
    struct sample sample = {0};
    TRY(sample_take(lines, wishes.delimiter, &sample, diag));
    *reading_out = (struct reading){.delimiter = wishes.delimiter, .header = lines->next};
    if (sample.count > 0) {
        reading_out->header = sample.rows[0].start;
        reading_out->rival = header_rival_doubt(&sample, 0);
    }
    return PAWL_OK;
}

static enum pawl_error reading_find(struct lines *lines, struct layout_wishes wishes,
                                    struct reading *reading_out, struct pawl_diag *diag)
{
    const char given[] = {wishes.delimiter, '\0'};
    struct sample sample = {0};
    *reading_out = (struct reading){0};

    for (const char *at = given[0] != DELIMITER_NONE ? given : DELIMITERS; *at != '\0'; at++) {
        TRY(sample_take(lines, *at, &sample, diag));
        const struct reading reading = reading_of(&sample, *at, wishes.header);
        if (reading.score > reading_out->score)
            *reading_out = reading;
    }
    return reading_out->score > 0 ? PAWL_OK : column_find(lines, wishes, reading_out, diag);
}

/* Sets the header's line from the name of its first column. */
static enum pawl_error named_header_find(struct lines *lines, struct layout_wishes *wishes,
                                         struct pawl_diag *diag)
{
    const char given[] = {wishes->delimiter, '\0'};
    struct sample sample = {.sought = wishes->first_column};

    for (const char *at = given[0] != DELIMITER_NONE ? given : DELIMITERS; *at != '\0'; at++) {
        TRY(sample_take(lines, *at, &sample, diag));
        for (size_t i = 0; i < sample.count; i++) {
            const int64_t line = (int64_t)sample.rows[i].start.count + 1;
            if (!sample.rows[i].is_sought || line == wishes->header)
                continue;
            if (wishes->header != HEADER_UNKNOWN)
                return diag_fail(diag, PAWL_E_INVALID,
                                 "the lines %" PRId64 " and %" PRId64 " both start with \"%.*s\"; "
                                 "set 'header' to the number of one",
                                 wishes->header, line, SHOWN(wishes->first_column));
            wishes->header = line;
        }
    }

    if (wishes->header != HEADER_UNKNOWN)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "none of its first %d rows starts with \"%.*s\", which 'header' names as the "
                     "first column",
                     SAMPLE_ROWS, SHOWN(wishes->first_column));
}

/* ---- the names ---- */

/* Returns true for a number, a date or a mail address. A year is a common name of a column. */
static bool is_data(struct bytes text)
{
    const bool is_year = text.size == 4 && (bytes_have_prefix(text, BYTES_LITERAL("19")) ||
                                            bytes_have_prefix(text, BYTES_LITERAL("20")));
    const bool is_address = text.size > 1 && memchr(text.data + 1, '@', text.size - 1) != NULL &&
                            memchr(text.data, '.', text.size) != NULL;
    return (cell_kind_of(text) == CELL_NUMBER && !is_year) || is_address;
}

static bool is_taken(const struct layout *layout, struct bytes name)
{
    struct value_cursor names = value_cursor_of(buffer_bytes(&layout->names));
    while (names.at != names.end)
        if (bytes_equal(cell_next(&names), name))
            return true;
    return false;
}

/* Returns the letters by which a spreadsheet names the column. */
static struct bytes letters_of(uint32_t index, char letters[static 4])
{
    size_t at = 4;
    for (uint32_t rest = index + 1; rest > 0 && at > 0; rest = (rest - 1) / 26)
        letters[--at] = (char)('A' + (rest - 1) % 26);
    return bytes_of(letters + at, 4 - at);
}

static enum pawl_error name_add(struct layout *layout, struct bytes name, bool is_confirmed,
                                struct pawl_diag *diag)
{
    char letters[4];
    if (!is_confirmed && is_data(name))
        return diag_fail(diag, PAWL_E_INVALID,
                         "line %" PRIu64 " has \"%.*s\", which looks like data and not like the "
                         "name of a column; set 'header' to the line of the names, or to false",
                         layout->header_line, SHOWN(name));

    if (is_confirmed && (name.size == 0 || is_taken(layout, name)))
        name = letters_of(layout->count, letters);
    if (name.size > 0 && is_taken(layout, name))
        return diag_fail(diag, PAWL_E_INVALID,
                         "line %" PRIu64 " has two columns named \"%.*s\"; rename one%s",
                         layout->header_line, SHOWN(name),
                         is_confirmed ? ""
                                      : ", or set 'header' to that line to name the second by its "
                                        "letter");

    pack_string(&layout->names, name);
    layout->count++;
    return layout->names.is_failed ? PAWL_E_NO_MEMORY : PAWL_OK;
}

static enum pawl_error names_set(const struct record *header, int64_t wish, struct layout *layout,
                                 struct pawl_diag *diag)
{
    struct value_cursor cells = value_cursor_of(buffer_bytes(&header->cells));
    const uint32_t count = wish == HEADER_NONE ? header->size.count : header->size.extent;
    if (count > COLUMNS_MAX)
        return diag_fail(diag, PAWL_E_INVALID, "it has more than %d columns", COLUMNS_MAX);

    layout->padded_count = header->size.count;
    for (uint32_t i = 0; i < count; i++)
        TRY(name_add(layout, wish == HEADER_NONE ? BYTES_LITERAL("") : cell_next(&cells),
                     wish != HEADER_UNKNOWN, diag));
    return PAWL_OK;
}

/* "name" above "Smith, Ann" is a header with its rows, and "Report" above "id,name" is a title. */
static enum pawl_error doubt_check(struct lines *lines, const struct reading *reading,
                                   struct pawl_diag *diag)
{
    struct bytes line;
    TRY(lines_next(lines, &line, diag));
    const uint64_t number = lines->next.count;
    lines->next = reading->header;

    const bool is_prose =
        reading->delimiter == ',' && memmem(line.data, line.size, ", ", 2) != NULL;
    if (!is_prose)
        return PAWL_OK;
    return diag_fail(diag, PAWL_E_INVALID,
                     "line %" PRIu64 " may or may not be the header; set 'header' to the line of "
                     "the columns' names",
                     number);
}

static enum pawl_error guess_check(struct lines *lines, const struct reading *reading,
                                   struct pawl_diag *doubt, struct pawl_diag *diag)
{
    const struct doubt title = reading->title, rival = reading->rival;
    const uint64_t header_line = reading->header.count + 1;
    char skipped[64];
    if (reading->is_doubtful)
        TRY(doubt_check(lines, reading, diag));

    if (title.first_line == title.last_line)
        snprintf(skipped, sizeof skipped, "line %" PRIu64, title.first_line);
    else
        snprintf(skipped, sizeof skipped, "lines %" PRIu64 " to %" PRIu64, title.first_line,
                 title.last_line);

    if (title.level == DOUBT_STRONG)
        return diag_fail(
            diag, PAWL_E_INVALID,
            "line %" PRIu64 " has more cells than %s, which may be part of the table; remove the "
            "extra cells or name their columns, or set 'header: %" PRIu64 "' if that is the header",
            header_line, skipped, header_line);
    if (rival.level == DOUBT_STRONG)
        return diag_fail(diag, PAWL_E_INVALID,
                         "line %" PRIu64 " looks like a second header, below line %" PRIu64
                         "; set 'header' to the line of the columns' names, and all lines below it "
                         "are rows",
                         rival.first_line, header_line);

    if (title.level == DOUBT_SLIGHT)
        (void)diag_fail(doubt, PAWL_E_INVALID,
                        "the step took line %" PRIu64 " for it and skipped %s, which may be data",
                        header_line, skipped);
    else if (rival.level == DOUBT_SLIGHT)
        (void)diag_fail(doubt, PAWL_E_INVALID,
                        "line %" PRIu64 " was read as a row, but may be the header instead of line "
                        "%" PRIu64,
                        rival.first_line, header_line);
    return PAWL_OK;
}

static enum pawl_error header_read(struct lines *lines, int64_t wish, struct record *header,
                                   struct layout *layout, struct pawl_diag *diag)
{
    TRY(record_next(lines, layout->delimiter, header, diag));
    if (wish == HEADER_NONE) {
        lines->next = header->start;
        return names_set(header, wish, layout, diag);
    }

    layout->header_line = header->start.count + 1;
    if (wish != HEADER_UNKNOWN &&
        (header->size.count == 0 || layout->header_line != (uint64_t)wish))
        return diag_fail(diag, PAWL_E_INVALID, "'header' is line %" PRId64 ", which is empty",
                         wish);
    if (header->size.count == 0)
        return diag_fail(diag, PAWL_E_INVALID, "it is empty, without even a header");
    return names_set(header, wish, layout, diag);
}

enum pawl_error layout_find(struct lines *lines, struct layout_wishes wishes,
                            struct layout *layout_out, struct pawl_diag *diag)
{
    struct reading reading;
    *layout_out = (struct layout){0};
    if (wishes.header == HEADER_UNKNOWN)
        TRY(json_check(lines, diag));
    TRY(declaration_read(lines, &wishes.delimiter, diag));
    if (wishes.first_column.size > 0)
        TRY(named_header_find(lines, &wishes, diag));

    /* What precedes a known header need not be CSV. */
    for (struct bytes line = BYTES_LITERAL("");
         line.data != NULL && wishes.header > 0 && lines->next.count + 1 < (uint64_t)wishes.header;)
        TRY(lines_next(lines, &line, diag));

    TRY(reading_find(lines, wishes, &reading, diag));
    layout_out->delimiter = reading.delimiter;
    lines->next = reading.header;
    if (wishes.header == HEADER_UNKNOWN)
        TRY(guess_check(lines, &reading, &layout_out->doubt, diag));

    struct record header = {0};
    const enum pawl_error error = header_read(lines, wishes.header, &header, layout_out, diag);
    buffer_done(&header.cells);
    return error;
}
