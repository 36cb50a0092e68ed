/* Copies the files of a directory store into the folder of a backup (layout.h).
 *
 * Each backup renews the time of every copy that it needs. A copy that is older than the oldest
 * backup therefore belongs to none, and is deleted. */
#ifndef PAWL_CLI_FILES_MIRROR_H
#define PAWL_CLI_FILES_MIRROR_H

#include "programs/common/shell/command.h"

struct file_draft;

/* Call this after the snapshot, and before it gets its name `backup`. `snapshot` is touched
 * meanwhile, so that other machines see progress. The store must be a local directory. Fails if a
 * file was not copied, and does not wait for a store that hangs. An empty store gets no folder. */
MUST_USE enum pawl_error mirror_update(const struct arguments *arguments, const char *backup,
                                       int64_t index, const struct file_draft *snapshot,
                                       bool *has_folder_out, struct pawl_diag *diag);
/* For an incomplete backup: keeps the earlier copies that it needs, and counts the missing. */
void mirror_salvage(const char *backup);

#endif
