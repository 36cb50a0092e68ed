/* What the programs of this tree can do with tasks, in addition to the functions of pawl.h. */
#ifndef PAWL_CLIENT_ASSIGNMENT_H
#define PAWL_CLIENT_ASSIGNMENT_H

#include "client/pawl.h"
#include "proto/messages/client_messages.h"

/* Returns true if the step is marked atMostOnce. Its handler must not repeat a request that may
 * have had an effect, and reports an unanswered one as a final "outcome-unknown". */
bool assignment_is_at_most_once(const struct pawl_task *task);
bool assignment_has_compensation(const struct pawl_task *task);
bool assignment_is_compensation(const struct pawl_task *task);
/* Returns true if an earlier attempt under the same key may have had an effect. */
bool assignment_is_in_doubt(const struct pawl_task *task);
enum empty_segment assignment_empty_segment(const struct pawl_task *task);
/* See proto/reasons/argument_notes.h. Empty if there are none. */
struct bytes assignment_argument_notes(const struct pawl_task *task);
/* These add to the task's report. Call them on the thread that reports it. A warning is omitted
 * if the report has it already, and is truncated to what is left of WARNING_BYTES_MAX. */
void assignment_warn(struct pawl_task *task, const char *text);
/* Takes the result of doubt_pack, and keeps the first. Returns false if there is no memory. */
bool assignment_doubt(struct pawl_task *task, struct bytes doubt);
void assignment_note_keyless(struct pawl_task *task);
void assignment_note_unsent(struct pawl_task *task);
/* Returns the jq program that reduces a result that is too large, or "". */
const char *assignment_output_filter(const struct pawl_task *task);
/* Returns the time until the cluster times the attempt out; UINT64_MAX if it has no limit. */
uint64_t assignment_left_ms(const struct pawl_task *task);
/* Returns the token for the step's callback URL, or NULL if the step has none. */
const char *assignment_callback_token(const struct pawl_task *task);
/* Ends a task that has had no effect. The step is dispatched again, and no attempt is spent. */
enum pawl_error assignment_return(struct pawl_task *task);
/* States that the worker's handlers return a result only for complete work, even after they have
 * seen a revocation. Such a result then stays evidence. Call it before the worker starts. */
void assignments_trust_results(struct pawl_worker *worker);
/* Makes steps with large values wait for memory (budget.h). Call it before the worker starts. */
void assignments_bound_memory(struct pawl_worker *worker);
/* Returns false if the handler must wait before it holds `bytes` of its result. It then asks again
 * after ASSIGNMENT_MEMORY_POLL_MS. `task` may be NULL. */
bool assignment_result_grow(struct pawl_task *task, size_t bytes);
enum { ASSIGNMENT_MEMORY_POLL_MS = 10 };
/* Stops or resumes the assignments for the handler that was added as number `index`, from 0. Call
 * this on the thread that starts and stops the worker. */
void assignments_pause(struct pawl_worker *worker, size_t index, bool is_paused);
/* Likewise, but a fallback still gets steps while no other worker serves the type. Returns whether
 * that has changed. */
bool assignments_fall_back(struct pawl_worker *worker, size_t index, bool is_fallback);

/* Returns the share that a step counts against, or 0 if it can take any thread. */
typedef uint64_t (*assignment_sharing)(const struct pawl_task *task, void *user);

/* Bounds the threads that steps with the same share can take. Call it before the worker starts;
 * `share_of` then runs on the library's thread. Returns false if there is no memory. */
bool assignments_share(struct pawl_worker *worker, assignment_sharing share_of, void *user);
/* States that all steps of handler number `index` have one share. Their backlog then stays in the
 * cluster. Call it after assignments_share, and before the worker starts. */
void assignments_share_type(struct pawl_worker *worker, size_t index);
/* Adapts the worker's offer to its shares, and returns the number of steps that wait for a thread.
 * Call it often, on the thread that starts and stops the worker. */
uint32_t assignments_review(struct pawl_worker *worker);

#endif
