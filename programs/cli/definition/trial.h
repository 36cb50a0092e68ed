/* Opens a file of scenarios with its definitions, for commands other than `pawl def test`. */
#ifndef PAWL_CLI_TRIAL_H
#define PAWL_CLI_TRIAL_H

#include "programs/common/shell/command.h"

struct scenarios;

typedef enum pawl_error (*trial_visitor)(void *user, const char *definition_path,
                                         const struct scenarios *scenarios);

/* Returns the result of `visit`. If a file has errors, prints them instead and clears
 * `is_valid_out`. */
MUST_USE enum pawl_error trial_visit(const struct arguments *arguments, const char *path,
                                     trial_visitor visit, void *user, bool *is_valid_out);

#endif
