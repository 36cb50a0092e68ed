/* Performs chmod for scripts. Landlock does not restrict that call, so a script could open the
 * node's socket to other users. The seccomp filter passes it to a thread of the supervisor, which
 * changes only files in the script's directory. */
#ifndef PAWL_CLI_SERVE_MODES_H
#define PAWL_CLI_SERVE_MODES_H

#include <stdbool.h>

/* Starts a thread that lasts as long as the sandbox has processes. Returns the channel for
 * modes_delegate, which the caller closes after forking; or -1. */
int modes_open(const char *directory);
/* Call this in the child with the listener of its filter. */
bool modes_delegate(int channel, int listener);

#endif
