/* Compares the references in a backup with the list of its files.
 *
 * A reference without a file is no error. The store may have lost the file, but a user may also
 * have deleted it, typed the reference, or taken it from another cluster. */
#ifndef PAWL_CLI_FILES_REFERENCES_H
#define PAWL_CLI_FILES_REFERENCES_H

#include "programs/cli/files/folder.h"

/* Adds to `list` the earlier copies of referenced files that the store no longer has. Warns of
 * those, and of the files without a copy. Returns false if the references cannot be read. */
bool references_keep(struct walk *walk, const char *backup);
/* Warns of each referenced file that is neither in `list` nor intact in `store`. */
void references_check(const struct walk *walk, const char *backup, const char *store);

#endif
