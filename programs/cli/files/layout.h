/* Where the files of a backup are. Those of FILE are in FILE.files, and the scheduled backups of a
 * cluster share pawl-CLUSTER.files.
 *
 * A complete backup has a list in that folder: a line "SIZE KEY" for each file, and then LIST_END
 * with its log index. A backup whose files were not all copied has no list, and its name ends with
 * INCOMPLETE_SUFFIX, so that it replaces no complete one. Pure. */
#ifndef PAWL_CLI_FILES_LAYOUT_H
#define PAWL_CLI_FILES_LAYOUT_H

#include <inttypes.h>

#include "proto/base/arena.h"

#define INCOMPLETE_SUFFIX ".missing-files"
#define LIST_END          "entry %" PRId64 "\n"

/* Returns the time in the name that pawl serve gives to a backup, or 0 for any other path. */
uint64_t layout_scheduled_s(const char *backup);
/* Returns whether two scheduled backups belong to the same cluster. */
bool layout_is_same_series(const char *backup, const char *other);
bool layout_is_incomplete(const char *backup);
const char *layout_folder(struct arena *arena, const char *backup);
const char *layout_list(struct arena *arena, const char *backup, int64_t index);

#endif
