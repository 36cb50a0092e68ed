/* The function of `pawl init`, for the command table. */
#ifndef PAWL_CLI_STARTER_COMMANDS_H
#define PAWL_CLI_STARTER_COMMANDS_H

#include "programs/common/shell/command.h"

enum exit_code starter_init(const struct arguments *arguments);

#endif
