/* Threads that accompany the making of a backup, until the process exits. */
#ifndef PAWL_CLI_BACKUP_WATCH_H
#define PAWL_CLI_BACKUP_WATCH_H

#include "programs/common/shell/command.h"

struct file_draft;

/* Keeps the temporary files in `directory` from filling the disk of the node whose socket is the
 * command's connection. If space runs low, this ends the process with an error, which frees them.
 * Does nothing if the directory is on another disk. */
void watch_disk(const struct arguments *arguments, const char *directory);
/* Touches a visible draft, so that other machines do not take it for stalled while the backup is
 * verified. watch_disk deletes the draft before it ends the process. Call this at most once. */
void watch_draft(const struct file_draft *draft);

#endif
