/* Warnings about a step that has probably not done what its author meant. */
#ifndef PAWL_EXEC_STEP_WARNING_H
#define PAWL_EXEC_STEP_WARNING_H

#include "client/pawl.h"

/* Adds the text to the step's report, and logs it unless it was logged recently. Call it on the
 * handler's thread, before the step is reported. The text must have no secret. */
void step_warn(struct pawl_task *task, const char *text);

#endif
