/* The table of commands: it drives parsing, help, suggestions and tests. It knows every command, so
 * nothing that a command uses may know it: main.c passes it down. */
#ifndef PAWL_CLI_TABLE_H
#define PAWL_CLI_TABLE_H

#include "client/shell/command.h"

/* A row without a noun ends it. */
extern const struct command commands[];

#endif
