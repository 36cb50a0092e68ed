/* Finds and signals the processes below another one, in any process group or session.
 *
 * `ancestor` must be this process or a child that it has not reaped, so that its ID is not reused.
 * A process is opened before its ancestry is read, and the signal goes through that descriptor. An
 * unrelated process that reuses an ID therefore never gets a signal. */
#ifndef PAWL_CLI_PROCESS_DESCENDANTS_H
#define PAWL_CLI_PROCESS_DESCENDANTS_H

#include <stdbool.h>
#include <sys/types.h>

/* Returns 0 for a process that has gone. */
pid_t process_parent(pid_t pid);
/* An orphan stays a zombie forever in a container whose first process reaps none. */
bool process_is_zombie(pid_t pid);
bool descendants_contain(pid_t ancestor, pid_t pid);
/* Returns false, and sends nothing, unless `pid` is a descendant. Needs Linux 5.1. */
bool descendant_signal(pid_t ancestor, pid_t pid, int number);
void descendants_signal(pid_t ancestor, int number);

#endif
