/* A file that gets its final name only when it is complete. Where the file system allows
 * it, a draft has no name at all while it is written, so a killed command leaves nothing behind.
 * A function that returns false has set errno. */
#ifndef PAWL_FILE_DRAFT_H
#define PAWL_FILE_DRAFT_H

#include <limits.h>
#include <stdbool.h>
#include <sys/types.h>

struct file_draft {
    int fd;
    char path[PATH_MAX]; /* the temporary name */
    bool is_at_path;
};

/* The temporary name is `prefix` with a random suffix. A visible draft has that name from the
 * start, so that other processes can watch it. */
bool file_draft_open(struct file_draft *draft, const char *prefix, mode_t mode, bool is_visible);
/* Flushes the content, and replaces `target` with it. The caller flushes the directory. */
bool file_draft_publish(struct file_draft *draft, const char *target);
/* Deletes the draft unless it was published. */
void file_draft_close(struct file_draft *draft);

#endif
