/* JSON that a command line gives: as it is, from a file (@FILE) or from standard input (-). */
#ifndef PAWL_CLI_JSON_GIVEN_H
#define PAWL_CLI_JSON_GIVEN_H

#include "programs/common/shell/arguments.h"
#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* option: its name, for what is wrong. Appends the value. */
MUST_USE enum pawl_error json_given_read(const char *option, const char *given,
                                         struct buffer *value, struct pawl_diag *diag);
/* The same as compact text that ends with a NUL; given NULL: nothing is appended. */
MUST_USE enum pawl_error json_given_text(const char *option, const char *given, struct buffer *text,
                                         struct pawl_diag *diag);
/* What helps when it is not JSON; NULL: nothing usual. */
const char *json_given_advice(const char *given);
/* Like json_read_large, but explains a value beyond the limit. `name` is where the text is. */
MUST_USE enum pawl_error json_value_read(const char *name, struct bytes json, bool is_input,
                                         struct buffer *value, struct pawl_diag *diag);

#endif
