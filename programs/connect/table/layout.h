/* Finds the delimiter and the header of a CSV file in its first rows. Where these allow two
 * readings, it fails or states a doubt. */
#ifndef PAWL_CONNECT_TABLE_LAYOUT_H
#define PAWL_CONNECT_TABLE_LAYOUT_H

#include "programs/connect/table/record.h"

enum { HEADER_UNKNOWN = 0, HEADER_NONE = -1 };

struct layout_wishes {
    char delimiter;            /* DELIMITER_NONE: unknown */
    int64_t header;            /* its line, from 1, or one of the constants */
    struct bytes first_column; /* its name, by which an unknown header is found; or empty */
};

struct layout {
    char delimiter;
    uint64_t header_line; /* 0: there is none */
    /* A string value for each column. An empty one has no name, and can have no values. */
    struct buffer names;
    uint32_t count;
    uint32_t padded_count;  /* with the empty cells after the last name; 0: unknown */
    struct pawl_diag doubt; /* about the header, unless its text is empty */
};

/* Leaves `lines` at the first row. Free `names` whatever the result. */
MUST_USE enum pawl_error layout_find(struct lines *lines, struct layout_wishes wishes,
                                     struct layout *layout_out, struct pawl_diag *diag);

#endif
