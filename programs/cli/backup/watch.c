#include "programs/cli/backup/watch.h"

#include <fcntl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "programs/cli/files/local.h"
#include "programs/cli/process/texts.h"
#include "programs/cli/process/thread.h"
#include "programs/common/draft/file_draft.h"
#include "programs/common/shell/session.h"

/* A node rejects new workflows below 128 MiB. The rest covers what is written between two looks. */
enum { RESERVE_MIB = 256, LOOK_MS = 20, TOUCH_MS = 5000 };

static struct {
    const struct arguments *arguments;
    char directory[PATH_MAX], draft[PATH_MAX];
    atomic_bool has_draft;
} watched;

static void disk_check(void)
{
    struct statvfs disk;
    char text[PATH_MAX + 160];
    if (statvfs(watched.directory, &disk) != 0 ||
        (uint64_t)disk.f_bavail * disk.f_frsize >= (uint64_t)RESERVE_MIB << 20)
        return;

    if (watched.has_draft)
        (void)unlink(watched.draft);
    snprintf(text, sizeof text,
             "the backup would leave the node less than %d MiB of disk space in %s, so it was "
             "abandoned",
             RESERVE_MIB, watched.directory);
    _exit((int)error_print(watched.arguments, PAWL_E_IO, text,
                           "make room for the backup and a copy of the store"));
}

static void *disk_watch(void *)
{
    for (;; pause_ms(LOOK_MS))
        disk_check();
    return NULL;
}

void watch_disk(const struct arguments *arguments, const char *directory)
{
    struct arena arena = {0};
    struct stat node, scratch;
    const char *data = local_data_find(arguments, &arena);
    const bool is_shared = data != NULL && stat(data, &node) == 0 &&
                           stat(directory, &scratch) == 0 && node.st_dev == scratch.st_dev;
    arena_done(&arena);
    if (!is_shared)
        return;

    watched.arguments = arguments;
    snprintf(watched.directory, sizeof watched.directory, "%s", directory);
    disk_check();
    memory_require(thread_start_detached(disk_watch, NULL) == 0);
}

static void *draft_watch(void *)
{
    for (;; pause_ms(TOUCH_MS))
        (void)utimensat(AT_FDCWD, watched.draft, NULL, AT_SYMLINK_NOFOLLOW);
    return NULL;
}

void watch_draft(const struct file_draft *draft)
{
    snprintf(watched.draft, sizeof watched.draft, "%s", draft->path);
    watched.has_draft = true;
    memory_require(thread_start_detached(draft_watch, NULL) == 0);
}
