/* A process that touched memory which is not there: it ends in words, or begins again.
 *
 * The store is a file in memory. A page that its disk cannot read, or that points to nowhere, ends
 * the process at once (SIGBUS, SIGSEGV, SIGABRT). Where it was at work on the store alone the store
 * is to blame: that is remembered in its folder, and the program begins again, in the same process,
 * without touching that store any more. Where even that does not help it ends, with status 70.
 */
#ifndef PAWL_NODE_HOST_CRASH_H
#define PAWL_NODE_HOST_CRASH_H

#include <stdbool.h>

/* Once, before there are other threads. words: the command line of this process; they live on. */
void crash_catch(char *const words[]);
/* In the data directory: it is there when the store has ended a process. */
extern const char crash_mark[];
/* The data directory whose store is open; below 0: none is. */
void crash_data_dir(int fd);
/* This thread works on the store from now on, and on nothing else; or it does not any more. */
void crash_blames_store(bool is_blamed);

/* Sets the function that the handler calls, on the faulting thread, when the program itself has
 * crashed. A signal that another process sent blames nothing. `note` must be async-signal-safe. */
void crash_notes_with(void (*note)(int data_dir, const char *cause));

struct crash_stack {
    char bytes[64 << 10];
};
/* Lets the handler run on this thread after a stack overflow. `stack` must outlive the thread's
 * work. crash_catch does this for its own thread. */
void crash_use_stack(struct crash_stack *stack);

#endif
