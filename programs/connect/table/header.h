/* Decides which row of a CSV file is its header.
 *
 * The shape alone chooses: the header is the first row that fills more than half of the columns,
 * and the rows above it are a title. The text of the cells never chooses another row. It can only
 * show a rival, and the user then has to decide. */
#ifndef PAWL_CONNECT_TABLE_HEADER_H
#define PAWL_CONNECT_TABLE_HEADER_H

#include "programs/connect/table/sample.h"

/* Returns the index of the header, or the number of rows if there is none. */
size_t header_find(const struct sample *sample);
/* Returns the line of a row below `header` that looks like a header too, or 0. */
uint64_t header_rival_line(const struct sample *sample, size_t header);

#endif
