/* Checks that a fork has lost no field of the history events that it has replayed. */
#ifndef PAWL_TESTS_WORKFLOW_SUPPORT_FORK_AUDIT_H
#define PAWL_TESTS_WORKFLOW_SUPPORT_FORK_AUDIT_H

#include "workflow/run/decision/command.h"

/* Prints each field that differs between the original and the copy, and returns whether none does.
 * Any decision but that of a fork passes. */
bool fork_audit(const struct command *command, const struct decision *decision);

#endif
