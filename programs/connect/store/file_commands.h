/* pawl file put, get and rm. They use the store in PAWL_FILES, which pawl sets on the machine of
 * the cluster, or else a gateway. */
#ifndef PAWL_CONNECT_STORE_FILE_COMMANDS_H
#define PAWL_CONNECT_STORE_FILE_COMMANDS_H

#include "programs/common/exec/file_command.h"

enum exit_code file_put_run(const struct arguments *arguments);
enum exit_code file_get_run(const struct arguments *arguments);
enum exit_code file_rm_run(const struct arguments *arguments);

#endif
