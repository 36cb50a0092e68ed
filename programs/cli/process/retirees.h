/* Connectors that a change has replaced or removed. They take no new steps, and keep their
 * credentials until their running steps have finished, however long that takes. */
#ifndef PAWL_CLI_PROCESS_RETIREES_H
#define PAWL_CLI_PROCESS_RETIREES_H

#include "programs/cli/process/child.h"
#include "proto/base/limits.h"

enum { RETIREES_MAX = 512 };

/* Starts zeroed. */
struct retirees {
    struct retiree {
        char name[PART_NAME_BYTES], credential[NAME_BYTES_MAX + 1];
        struct child child;
    } at[RETIREES_MAX];
    size_t count;
};

/* Takes over a running process, and zeroes `child`. Returns false if there is no room. */
bool retirees_add(struct retirees *retirees, const char *name, const char *credential,
                  struct child *child);
/* Forgets those that have exited, and returns whether there were any. Call it regularly. */
bool retirees_reap(struct retirees *retirees);
/* Stops those whose credentials are not in the list, because they can no longer report a step. */
void retirees_stop_revoked(struct retirees *retirees, const struct texts *credentials,
                           uint64_t grace_ms);
bool retirees_have_part(const struct retirees *retirees, const char *name);
bool retirees_have_credential(const struct retirees *retirees, const char *credential);

#endif
