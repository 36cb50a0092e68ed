/* What the supervisor knows about the paths that pawl.yaml names. Any of them may be on a mount
 * that hangs, so each has a thread that examines it every second. */
#ifndef PAWL_CLI_PROCESS_PATHS_H
#define PAWL_CLI_PROCESS_PATHS_H

#include "programs/cli/process/examine.h"

/* Returns the latest facts about a path, and never waits for its file system. */
struct path_facts path_inspect(const char *path);
/* The same, but the next examination creates the folder if it is missing. */
struct path_facts path_inspect_folder(const char *path);
/* Examines all paths again, and waits until each one is known or hung. */
void paths_settle(void);

#endif
