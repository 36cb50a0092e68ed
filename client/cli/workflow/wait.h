/* Waiting for the end of a workflow, and telling what it waits for itself. */
#ifndef PAWL_CLI_WAIT_H
#define PAWL_CLI_WAIT_H

#include "client/shell/session.h"

/* Wait for the end of a run and print its output, or its error. While nothing comes, standard error
 * says what holds it up, as `pawl wf why` does. has_started: this command started it, and says so
 * when its time is up. */
enum exit_code result_await(struct session *session, const struct pawl_target *target,
                            bool has_started);

#endif
