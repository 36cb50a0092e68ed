/* The file store as a command finds it: on the machine that the command's connection leads to. */
#ifndef PAWL_CLI_FILES_LOCAL_H
#define PAWL_CLI_FILES_LOCAL_H

#include "programs/common/shell/command.h"
#include "proto/base/arena.h"

/* Returns PAWL_FILES if that is set, or else the settings of the supervisor whose socket, or whose
 * connection under pawl dev, the command uses. Returns NULL for any other connection. */
const char *local_files_find(const struct arguments *arguments, struct arena *arena);

#endif
