/* Finds a file's name that promises another format than the file has, as `report.xlsx` does for
 * CSV. Pure. Each function returns PAWL_E_INVALID for such a name. */
#ifndef PAWL_RESULTS_FILE_NAME_H
#define PAWL_RESULTS_FILE_NAME_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* `options` are those of row_writer_init. */
MUST_USE enum pawl_error file_name_check_rows(struct bytes options, struct pawl_diag *diag);
MUST_USE enum pawl_error file_name_check_text(struct bytes name, struct bytes text,
                                              struct pawl_diag *diag);

#endif
