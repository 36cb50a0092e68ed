/* Finds a file's name that promises another format than the file has, as `report.xlsx` does for
 * CSV. Pure. Each function returns true for such a name, with the text of a warning. */
#ifndef PAWL_RESULTS_FILE_NAME_H
#define PAWL_RESULTS_FILE_NAME_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* `options` are those of row_writer_init. */
bool name_contradicts_rows(struct bytes options, struct pawl_diag *warning_out);
bool name_contradicts_text(struct bytes name, struct bytes text, struct pawl_diag *warning_out);

#endif
