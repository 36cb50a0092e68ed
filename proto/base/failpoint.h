/* Failpoints: named places at which a test can pause or kill a process. They exist only in builds
 * with PAWL_FAILPOINTS; in other builds the macros expand to nothing. The deterministic code in
 * raft/, workflow/ and node/replica/ must not use them.
 *
 * A test arms a failpoint, also while the process runs, by creating a file in the directory that
 * the environment variable PAWL_FAILPOINT_DIR names. The process renames the file to NAME.reached,
 * so a failpoint fires once for each time that it is armed.
 *
 *   NAME.exit     FAILPOINT("NAME") kills the process with SIGKILL.
 *   NAME.pause    FAILPOINT("NAME") blocks the calling thread until NAME.reached is removed.
 *   NAME.request  FAILPOINT_IS_REQUESTED("NAME") returns true.
 */
#ifndef PAWL_PROTO_BASE_FAILPOINT_H
#define PAWL_PROTO_BASE_FAILPOINT_H

#include <stdbool.h>

#ifdef PAWL_FAILPOINTS

#include <errno.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* Returns false if failpoints are off in this process or the path is too long. */
static inline bool failpoint_path(const char *name, const char *suffix, char path_out[PATH_MAX])
{
    const char *directory = getenv("PAWL_FAILPOINT_DIR");
    return directory != NULL &&
           snprintf(path_out, PATH_MAX, "%s/%s.%s", directory, name, suffix) < PATH_MAX;
}

/* Returns true, and disarms the failpoint, if it is armed with this action. Preserves errno. */
static inline bool failpoint_take(const char *name, const char *action)
{
    char armed[PATH_MAX], reached[PATH_MAX];
    const int saved_errno = errno;
    const bool is_taken = failpoint_path(name, action, armed) && access(armed, F_OK) == 0 &&
                          failpoint_path(name, "reached", reached) && rename(armed, reached) == 0;
    if (is_taken)
        fprintf(stderr, "level=info msg=\"failpoint reached\" name=%s action=%s\n", name, action);
    errno = saved_errno;
    return is_taken;
}

static inline void failpoint_reach(const char *name)
{
    enum { POLL_US = 5000 };
    char reached[PATH_MAX];
    if (failpoint_take(name, "exit"))
        kill(getpid(), SIGKILL);
    if (failpoint_take(name, "pause") && failpoint_path(name, "reached", reached))
        while (access(reached, F_OK) == 0)
            usleep(POLL_US);
}

#define FAILPOINT(name)              failpoint_reach(name)
#define FAILPOINT_IS_REQUESTED(name) failpoint_take(name, "request")

#else

#define FAILPOINT(name)              ((void)0)
#define FAILPOINT_IS_REQUESTED(name) false

#endif

#endif
