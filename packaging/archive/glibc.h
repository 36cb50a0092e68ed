/* The functions that pawl uses and glibc 2.28 does not have. The archive's build includes this
 * header in every file, so it includes nothing. All other builds check the types. */
#ifndef PAWL_ARCHIVE_GLIBC_H
#define PAWL_ARCHIVE_GLIBC_H

struct timespec;

int archive_cond_clockwait(void *condition, void *mutex, int clock, const struct timespec *until);
int archive_addclosefrom(void *actions, int first);

#define pthread_cond_clockwait                   archive_cond_clockwait
#define posix_spawn_file_actions_addclosefrom_np archive_addclosefrom

#define SYS_pidfd_open 434 /* from Linux 5.3 on */

#endif
