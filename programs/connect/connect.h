/* pawl connect: a worker for what the language calls and runs by itself. */
#ifndef PAWL_CONNECT_CONNECT_H
#define PAWL_CONNECT_CONNECT_H

#include "programs/common/shell/command.h"

/* The whole command, in the program that it becomes. */
enum exit_code connect_run(const struct arguments *arguments);

#endif
