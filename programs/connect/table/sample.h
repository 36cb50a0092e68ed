/* The first rows of a CSV file, as one delimiter divides them. */
#ifndef PAWL_CONNECT_TABLE_SAMPLE_H
#define PAWL_CONNECT_TABLE_SAMPLE_H

#include "programs/connect/table/record.h"

enum { SAMPLE_ROWS = 100, SAMPLE_COLUMNS = 64 };

enum cell_kind {
    CELL_EMPTY,
    CELL_NUMBER,  /* or a date, in any country's spelling */
    CELL_LABEL,   /* ends with a colon */
    CELL_CODE,    /* any other text with a digit or an @ */
    CELL_MISSING, /* stands for no value, as NULL does */
    CELL_NAME,
};

struct sample_row {
    struct record_size size;
    struct line_position start;
    bool follows_gap, follows_blank_line;
    bool is_sought;
    bool is_lower_case;            /* its first text starts that way */
    bool names_field;              /* that text ends as "First name" does */
    size_t word_count;             /* of that text */
    uint8_t kinds[SAMPLE_COLUMNS]; /* enum cell_kind */
};

struct sample {
    struct bytes sought; /* set by the caller: marks the rows whose first text this is */
    struct sample_row rows[SAMPLE_ROWS];
    size_t count;
};

enum cell_kind cell_kind_of(struct bytes text);
/* Leaves `lines` where it was. */
MUST_USE enum pawl_error sample_take(struct lines *lines, char delimiter, struct sample *sample,
                                     struct pawl_diag *diag);

#endif
