/* A store in a shared directory, whose server may hang. Each operation of directory_backend gets a
 * time limit, and is PAWL_E_NOT_READY after it. The source or draft is then closed. */
#ifndef PAWL_FILES_MOUNTED_H
#define PAWL_FILES_MOUNTED_H

#include <sys/statvfs.h>

#include "programs/common/files/backend.h"

extern const struct backend mounted_backend;

/* As directory_append and directory_discard, for a draft of this backend. */
MUST_USE enum pawl_error mounted_append(struct object_draft *draft, struct bytes data,
                                        struct pawl_diag *diag);
void mounted_discard(struct object_draft *draft);
/* As statvfs. Returns false after a failure. */
bool mounted_measure(const struct file_location *location, struct statvfs *disk_out);

#endif
