/* Compares the references in a backup with the list of its files. A referenced file is lost if it
 * is missing, and cannot have been deleted on purpose. */
#ifndef PAWL_CLI_FILES_REFERENCES_H
#define PAWL_CLI_FILES_REFERENCES_H

#include "programs/cli/files/folder.h"

/* Adds to `list` the earlier copies of referenced files that the store no longer has. Warns of
 * those, and of the files without a copy. A lost file without a copy sets `skipped`.
 * Returns false if the references cannot be read. */
bool references_keep(struct walk *walk, const char *backup);
/* Warns of each referenced file outside `list` that is neither intact nor deleted in `store`.
 * Returns false if there is such a file, or if the references cannot be read. */
bool references_check(const struct walk *walk, const char *backup, const char *store);

#endif
