/* The event feed omits the history that a fork copies, and with it the source line at which a
 * workflow written as code continues. */
#ifndef PAWL_EXPORT_FORK_POSITION_H
#define PAWL_EXPORT_FORK_POSITION_H

#include "client/pawl.h"
#include "proto/base/error.h"
#include "proto/value/code_step.h"

/* Reads the position of `run` at its first event in the feed, which has `event_id`. The position
 * is zeroed if the run is not code or has been deleted. */
MUST_USE enum pawl_error fork_position_fetch(struct pawl *pawl, struct id128 run,
                                             struct bytes event_id,
                                             struct code_position *position_out,
                                             struct pawl_diag *diag);

#endif
