/* The TYPE|@FILE|- argument of the commands that send an event. */
#ifndef PAWL_CLI_EVENT_ARGUMENT_H
#define PAWL_CLI_EVENT_ARGUMENT_H

#include "proto/base/bytes.h"
#include "proto/base/error.h"

/* Appends the complete event as JSON text for @FILE and -, and nothing for a type. Returns
 * PAWL_E_INVALID for a type that is really an event, or the name of a file that holds one. */
MUST_USE enum pawl_error event_argument_read(const char *word, struct buffer *event_json,
                                             struct pawl_diag *diag);

#endif
