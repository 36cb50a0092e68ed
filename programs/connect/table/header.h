/* Decides which row of a CSV file is its header.
 *
 * The shape alone chooses: the header is the first row that fills more than half of the columns,
 * and the rows above it are a title. The text of the cells never chooses another row. It can only
 * raise a doubt, which the user settles with the argument `header`. */
#ifndef PAWL_CONNECT_TABLE_HEADER_H
#define PAWL_CONNECT_TABLE_HEADER_H

#include "programs/connect/table/sample.h"

/* Returns the index of the header, or the number of rows if there is none. */
size_t header_find(const struct sample *sample);

enum doubt_level {
    DOUBT_NONE,
    DOUBT_SLIGHT, /* clean files have this shape too, so an operator can accept it */
    DOUBT_STRONG, /* the step fails */
};

struct doubt {
    enum doubt_level level;
    uint64_t first_line, last_line;
};

/* Judges whether the rows above `header` are data, and not a title. */
struct doubt header_title_doubt(const struct sample *sample, size_t header);
/* Judges whether a row below `header` is a header too. */
struct doubt header_rival_doubt(const struct sample *sample, size_t header);

#endif
