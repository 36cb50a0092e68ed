/* The answer to a note whose report has no fate yet.
 *
 * The leader rejects the report as busy, so the worker keeps the step and reports it again. To wait
 * for a late order instead would stop the leader's heartbeats, and cause an election. */
#ifndef PAWL_PROTO_CHAOS_DEFERRAL_H
#define PAWL_PROTO_CHAOS_DEFERRAL_H

#include "proto/chaos/chaos_note.h"

#define FATE_DEFERRED ((enum report_fate)INT8_MAX)

#endif
