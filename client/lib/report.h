/* What the reports of native and remote workers share. */
#ifndef PAWL_CLIENT_REPORT_H
#define PAWL_CLIENT_REPORT_H

#include "client/pawl.h"
#include "proto/messages/client_messages.h"

/* Converts a problem (NULL: the default one) to a fault, whose texts are in the arena.
 * They are repaired to be UTF-8 and truncated to their limits. */
MUST_USE enum pawl_error report_fault_read(const struct pawl_problem *problem, struct arena *arena,
                                           struct msg_fault *fault_out, struct pawl_diag *diag);
/* Turns a completed report into a failed one, because its output cannot be stored. Another attempt
 * would do the work again, and return the same output. */
MUST_USE enum pawl_error report_output_reject(struct msg_report *report, const char *cause,
                                              struct arena *arena, struct pawl_diag *diag);

#endif
