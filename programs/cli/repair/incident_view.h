/* Prints a wait of `why` for a person. */
#ifndef PAWL_CLI_REPAIR_INCIDENT_VIEW_H
#define PAWL_CLI_REPAIR_INCIDENT_VIEW_H

#include "proto/base/bytes.h"

/* For an incident or a failure, prints what happened, what is known about the effect, and the
 * command of each repair, best first. Any other wait gets its sentence. Packs each key that it
 * prints into `shown_keys`, for listed_work_print. */
void wait_print(struct bytes why, struct bytes wait, struct buffer *shown_keys);
/* Returns advice that those lines lack, or NULL. */
const char *wait_hint(struct bytes wait);

#endif
