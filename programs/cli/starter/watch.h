/* Deploys the definitions of a project to `pawl dev`, and again whenever a file is saved.
 *
 * 1. Each change gets a generated version, so runs keep theirs and a start uses the last save.
 * 2. A file with a mistake deploys nothing. Its errors and warnings go to standard error.
 * 3. If several files have the same definition, only the highest version is generated. The others
 *    are deployed as written.
 */
#ifndef PAWL_CLI_STARTER_WATCH_H
#define PAWL_CLI_STARTER_WATCH_H

#include "programs/common/shell/command.h"
#include "proto/base/bytes.h"
#include "proto/base/error.h"

struct watch;

/* The arguments must outlive the watch, which lasts until the process exits. NULL: no memory. */
struct watch *watch_new(const struct arguments *arguments, const char *connection);
/* Replaces the watched files and folders. `roots` is a sequence of NUL-terminated strings, a
 * namespace and then a path for each. The first call deploys before it returns, and starts the
 * thread that watches. */
MUST_USE enum pawl_error watch_set(struct watch *watch, struct bytes roots, struct pawl_diag *diag);
/* Prints the names of the deployed definitions, without a line break. */
void watch_names_print(struct watch *watch);

#endif
