/* A batch of reports that cannot be read because of what one handler returned.
 *
 * Rejecting the batch would block the other reports, and the worker could only repeat it. So the
 * parts that come from handlers are examined one by one. */
#ifndef PAWL_GATEWAY_REPORT_REPAIR_H
#define PAWL_GATEWAY_REPORT_REPAIR_H

#include "proto/messages/remote_messages.h"

struct report_repairs {
    struct buffer body; /* the repaired JSON text */
    /* For each report, why its output was replaced by null; NULL: it was not. In the arena. */
    const char *output_errors[REMOTE_REPORTS_MAX];
};

/* Copies the body of a reports request. Outputs that cannot be stored become null. In errors, NUL,
 * unpaired surrogates and invalid UTF-8 become U+FFFD. Anything else that is wrong stays wrong.
 * `repairs` is zeroed; a lack of memory shows in repairs->body.is_failed. */
void report_repair(struct bytes body, struct arena *arena, struct report_repairs *repairs);

#endif
