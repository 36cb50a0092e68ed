/* The pool: hand-outs on their way to a handler, and the threads that run handlers. */
#ifndef PAWL_CLIENT_POOL_H
#define PAWL_CLIENT_POOL_H

#include "client/worker/task.h"

/* On the library's thread: a hand-out has come, or was withdrawn. */
void pool_take(struct pawl *pawl, const struct client_output *output);
void pool_withdraw(struct pawl *pawl, const struct msg_fence *fence, uint64_t silent_ms);
/* The lease was renewed while steps waited for it. */
void pool_resume(struct pawl *pawl);
/* On the library's thread, before a goodbye: what never began is not held any more, whether its
 * report is on its way or not. */
void pool_forget_returned(struct pawl *pawl, struct pawl_worker *worker);
/* Nothing begins from now on; what waits for a thread is given back. */
void pool_stop(struct pawl_worker *worker);
bool pool_start(struct pawl_worker *worker);
void pool_end(struct pawl_worker *worker);
/* Gives the steps back that shares_surplus names. */
void pool_return_crowded(struct pawl_worker *worker);

#endif
