/* What a node knows about defects in the engine: the suspects whose work it does not repeat.
 *
 * 1. A failed assertion makes its work a suspect on this node for ten seconds, so that a timer or a
 *    scan does not run into it continuously.
 * 2. A crash makes its work a suspect on all nodes: a request for an hour, background work until
 *    an operator unblocks it. The crashed node reads its crash notes when it starts, and every node
 *    repeats the crashes that it knows to its peers. A peer answers an unblocked crash with the
 *    time of the unblock.
 * 3. A suspect that names a run leads to the quarantine of that run (attempt.h), which is
 *    replicated and lasts until an operator lifts it.
 * 4. VERSION_CRASHES crashes in one definition version quarantine the version, for as long as they
 *    are suspects. A decision that reaches it is treated like a suspect.
 */
#ifndef PAWL_NODE_REPLICA_REQUESTS_DEFECTS_H
#define PAWL_NODE_REPLICA_REQUESTS_DEFECTS_H

#include "node/replica/base/suspect.h"

struct job;
struct partition;

/* Counts and reports a contained assertion. */
void defects_contained(struct partition *partition, const struct suspect *suspect);
/* Makes the work of a contained assertion a suspect. */
void defects_remember(struct partition *partition, const struct suspect *suspect);
/* Adds crashes, from this node's notes or from a peer: a sequence of suspect records. */
void defects_learn(struct partition *partition, struct bytes records);
/* Ends all suspects from before now, on every node. Returns how many there were. */
size_t defects_unblock(struct partition *partition);
/* Counts and reports a quarantine. */
void defects_quarantined(struct partition *partition, const struct suspect *suspect);
/* Ignores the suspect for the rest of this term. */
void defects_dismiss(struct partition *partition, const struct suspect *suspect);

/* Returns a suspect with the fingerprint, preferring one without a run; NULL if there is none.
 * Unless `run` is NULL, suspects that name another run do not count. The result is valid until the
 * suspects change. */
const struct suspect *defects_find(const struct partition *partition, uint64_t fingerprint,
                                   const struct id128 *run);
size_t defects_crash_count(const struct partition *partition);
/* Returns the name of the quarantined version at that position of defects.version_sums. */
const char *defects_version_name(const struct partition *partition, size_t at);
/* Explains to a client why its request failed, and returns PAWL_E_INTERNAL. */
enum pawl_error defects_explain(const struct partition *partition, const struct suspect *suspect,
                                struct pawl_diag *diag);

/* Returns PAWL_E_INTERNAL if the query is a suspect. */
MUST_USE enum pawl_error defects_screen_query(const struct partition *partition,
                                              enum request_kind kind, struct bytes body,
                                              struct pawl_diag *diag);
/* Takes note of an assertion that failed in a query or a job. `diag` names the assertion, and then
 * explains it to a client. Returns PAWL_E_INTERNAL. */
enum pawl_error defects_work_failed(struct partition *partition, const struct engine_work *work,
                                    struct pawl_diag *diag);
/* Submits a background scan. If the scan is a suspect, it comes back with PAWL_E_INTERNAL. */
void defects_submit_scan(struct partition *partition, struct job *job_take);
/* The same for a job that comes back with `has_failed_assertion`. */
void defects_job_failed(struct partition *partition, struct job *job);

/* The next dispatches handle one run each, so that a defect is blamed on the right run. */
void defects_dispatch_singly(struct partition *partition);
/* Returns true if this dispatch is one of them. */
bool defects_take_single_dispatch(struct partition *partition);
/* Treats an error in the dispatch or delivery of a step like a failed assertion, so that repeating
 * the work's command quarantines the run. Returns false if an immediate repetition is useless. */
bool defects_dispatch_failed(struct partition *partition, const struct engine_work *work,
                             enum pawl_error error);

/* Expires suspects and sends crashes to the peers. It needs no deadline: Raft ticks more often. */
void defects_due(struct partition *partition);

#endif
