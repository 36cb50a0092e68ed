/* Shares: keeps the steps of one slow service from taking every thread of a worker.
 *
 * 1. A step begins only while its share runs fewer than three steps for each idle thread. One share
 *    thus gets three quarters of the threads, the next one three quarters of the rest, and so on.
 * 2. Other steps wait in the worker's queue. Once a share has kept a step waiting for two seconds,
 *    the worker asks for as many further steps as that share has waiting.
 * 3. A type is not offered to the cluster while too many of those steps wait. The bound is tight
 *    for steps that a crash would leave to an operator or a compensation, although none began.
 * 4. The steps of a type that is one share wait in the cluster instead: the worker asks for no more
 *    steps than any such type could begin. A slow one that is nearly full is not offered, so that
 *    the others can use the remaining threads.
 * 5. A session's credit is for all its types, so such a type can still get a slot that another one
 *    has freed. That step is given back once the type is not offered.
 * 6. Waiting spends a step's timeout, so a step with a short one borrows an idle thread beyond its
 *    share. That timeout also ends the loan. A sixteenth of the threads is never lent, and during a
 *    loan, rule 1 allows one step for each idle thread, so that this reserve serves several shares.
 * 7. A share whose loan has timed out is silent, and borrows nothing until a step ends in time.
 *
 * The caller holds the worker's mutex.
 */
#ifndef PAWL_CLIENT_SHARES_H
#define PAWL_CLIENT_SHARES_H

#include "client/worker/task.h"

/* A step's use of a thread, which outlasts its task. */
struct share_use {
    uint64_t id;
    uint64_t late_at_ms;
    bool is_loan;
};

/* Returns the first waiting task that may begin, or NULL. */
struct pawl_task *shares_next(const struct pawl_worker *worker);
/* Count a thread as busy with a step of the share, and as idle again. Only a worker that has shares
 * calls shares_leave. */
struct share_use shares_enter(struct pawl_worker *worker, const struct pawl_task *task);
void shares_leave(struct pawl_worker *worker, struct share_use use, uint64_t now_ms);
/* Applies rules 2 to 4. Returns true if the worker's offer has changed. */
bool shares_review(struct pawl_worker *worker, uint64_t now_ms);
/* Returns a waiting task that rule 5 gives back, or NULL. */
struct pawl_task *shares_surplus(const struct pawl_worker *worker);

#endif
