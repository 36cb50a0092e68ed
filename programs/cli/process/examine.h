/* Examines a path one name at a time, so that a hang can be attributed to its mount point. */
#ifndef PAWL_CLI_PROCESS_EXAMINE_H
#define PAWL_CLI_PROCESS_EXAMINE_H

#include <limits.h>
#include <stdint.h>

struct path_facts {
    enum path_state { PATH_PENDING, PATH_KNOWN, PATH_HUNG } state;
    char hung_at[PATH_MAX]; /* with PATH_HUNG: the first resolved name that does not respond */

    /* From the last examination that has finished. All are zero before the first one. */
    char resolved[PATH_MAX]; /* without links, even if the path is missing; "": a loop */
    uint64_t device, inode;  /* 0: it is missing */
    int read_error;          /* an errno; 0: it is readable */
};

/* Blocks as long as the file system does. `announce`, which may be NULL, gets
 * each name before that is touched. */
struct path_facts path_examine(const char *path, void (*announce)(void *user, const char *name),
                               void *user);

#endif
