/* Warnings and doubts of a connector's step. */
#ifndef PAWL_CONNECT_WARNING_H
#define PAWL_CONNECT_WARNING_H

#include "programs/connect/call/call.h"
#include "proto/reasons/doubts.h"

/* Masks the call's secrets in the text, and passes it to step_warn. Without a step, it only logs
 * the text. */
void call_warn(struct call *call, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Makes the run stop before it uses the step's result. The subject is masked, and may be empty. */
MUST_USE enum pawl_error call_doubt(struct call *call, enum doubt_check check,
                                    struct bytes subject);

#endif
