/* The guard around calls of the engine.
 *
 * 1. A failed assertion inside a guarded call abandons the call. The engine is pure, so only its
 *    definition cache can be left inconsistent; the caller discards it. Memory that the call had
 *    allocated outside its arena is leaked, unless it is scoped (proto/memory/arena_try.h).
 * 2. Outside a guarded call, and in the store, a failed assertion aborts the process as usual.
 * 3. Test builds (PAWL_FAILPOINTS) apply the same rules, but only to an assertion that the test
 *    expects. Any other aborts, so that containment hides no defect from a test.
 */
#ifndef PAWL_NODE_REPLICA_BASE_GUARD_H
#define PAWL_NODE_REPLICA_BASE_GUARD_H

#include "node/replica/base/suspect.h"

struct guard;

/* Calls call(user) and returns true. Returns false if an assertion failed; `diag` then names it.
 * Guarded calls do not nest. */
MUST_USE bool guard_call(const struct engine_work *work, void (*call)(void *user), void *user,
                         struct pawl_diag *diag);
/* Returns the work of the calling thread's guarded call, or NULL. Async-signal-safe. */
const struct engine_work *guard_work(void);
/* Code that runs between these two calls is outside the guarded call. */
struct guard *guard_suspend(void);
void guard_resume(struct guard *guard);

#ifdef PAWL_FAILPOINTS
/* For tests: expects the next failed assertion of the calling thread. */
void guard_expect_failure(void);
/* Fails an expected assertion. */
void guard_fail_planted(void);
#endif

#endif
