/* pawl audit --archive: copies the audit log to one file of JSON lines for each UTC day.
 *
 * Appending after the last copied ID would not do: a record's `count` grows for up to an hour, and
 * a restored cluster uses IDs again. So each pass merges the whole log, which is bounded, into the
 * files. A record replaces the line with its ID and time, and all other lines stay. */
#ifndef PAWL_CLI_ARCHIVE_AUDIT_COPY_H
#define PAWL_CLI_ARCHIVE_AUDIT_COPY_H

#include "programs/common/shell/command.h"

enum exit_code audit_copy(const struct arguments *arguments);

#endif
