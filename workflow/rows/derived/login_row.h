/* The rows of TABLE_META in which connectors share a login (struct msg_serve_record). */
#ifndef PAWL_WORKFLOW_ROWS_LOGIN_ROW_H
#define PAWL_WORKFLOW_ROWS_LOGIN_ROW_H

#include "workflow/rows/changes.h"

enum login_row_kind {
    LOGIN_ROW_INDEX = 'i',   /* the key and step type of each other row, the newest first */
    LOGIN_ROW_PROBLEM = 'p', /* by step type: a version in 8 bytes, and a string */
    LOGIN_ROW_TOKENS = 't',  /* by name: a version in 8 bytes, and a value */
};

/* The key's data is NULL if there is no memory. */
struct bytes key_login(struct arena *arena, struct bytes namespace_name, enum login_row_kind kind,
                       struct bytes name);

/* Finds why a connector takes no steps of the type. Leaves *text_out unchanged without a report. */
MUST_USE enum pawl_error login_problem_find(const struct changes *rows, struct bytes namespace_name,
                                            struct bytes type, struct bytes *text_out);

/* Returns true for a step type of a connector that logs in. */
bool type_has_login(struct bytes type);

#endif
