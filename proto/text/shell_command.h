/* Decides how the `arguments` of a task reach its shell command. The connector acts on the result,
 * and the linter warns from it. */
#ifndef PAWL_PROTO_SHELL_COMMAND_H
#define PAWL_PROTO_SHELL_COMMAND_H

#include "proto/base/bytes.h"

enum shell_arguments {
    SHELL_ARGUMENTS_READ,     /* the command reads "$1", "$@" or the like itself */
    SHELL_ARGUMENTS_APPENDED, /* it is one simple command, so "$@" is appended to it */
    SHELL_ARGUMENTS_UNUSED,   /* it consists of several commands, and none reads them */
};

/* Returns `command` without trailing white space. */
struct bytes shell_command_trim(struct bytes command);
enum shell_arguments shell_arguments_of(struct bytes command);

#endif
