/* Compares the references in a backup with the list of its files. A referenced file is lost if it
 * is missing, this store has generated its ID, and it cannot have been deleted on purpose. Any
 * caller can send any other reference, so that must not fail a backup. */
#ifndef PAWL_CLI_FILES_REFERENCES_H
#define PAWL_CLI_FILES_REFERENCES_H

#include "programs/cli/files/folder.h"

struct file_draft;

/* Appends the `mentions` of a backup that is being written. Warns, and returns false, if they
 * cannot be read. */
bool references_read_draft(const struct file_draft *snapshot, struct buffer *mentions_out);
/* Adds to `list` the earlier copies of referenced files that the store no longer has. Warns of
 * those, and of the files without a copy. A lost file without a copy sets `skipped`. */
void references_keep(struct walk *walk, struct bytes mentions);
/* For a backup without a folder: calls `visit` for each lost file outside `list`, sets `skipped`
 * for it, and warns of the others. If `from` is NULL, all files count as lost. */
MUST_USE enum pawl_error references_visit_lost(struct walk *walk, struct bytes mentions);
/* Warns of each referenced file outside `list` that is neither intact nor deleted in `store`.
 * Returns false if there is such a file, or if the references cannot be read. */
bool references_check(const struct walk *walk, const char *backup, const char *store);
/* Adds to `list` the files that an incomplete backup needs in `store`, and warns of the missing
 * files of other stores. The backup may not have reached a namespace's key, so a file of unknown
 * origin counts as needed. */
MUST_USE enum pawl_error references_list(struct walk *walk, const char *backup, const char *store);

#endif
