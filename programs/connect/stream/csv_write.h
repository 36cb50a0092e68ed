/* Rows as a CSV file for a person, who will open it in a spreadsheet. Pure.
 *
 * It has a byte order mark, without which Excel does not assume UTF-8. A string that a spreadsheet
 * would evaluate as a formula gets an apostrophe in front. */
#ifndef PAWL_CONNECT_STREAM_CSV_WRITE_H
#define PAWL_CONNECT_STREAM_CSV_WRITE_H

#include "proto/value/value.h"

/* `rows` is a list of maps or of lists. `columns` is a list of names, or else the header has the
 * keys of all maps in the order of their appearance. Returns PAWL_E_INVALID for other values. */
MUST_USE enum pawl_error csv_rows_write(struct bytes rows, struct bytes columns, char delimiter,
                                        struct buffer *out, struct pawl_diag *diag);

/* Reads an argument that names a delimiter. Leaves `delimiter` unchanged if the value is null. */
MUST_USE enum pawl_error csv_delimiter_read(struct bytes value, char *delimiter,
                                            struct pawl_diag *diag);

#endif
