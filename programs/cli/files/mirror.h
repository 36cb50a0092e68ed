/* Copies the files of a directory store into the folder of a backup (layout.h).
 *
 * Each backup renews the time of every copy that it needs. A copy that is older than the oldest
 * backup therefore belongs to none, and is deleted. */
#ifndef PAWL_CLI_FILES_MIRROR_H
#define PAWL_CLI_FILES_MIRROR_H

#include "programs/common/shell/command.h"

struct file_draft;
struct pawl;

/* Call this after the snapshot, and before it gets its name `backup`. `snapshot` is touched
 * meanwhile, so that other machines see progress. Does nothing without a local directory. Fails if
 * a file was not copied, and does not wait for a store that hangs. */
MUST_USE enum pawl_error mirror_update(const struct arguments *arguments, const char *backup,
                                       int64_t index, const struct file_draft *snapshot,
                                       struct pawl_diag *diag);
/* For an incomplete backup: keeps the earlier copies that it needs, and counts the missing. */
void mirror_salvage(const char *backup);

/* Warns that a backup lacks the files, if the cluster has a store that this command cannot find. */
void mirror_warn_of_remote(const struct arguments *arguments, struct pawl *pawl);
/* Warns that a backup on standard output lacks the files, unless the store has none. */
void mirror_warn_of_stream(const struct arguments *arguments);

#endif
