/* Which run a person means by an id. */
#ifndef PAWL_CLI_TARGET_H
#define PAWL_CLI_TARGET_H

#include "programs/common/shell/session.h"

/* A whole command: do something with the run that its first word means. --by says what that is.
 * Without it, it is a workflow's, whose newest run is meant, or else a run's own. An id that is
 * both is refused: anybody may name a workflow by the UUID of a run. */
enum exit_code with_target(const struct arguments *arguments,
                           enum exit_code (*act)(struct session *session,
                                                 const struct pawl_target *target));

#endif
