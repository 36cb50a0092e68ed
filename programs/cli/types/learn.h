/* pawl def types --learn: drafts the schemas of step types from scenarios. */
#ifndef PAWL_CLI_TYPES_LEARN_H
#define PAWL_CLI_TYPES_LEARN_H

#include "programs/common/shell/command.h"

enum exit_code learn_run(const struct arguments *arguments);

#endif
