/* The command table of `pawl`. It drives parsing, help, suggestions and docs/reference/cli.md. The
 * rows are in the commands.def of each folder. */
#ifndef PAWL_CLI_TABLE_H
#define PAWL_CLI_TABLE_H

#include "programs/common/shell/command.h"

/* The commands of a noun are adjacent. A row without a noun ends the table. */
extern const struct command commands[];

/* One entry of `pawl --help`. */
struct noun {
    const char *name;
    const char *summary; /* at most NOUN_SUMMARY_MAX characters */
    const char *group;   /* the nouns of a group are adjacent */
};
enum { NOUN_SUMMARY_MAX = 28 };
/* A row without a name ends the table. */
extern const struct noun nouns[];

#endif
