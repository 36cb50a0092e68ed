/* The engine in virtual time, with one worker that serves every step type. The unit tests of the
 * SDKs drive it through `pawl def simulate`, with one JSON object for each `request`:
 *
 *   deploy    `definition`: an object, or YAML text. The first one sets the namespace.
 *   start     `definition`, `version`, `workflowId`, `input`, `baggage`, `startAt`; `onConflict`,
 *             which can only be `queue`
 *   report    `report`, as over HTTP. A revoked step counts as running until this or `lose`.
 *   turns     `fence`, `run`, `step`, `after`, `rules`
 *   lose      The `fence` of an assignment whose worker is lost
 *   signal    `workflowId`, `event`, `reply`; to start a run, also `definition`, `version`,
 *             `input` and `baggage`
 *   reply     The `run`, `id` and `source` in the answer to a signal
 *   publish   `event`
 *   control   `workflowId`, an `action` such as `cancel` or `retry`, `task`, `acceptArguments`,
 *             `accept`, `renewDeadline`, `output`
 *   finish    The `key` of a detached step, and `output` or `error`
 *   decide    The ID of a human `task`, and `output`
 *   advance   Moves to the next timer, but not past `until`. Without a timer, the answer is `idle`.
 *   result, show, why, history
 *             `workflowId`. The last three answer with the engine's internal names.
 *
 * A response has `answer` or `error`, the time `now`, new `steps`, `revoked` fences, the human
 * `tasks` that have opened, and `warnings`, each with a `source` and a `message`. A warning names a
 * command that has the system's date, unless the virtual clock, an input or a result is within 100
 * days of that date. */
#ifndef PAWL_WORKFLOW_TRIAL_SIMULATION_H
#define PAWL_WORKFLOW_TRIAL_SIMULATION_H

#include "proto/base/zones.h"
#include "proto/value/value.h"

struct simulation;

/* Returns NULL if there is no memory. `zones` may be NULL, and must outlive it. */
struct simulation *simulation_new(const struct zones *zones);
void simulation_free(struct simulation *simulation);

/* Gives the system's time in seconds since 1970, and the offset of its zone from UTC. A response
 * then warns if an operation has that date (system_date.h). */
void simulation_set_system_time(struct simulation *simulation, int64_t seconds, int32_t zone_s);

/* Carries out a request, which is JSON text, and appends the response as a value. A request that is
 * malformed or rejected has a response too. */
void simulation_ask(struct simulation *simulation, struct bytes text, struct buffer *response);

#endif
