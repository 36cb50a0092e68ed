/* Keeps the restore of a staging copy out of the original's file store and archive.
 *
 * A cluster uses only a store that has the mark of its identity, and pawld gives a copy another
 * identity. So the copy's mark must never reach a store that another cluster has marked. */
#ifndef PAWL_CLI_FILES_STAGING_H
#define PAWL_CLI_FILES_STAGING_H

#include "programs/cli/files/folder.h"
#include "programs/cli/process/texts.h"

/* Appends the names of the marks in a folder, which need not exist. */
MUST_USE enum pawl_error staging_marks_list(struct walk *walk, const char *path,
                                            struct texts *marks_out);
/* Marks the store `to` for a copy of a backup with the marks `original`. Returns PAWL_E_CONFLICT,
 * and changes nothing, if it has the mark of another cluster. `data` is the copy's directory. */
MUST_USE enum pawl_error staging_store_claim(struct walk *walk, const struct texts *original,
                                             const char *data);
/* Warns if the copy's `archive.to` already has an archive, which may be the original's. An archive
 * has no mark, and an earlier copy may have written it, so that is no error. */
void staging_archive_warn(struct arena *arena, const char *path);

#endif
