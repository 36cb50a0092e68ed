/* The signal mask of the threads that run the program's handlers and callbacks. */
#ifndef PAWL_CLIENT_THREADS_SIGNALS_H
#define PAWL_CLIENT_THREADS_SIGNALS_H

#include <signal.h>

/* Blocks the calling thread's signals, so that the threads which it creates next take none. Faults
 * stay unblocked: otherwise the kernel would bypass the program's crash handler. */
void signals_block(sigset_t *before_out);

#endif
