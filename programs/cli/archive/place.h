/* The directories of an archive. */
#ifndef PAWL_CLI_ARCHIVE_PLACE_H
#define PAWL_CLI_ARCHIVE_PLACE_H

#include <limits.h>

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* pawl serve sets this variable to the path of its note (files/mount_note.h). */
#define ARCHIVE_NOTE_VARIABLE "PAWL_ARCHIVE_MOUNT_NOTE"

/* Fails if pawl serve has seen the parent of `folder` on a mount that is now missing. */
MUST_USE enum pawl_error place_check_mount(const char *folder, struct pawl_diag *diag);
/* pawl serve notes `archive.to` in its data directory, for the deletions on its machine. NULL
 * stands for no archive. A failure only makes them report an archive that they did not search. */
void place_note(const char *data, const char *archive);
bool place_find(const char *data, char archive_out[PATH_MAX]);
/* Creates the folder unless it exists. */
MUST_USE enum pawl_error place_create(const char *folder, struct pawl_diag *diag);
/* Replaces the file atomically. */
MUST_USE enum pawl_error place_write(const char *path, struct bytes content,
                                     struct pawl_diag *diag);
/* Makes the names in the folder durable. */
MUST_USE enum pawl_error place_sync(const char *folder, struct pawl_diag *diag);

#endif
