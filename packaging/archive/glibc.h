/* The functions that pawl uses and glibc 2.28 does not have. The archive's build includes this
 * header in every file. */
#ifndef PAWL_ARCHIVE_GLIBC_H
#define PAWL_ARCHIVE_GLIBC_H

#include <pthread.h>
#include <spawn.h>

#define pthread_cond_clockwait                   archive_cond_clockwait
#define posix_spawn_file_actions_addclosefrom_np archive_addclosefrom

int pthread_cond_clockwait(pthread_cond_t *condition, pthread_mutex_t *mutex, clockid_t clock,
                           const struct timespec *until);
int posix_spawn_file_actions_addclosefrom_np(posix_spawn_file_actions_t *actions, int first);

#endif
