/* pawl batch delete --archive: erases the matching runs from an archive instead of the cluster. The
 * cluster checks the caller's permission, keeps the audit record, and shows what remains there. */
#ifndef PAWL_CLI_ERASURE_OF_ARCHIVE_H
#define PAWL_CLI_ERASURE_OF_ARCHIVE_H

#include "programs/common/shell/command.h"

enum exit_code archive_delete(const struct arguments *arguments);

#endif
