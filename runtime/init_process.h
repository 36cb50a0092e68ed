/* Support for running as the first process of a container. */
#ifndef PAWL_RUNTIME_INIT_PROCESS_H
#define PAWL_RUNTIME_INIT_PROCESS_H

/* Does nothing unless this is process 1, which inherits every orphan. Process 1 forks, and only the
 * child returns: the parent reaps orphans, forwards signals and exits with the child's status. Call
 * this before any thread or child process is started. */
void init_process_split(void);

#endif
