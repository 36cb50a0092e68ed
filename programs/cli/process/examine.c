#include "programs/cli/process/examine.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/vfs.h>
#include <unistd.h>

#define OWN_DIRECTORY "/proc/self/cwd/"

enum { LINKS_MAX = 40 };

struct walk {
    char done[PATH_MAX]; /* has no links; "" is the root */
    char rest[PATH_MAX];
};

static void name_drop(struct walk *walk)
{
    char *slash = strrchr(walk->done, '/');
    if (slash != NULL)
        *slash = '\0';
}

/* Moves the next name from `rest` to `done`. Returns false if the result is too long. */
static bool name_take(struct walk *walk)
{
    const char *name = walk->rest + strspn(walk->rest, "/");
    const size_t size = strcspn(name, "/"), used = strlen(walk->done);
    if (used + size + 2 > PATH_MAX)
        return false;

    if (size == 2 && name[0] == '.' && name[1] == '.') {
        name_drop(walk);
    } else if (size > 1 || (size == 1 && name[0] != '.')) {
        snprintf(walk->done + used, PATH_MAX - used, "/%.*s", (int)size, name);
    }
    memmove(walk->rest, name + size, strlen(name + size) + 1);
    return true;
}

/* Replaces the last name of `done` with the link's target. Fails in the same way. */
static bool link_follow(struct walk *walk, const char *target, size_t size)
{
    const size_t rest_bytes = strlen(walk->rest) + 1;
    if (size + rest_bytes > PATH_MAX)
        return false;

    memmove(walk->rest + size, walk->rest, rest_bytes);
    memcpy(walk->rest, target, size);
    name_drop(walk);
    if (target[0] == '/')
        walk->done[0] = '\0';
    return true;
}

struct path_facts path_examine(const char *path, void (*announce)(void *user, const char *name),
                               void *user)
{
    struct path_facts facts = {.state = PATH_KNOWN};
    struct walk walk = {.done = ""};

    bool is_valid = snprintf(walk.rest, sizeof walk.rest, "%s", path) < PATH_MAX &&
                    (path[0] == '/' || link_follow(&walk, OWN_DIRECTORY, strlen(OWN_DIRECTORY)));
    for (unsigned link_count = 0; is_valid && walk.rest[0] != '\0';) {
        char target[PATH_MAX];
        struct statfs ignored;
        is_valid = name_take(&walk);
        if (announce != NULL && walk.done[0] != '\0')
            announce(user, walk.done);

        const ssize_t size = readlink(walk.done, target, sizeof target);
        if (size > 0)
            is_valid = ++link_count <= LINKS_MAX && link_follow(&walk, target, (size_t)size);
        else /* unlike stat, this is never answered from the cache of a network file system */
            (void)statfs(walk.done, &ignored);
    }

    struct stat file;
    if (is_valid)
        snprintf(facts.resolved, PATH_MAX, "%s", walk.done[0] != '\0' ? walk.done : "/");
    facts.read_error = access(path, R_OK) == 0 ? 0 : errno;
    if (stat(path, &file) == 0) {
        facts.device = file.st_dev;
        facts.inode = file.st_ino;
    }
    return facts;
}
