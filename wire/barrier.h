/* Waits for the threads of nng, before a dialer whose dial was abandoned is freed.
 *
 * In nng 1.9 to 1.11, freeing a dialer does not wait for an operation that the resolver or the
 * poller is just completing. That thread then uses the freed memory. */
#ifndef PAWL_WIRE_BARRIER_H
#define PAWL_WIRE_BARRIER_H

#include <stdbool.h>

/* Returns true when both threads have finished what they were completing at the time of the call.
 * Returns false if memory or descriptors are exhausted. Must not be called on a thread of nng. */
bool barrier_pass(void);

#endif
