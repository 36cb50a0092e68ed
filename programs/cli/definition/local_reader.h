/* The address and the key of the statistics reader that pawl serve runs. They are in the data
 * directory, so that a caller with the node's socket needs no options. */
#ifndef PAWL_CLI_DEFINITION_LOCAL_READER_H
#define PAWL_CLI_DEFINITION_LOCAL_READER_H

#include <limits.h>
#include <stdbool.h>

#include "proto/base/error.h"
#include "proto/base/limits.h"

struct local_reader {
    char address[NAME_BYTES_MAX + 1];
    char key_path[PATH_MAX];
};

/* Returns false with errno after a failure. */
bool local_reader_publish(const char *data, const char *address, const char *key);
void local_reader_withdraw(const char *data);
/* Returns PAWL_E_INVALID if the socket's machine has published no reader. */
MUST_USE enum pawl_error local_reader_find(const char *socket, struct local_reader *reader_out,
                                           struct pawl_diag *diag);

#endif
