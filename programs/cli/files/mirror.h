/* The copy of a directory's files that belongs to a backup. That of FILE is FILE.files; the
 * scheduled backups of a cluster share pawl-CLUSTER.files.
 *
 * Each backup renews the time of every copy whose file is still in the store. A copy that is older
 * than the oldest backup therefore belongs to none, and is deleted.
 *
 * Each backup also leaves a list in the folder: a line "SIZE KEY" for each file, and then the line
 * "entry INDEX" with the backup's log index. */
#ifndef PAWL_CLI_FILES_MIRROR_H
#define PAWL_CLI_FILES_MIRROR_H

#include "programs/common/shell/command.h"

struct pawl;

/* Returns whether the path has the name that pawl serve gives to its backups. */
bool mirror_is_scheduled(const char *backup);
/* Call this after the snapshot, and before it gets its name `backup`. `snapshot_fd` is touched
 * meanwhile, so that other machines see progress. Does nothing without a local directory. */
MUST_USE enum pawl_error mirror_update(const struct arguments *arguments, const char *backup,
                                       int64_t index, int snapshot_fd, struct pawl_diag *diag);
/* Warns that a backup lacks the files, if the cluster has a store that this command cannot find. */
void mirror_warn_of_remote(const struct arguments *arguments, struct pawl *pawl);
/* Warns that a backup on standard output lacks the files, if the store has any. */
void mirror_warn_of_stream(const struct arguments *arguments);

/* Fails if the folder of the command's backup is missing a listed file, and warns if the folder or
 * the list is missing. `summary` is pawld's answer about the backup. */
MUST_USE enum pawl_error mirror_verify(const struct arguments *arguments, struct bytes summary,
                                       struct pawl_diag *diag);
/* Copies the backup's files into the store of the restored node, and checks that store likewise. */
MUST_USE enum pawl_error mirror_restore(const struct arguments *arguments, struct bytes summary,
                                        struct pawl_diag *diag);

#endif
