/* A program that carries out a step: what it is told of it, and its end when the step is over. */
#ifndef PAWL_CLI_STEP_PROGRAM_H
#define PAWL_CLI_STEP_PROGRAM_H

#include "programs/common/exec/program.h"
#include "programs/common/exec/running.h"
#include "proto/base/arena.h"

/* What is inherited, and PAWL_TYPE and so on of the task; NULL: no memory. */
char **step_environment(const struct pawl_task *task, char *const *inherited, struct arena *arena);
/* program_execute. PAWL_E_CANCELLED: it was ended, since the step was withdrawn or this worker
 * stops. */
MUST_USE enum pawl_error step_program_execute(struct running_list *list, struct pawl_task *task,
                                              struct program *program, struct pawl_diag *diag);

#endif
