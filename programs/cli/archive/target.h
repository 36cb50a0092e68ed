/* The archived run that a command line names, as shell/target.h finds one in a cluster. */
#ifndef PAWL_CLI_ARCHIVE_TARGET_H
#define PAWL_CLI_ARCHIVE_TARGET_H

#include "programs/common/shell/session.h"

struct archived_run {
    struct bytes workflow, events; /* with the names that the output needs; the wire's for text */
    bool is_truncated;
    struct bytes values; /* its large members by their IDs; empty if it has none */
};

/* A whole command: finds the run in the directory of --archive, and prints it. */
enum exit_code with_archived_run(const struct arguments *arguments,
                                 enum exit_code (*print)(const struct arguments *arguments,
                                                         const struct archived_run *run));

#endif
