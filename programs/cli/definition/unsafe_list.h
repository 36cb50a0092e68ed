/* pawl def ls --unsafe: what `defaults: safe` in pawl.yaml would reject or rename. */
#ifndef PAWL_CLI_DEFINITION_UNSAFE_LIST_H
#define PAWL_CLI_DEFINITION_UNSAFE_LIST_H

#include "programs/common/shell/command.h"

enum exit_code unsafe_list_run(const struct arguments *arguments);

#endif
