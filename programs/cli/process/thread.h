/* Starts the detached threads of a process that also forks. */
#ifndef PAWL_CLI_THREAD_H
#define PAWL_CLI_THREAD_H

/* Returns 0 once the thread runs, or an errno. A thread allocates memory while it starts, and
 * AddressSanitizer's allocator stays locked in a child that is forked at that moment. */
int thread_start_detached(void *(*run)(void *), void *argument);

#endif
