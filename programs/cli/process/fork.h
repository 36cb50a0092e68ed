/* Forks children whose lifetime depends on that of this program. */
#ifndef PAWL_CLI_FORK_H
#define PAWL_CLI_FORK_H

#include <sys/types.h>

/* Like fork(), but the kernel kills the child when the calling thread ends. An orphan would keep
 * the locks that it inherited, and the user may run a killed command again at once. */
pid_t fork_dependent(void);
/* Like fork(), but in the child it returns only after this process has died, also with its whole
 * process group. The child's only descriptor is `input_fd`, as its standard input. */
pid_t fork_survivor(const char *name, int input_fd);
/* A child that executes no program would otherwise keep its parent's sockets and locks open. */
void fork_close_descriptors(int first);

#endif
