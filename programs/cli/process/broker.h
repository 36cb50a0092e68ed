/* Performs the calls of a sandbox that Landlock cannot judge. The seccomp filter passes them to
 * a thread of the supervisor.
 *
 * Landlock does not restrict chmod, so a script could open the node's socket to other users. The
 * broker changes only files in the script's directory.
 *
 * A rule of Landlock applies to a file, not to its name, so it does not cover a replacement. The
 * broker opens a few files by their names for pawl's own programs, and leaves every other name to
 * Landlock.
 *
 * Landlock knows no network addresses, so the broker asks the sandbox's guard, if it has one. */
#ifndef PAWL_CLI_PROCESS_BROKER_H
#define PAWL_CLI_PROCESS_BROKER_H

#include "programs/cli/process/sandbox.h"

/* Starts a thread that lasts as long as the sandbox has processes. `directory` is NULL to deny
 * chmod. Returns the channel for broker_delegate, which the caller closes after forking; or -1. */
int broker_open(const char *directory, const struct sandbox *sandbox);
/* Call this in the child with the listener of its filter. */
bool broker_delegate(int channel, int listener);

#endif
