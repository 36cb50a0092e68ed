/* $workflow.startedBy. Every run that a client starts stores the name. A run of release 0.3.0 or
 * earlier may not have it. A definition that reads a name that was not stored is rejected, and
 * never sees null instead.
 *
 * For an issued credential the run also stores the subject, a digest of the provider and the user's
 * ID there, which survives a rename. Children and forks inherit both.
 *
 * So that no user approves a run that it has caused, an indirect start has a starter too:
 *
 *   A trigger or a backfill    the client that has asked for it
 *   A schedule with a key      the client that has last changed its settings
 *   An event                   its publisher, or the starter of the run that has emitted it
 *   A forwarded signal         the sender of the oldest one
 *
 * Several clients can cause one run: one sets a schedule and another triggers it, each publishes
 * one of its events, or one forks the run of another. The further ones are its *co-starters*.
 * Expressions do not see them, but a human task that excludes the starter excludes them too. */
#ifndef PAWL_WORKFLOW_RUN_STARTER_H
#define PAWL_WORKFLOW_RUN_STARTER_H

#include "workflow/run/eval/run.h"

/* From this cluster version on, rows keep who will have caused a later start. */
enum { LEVEL_INDIRECT_STARTERS = 17 };

/* Returns the client of this decision. Its name is empty if there is none. */
struct starter_id wf_client_id(const struct decide *decide);
/* Returns `id` if the cluster version lets a row keep it, and otherwise one without a name. */
struct starter_id wf_starter_to_keep(const struct decide *decide, struct starter_id id);
/* Makes `id` the starter if there is none yet, and otherwise a co-starter. */
void wf_starter_add(const struct decide *decide, struct run_starter *starter, struct starter_id id);
/* Gives a fork the starters of its original, and adds the client of this decision. */
void wf_starters_fork(const struct decide *decide, const struct run_row *original,
                      struct run_row *fork);

/* Sets `started_by` of a new run that has its definition. For a child, fails as the next does. */
MUST_USE enum pawl_error wf_starter_record(struct decide *decide, struct run *run);
/* Returns PAWL_E_CONFLICT if the definition reads the starter, and the run did not store it. */
MUST_USE enum pawl_error wf_starter_require(struct decide *decide, const struct run_row *row,
                                            const struct definition *definition);

#endif
