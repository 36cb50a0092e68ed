/* The engine in virtual time, with one worker that serves every step type. The unit tests of the
 * SDKs drive it through `pawl def simulate`; docs/reference/functions.md has the requests. */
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
