/* The engine: wf_decide(view, command, context) -> decision. Everything a workflow ever does is
 * decided here.
 *
 * 1. Pure: rows are read through the view, time and randomness arrive in the context, and the same
 * arguments give the same bytes. The struct engine only caches what it derives from rows: compiled
 * definitions, and large values (run/storage/value_cache.h).
 * 2. A decision is events (journal rows) and writes (whole new rows) together with the answer and
 * the hand-outs that leave when it is committed. A rejection writes nothing.
 * 3. A decide that meets a row the view does not hold returns PAWL_E_NOT_LOADED without a trace;
 * the view knows what was missing; it is decided afresh once that is loaded.
 * 4. A decision is valid at exactly context.term and context.index.
 * 5. Fuel bounds the work. An expression that runs out of it is wanted from elsewhere
 * (run/eval/computation.h); a decide that runs out at a task boundary records a CONTINUE timer due
 * now.
 */
#ifndef PAWL_WORKFLOW_ENGINE_H
#define PAWL_WORKFLOW_ENGINE_H

#include "workflow/query/events.h"
#include "workflow/query/index/backfill.h"
#include "workflow/query/live/live.h"
#include "workflow/query/query.h"
#include "workflow/query/scan/batching.h"
#include "workflow/query/scan/expired.h"
#include "workflow/query/scan/version_uses.h"
#include "workflow/query/usage/attention.h"
#include "workflow/query/usage/census.h"
#include "workflow/query/usage/deployed.h"
#include "workflow/query/usage/stoppages.h"
#include "workflow/query/why.h"
#include "workflow/rows/planted.h"
#include "workflow/rows/state.h" /* the events that a decision tells */
#include "workflow/run/decision/command.h"
#include "workflow/run/decision/sum.h"

struct engine *engine_new(void); /* NULL: no memory */

/* What a command is about; commands of one subject are decided in the order in which they came. It
 * is a run, or, for what names none, the request itself: somebody who asks twice may believe the
 * second answer, and the first may not take effect after it. None: its order does not matter. */
struct id128 command_subject(const struct command *command);

/* Decide one command. PAWL_OK: decision_out is filled, rejections included, or only says what is
 * `wanted`. PAWL_E_NOT_LOADED: see 3. PAWL_E_NO_MEMORY: nothing happened; the caller rejects the
 * command. */
MUST_USE enum pawl_error wf_decide(struct engine *engine, const struct view *view,
                                   const struct command *command,
                                   const struct command_context *context,
                                   struct decision *decision_out);

/* The same for whoever may take seconds: what is wanted is computed here. The context's arena is
 * reset on the way. */
MUST_USE enum pawl_error wf_decide_whole(struct engine *engine, const struct view *view,
                                         const struct command *command,
                                         const struct command_context *context,
                                         struct decision *decision_out);

/* Dispatch as it is once a decision was adopted, if workers let go at once of what is withdrawn:
 * for whoever tries something out. */
void wf_follow(struct dispatch *dispatch, const struct decision *decision);

/* The hand-out recorded for a step, rebuilt from rows: for a session that never received it.
 * PAWL_E_NOT_FOUND: the step is not out under this fence any more. PAWL_E_NOT_LOADED.
 * PAWL_E_CORRUPT: it is out, but the rows of handout_out->run do not describe it. */
MUST_USE enum pawl_error wf_handout(const struct view *view, struct id128 session,
                                    const struct msg_fence *fence, struct arena *arena,
                                    struct msg_handout *handout_out);

/* Returns true if a commit that has taken so long counts for command_context.late_until_us. */
bool wf_commit_is_late(uint64_t took_us);

/* Keys of the tables that the replica reads by itself. */
uint64_t timer_key_due_us(struct bytes key);
/* Of an event, an answer or a queue. */
bool timer_key_is_runless(struct bytes key);
/* Returns true if the timer makes a run look for events. Timers of other runs may overtake it. */
bool timer_key_is_listen(struct bytes key);
/* Returns true if the key of an expiry is that of a range of events. */
bool timer_key_is_range(struct bytes key);
/* The run that a timer concerns, the key of its header. False: none, or it is not known which. */
bool timer_run(const struct row *timer, struct arena *arena, struct id128 *run_out);
/* Returns true if the timer with this value cancels or terminates a child. */
bool timer_ends_child(struct bytes value, struct arena *arena);
/* Stands for the namespace of all expiries of events. They need no order with other timers, because
 * they check command_context.overtaken_us. It is not a valid name. */
#define TIMER_EXPIRY_NAMESPACE BYTES_LITERAL("\0")
/* Whose timer it is: those of one namespace have to fire in their order. Empty:
 * nobody's, or the view lacks the header of its run. It borrows from the rows. */
struct bytes timer_namespace(const struct view *view, const struct row *timer, struct arena *arena);
/* Split a key of TABLE_HANDOUT. False: not such a key. */
bool handout_key_parse(struct bytes key, struct id128 *session_out, struct msg_fence *fence_out);
/* The prefix of a session's rows in TABLE_HANDOUT: 16 bytes. */
struct bytes handout_key_prefix(const struct id128 *session);

/* Scans the revoked assignments that keep their places (run/throttle/revoked.h), as if they were
 * rows of TABLE_HANDOUT. */
MUST_USE enum pawl_error wf_revoked_scan(const struct view *view, struct arena *arena,
                                         struct bytes begin, struct bytes end, size_t row_max,
                                         struct row *rows_out, size_t *count_out);

/* Assert every invariant of one run's rows; for checkers. The view must hold them all. */
void wf_check(struct engine *engine, const struct view *view, struct id128 run);
/* Asserts the invariants of the kept events of all namespaces; for checkers. */
void wf_check_events(const struct view *view);
/* Asserts that every row of the run index describes a stored run; for checkers. */
void wf_check_index(const struct view *view);

#endif
