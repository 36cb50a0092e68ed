/* Each function calls the real one if the machine's glibc has it. */
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <pthread.h>
#include <spawn.h>
#include <stdlib.h>

#include "packaging/archive/glibc.h"

enum { NS_PER_S = 1000000000, CONDITION_IS_MONOTONIC = 2 /* a bit in glibc 2.28 and 2.29 */ };

static __typeof__(archive_cond_clockwait) *real_clockwait;
static __typeof__(archive_addclosefrom) *real_addclosefrom;

__attribute__((constructor)) static void functions_find(void)
{
    *(void **)&real_clockwait = dlsym(RTLD_DEFAULT, "pthread_cond_clockwait");
    *(void **)&real_addclosefrom = dlsym(RTLD_DEFAULT, "posix_spawn_file_actions_addclosefrom_np");
}

/* Without the real function, a step of the wall clock during the wait changes its length. */
int archive_cond_clockwait(void *condition, void *mutex, int clock, const struct timespec *until)
{
    if (real_clockwait != NULL)
        return real_clockwait(condition, mutex, clock, until);
    const unsigned flags =
        __atomic_load_n(&((pthread_cond_t *)condition)->__data.__wrefs, __ATOMIC_RELAXED);
    struct timespec now, end;
    (void)clock_gettime(clock, &now);
    (void)clock_gettime(flags & CONDITION_IS_MONOTONIC ? CLOCK_MONOTONIC : CLOCK_REALTIME, &end);
    const long ns = end.tv_nsec + until->tv_nsec - now.tv_nsec + NS_PER_S;
    end.tv_sec += until->tv_sec - now.tv_sec - 1 + ns / NS_PER_S;
    end.tv_nsec = ns % NS_PER_S;
    return pthread_cond_timedwait(condition, mutex, &end);
}

/* posix_spawn ignores a descriptor that has been closed in the meantime. */
int archive_addclosefrom(void *actions, int first)
{
    if (real_addclosefrom != NULL)
        return real_addclosefrom(actions, first);
    DIR *descriptors = opendir("/proc/self/fd");
    if (descriptors == NULL)
        return errno;
    int error = 0;
    for (const struct dirent *entry; error == 0 && (entry = readdir(descriptors)) != NULL;) {
        const int fd = (int)strtol(entry->d_name, NULL, 10);
        if (entry->d_name[0] != '.' && fd >= first)
            error = posix_spawn_file_actions_addclose(actions, fd);
    }
    (void)closedir(descriptors);
    return error;
}
