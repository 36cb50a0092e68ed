/* Rewrites answers about a workflow written as code, to name its steps and source lines. */
#ifndef PAWL_CLI_CODE_VIEW_H
#define PAWL_CLI_CODE_VIEW_H

#include "programs/common/shell/session.h"
#include "proto/value/code_step.h"

/* Appends the events of a history page without the scaffolding. `position` carries over to the next
 * page. The events of other workflows are copied. */
void code_history_pack(struct code_position *position, struct bytes events, struct buffer *out);
/* Appends the session's answer of `why` with labels for its tasks, if the run is code. */
bool code_why_pack(const struct session *session, struct buffer *out);

#endif
