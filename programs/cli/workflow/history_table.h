/* The table of pawl wf history. */
#ifndef PAWL_CLI_HISTORY_TABLE_H
#define PAWL_CLI_HISTORY_TABLE_H

#include "proto/base/bytes.h"

/* Prints the history events of one page. A line has all fields if `is_wide`, and otherwise a
 * summary that fits 120 columns. */
void history_table_print(struct bytes events, bool has_titles, bool is_wide);

#endif
