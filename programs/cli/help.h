/* Help texts and the command reference, generated from the command table. */
#ifndef PAWL_CLI_HELP_H
#define PAWL_CLI_HELP_H

#include <stdio.h>

#include "programs/common/shell/command.h"

/* A table of indented lines. */
extern const char help_exit_codes[];

/* Writes help on what the arguments name: a command, a noun, or nothing. */
void help_write(FILE *file, const struct arguments *arguments);
/* Writes docs/reference/cli.md, for tests to compare and regenerate. */
void help_reference_write(FILE *file);

#endif
