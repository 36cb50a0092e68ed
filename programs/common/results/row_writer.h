/* Rows as CSV or JSON Lines, one at a time. Pure.
 *
 * CSV is for a person with a spreadsheet, unless it is `exact`. It has a byte order mark, without
 * which Excel does not assume UTF-8, and a string that would run as a formula gets an apostrophe.
 *
 * Call init, survey for each row, begin, and add for each row. Each returns PAWL_E_INVALID with the
 * cause, or PAWL_E_NO_MEMORY. */
#ifndef PAWL_RESULTS_ROW_WRITER_H
#define PAWL_RESULTS_ROW_WRITER_H

#include "proto/base/arena.h"
#include "proto/value/value.h"

enum { ROW_WRITER_COLUMNS_MAX = 1000 };

struct row_column {
    struct bytes name;
    bool is_present; /* in a surveyed row */
};

struct row_writer {
    struct buffer text; /* the output, which the caller may empty at any time */
    bool is_json_lines, is_exact;
    char delimiter;

    struct arena arena; /* of the names */
    struct row_column columns[ROW_WRITER_COLUMNS_MAX];
    size_t column_count;
    bool has_fixed_columns;
    bool has_maps, has_lists; /* among the surveyed rows */

    uint64_t row_count;
    bool has_protected_cell; /* a string has got an apostrophe */
    struct buffer cell;
};

/* `options` is a map that can have `name`, `columns`, `delimiter` and `exact`. The name's extension
 * selects the format. Call row_writer_done whatever the result. */
MUST_USE enum pawl_error row_writer_init(struct row_writer *writer, struct bytes options,
                                         struct pawl_diag *diag);
/* Without `columns`, the header has the keys of all maps in the order of their appearance. */
MUST_USE enum pawl_error row_writer_survey(struct row_writer *writer, struct bytes row,
                                           struct pawl_diag *diag);
/* The same for a source that names its columns. */
MUST_USE enum pawl_error row_writer_declare(struct row_writer *writer, struct bytes name,
                                            struct pawl_diag *diag);
MUST_USE enum pawl_error row_writer_begin(struct row_writer *writer, struct pawl_diag *diag);
MUST_USE enum pawl_error row_writer_add(struct row_writer *writer, struct bytes row,
                                        struct pawl_diag *diag);
/* Does everything after init for a list of rows. */
MUST_USE enum pawl_error row_writer_add_all(struct row_writer *writer, struct bytes rows,
                                            struct pawl_diag *diag);
struct bytes row_writer_media_type(const struct row_writer *writer);
void row_writer_done(struct row_writer *writer);

bool name_is_json_lines(struct bytes name);
/* Reads an argument that names a delimiter. Leaves `delimiter` unchanged if the value is null. */
MUST_USE enum pawl_error csv_delimiter_read(struct bytes value, char *delimiter,
                                            struct pawl_diag *diag);

#endif
