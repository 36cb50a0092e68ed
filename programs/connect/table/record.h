/* The records of a CSV file (RFC 4180), by libcsv.
 *
 * Spaces around a cell without quotes are dropped, a quote inside such a cell is text, and every
 * line break in a quoted cell becomes a line feed. */
#ifndef PAWL_CONNECT_TABLE_RECORD_H
#define PAWL_CONNECT_TABLE_RECORD_H

#include "programs/connect/table/lines.h"
#include "proto/value/value.h"

/* No line contains it, so each line is one cell. */
#define DELIMITER_NONE '\0'

struct record_size {
    uint32_t count;  /* of its cells; 0: the file has ended */
    uint32_t filled; /* the cells that are not empty */
    uint32_t extent; /* the position of the last of those, from 1 */
};

/* A zeroed one is empty. */
struct record {
    struct buffer cells; /* string values */
    struct record_size size;
    struct line_position start;
    bool follows_gap;        /* an empty row precedes it */
    bool follows_blank_line; /* that row is not "", the empty value of a single column */
};

/* Reads the next record that has a cell with text. Returns the errors of lines_next. */
MUST_USE enum pawl_error record_next(struct lines *lines, char delimiter, struct record *record,
                                     struct pawl_diag *diag);
/* Returns the text of the next cell, for a cursor over `cells`. It is empty after the last one. */
struct bytes cell_next(struct value_cursor *cells);

#endif
