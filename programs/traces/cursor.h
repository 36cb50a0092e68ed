/* The exporter's cursor, in the file "cursor" of its directory.
 *
 * The file is one line of fixed size, which is overwritten in place and not synced. A power failure
 * can leave an earlier cursor, which only repeats spans.
 */
#ifndef PAWL_TRACES_CURSOR_H
#define PAWL_TRACES_CURSOR_H

#include "programs/common/export/feed.h"

struct cursor_file {
    const char *directory;
    int fd; /* holds a lock until the process exits */
};

/* Creates the directory if it is missing. `cursor_out` is "" if none is stored. Returns
 * PAWL_E_LOCKED if another exporter uses the directory, PAWL_E_CORRUPT and PAWL_E_IO. */
MUST_USE enum pawl_error cursor_open(struct cursor_file *file, const char *directory,
                                     char cursor_out[FEED_CURSOR_BYTES], struct pawl_diag *diag);
MUST_USE enum pawl_error cursor_store(const struct cursor_file *file, const char *cursor,
                                      struct pawl_diag *diag);

#endif
