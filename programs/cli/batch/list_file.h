/* Reads the file of --ids or --keys. */
#ifndef PAWL_CLI_BATCH_LIST_FILE_H
#define PAWL_CLI_BATCH_LIST_FILE_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

struct list_file {
    const char **entries; /* point into `text` */
    size_t count, capacity;
    struct buffer text;
    struct buffer outputs; /* the packed pair "outputs": {key: result}; empty if no key has one */
};

/* Ignores blank lines, and blanks around an entry. With `has_keys`, a result in JSON can follow
 * each key: after a tab, or after a space if it is an object. `list` starts zeroed. */
MUST_USE enum pawl_error list_file_read(const char *path, bool has_keys, struct list_file *list,
                                        struct pawl_diag *diag);
void list_file_done(struct list_file *list);

#endif
