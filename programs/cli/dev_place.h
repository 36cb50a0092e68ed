/* The directory of a development cluster: who holds it, where its nodes listen, and the connection
 * that leads there.
 *
 * 1. One process holds it at a time; who is killed lets go.
 * 2. All that has to be known to start its nodes again is in one file, `connection`: who they are
 *    for clients, and a key. Nodes take ports in pairs, for clients and, behind it, for nodes.
 * 3. A directory that was made in passing goes with its process. After SIGKILL, a cleanup process
 *    removes it. If that is killed too, the next start does.
 * 4. Such a directory has the same path and key at each start of its project, so the variables that
 *    other terminals have exported stay valid. A second process of that project gets random ones.
 */
#ifndef PAWL_CLI_DEV_PLACE_H
#define PAWL_CLI_DEV_PLACE_H

#include <sys/types.h>

#include "client/lib/access.h"
#include "proto/base/limits.h"

enum { DEV_PATH_BYTES = 1024 };

struct dev_place {
    char directory[DEV_PATH_BYTES];
    char connection[DEV_PATH_BYTES + 16]; /* the file */
    bool is_kept;
    int lock;
    pid_t cleanup; /* not positive: there is none */
    struct connection_line line;
    uint32_t node_count;
    uint16_t ports[MEMBERS_MAX]; /* for clients */
};

/* path NULL: one is made in passing. node_count 0: as many as there were, or one. A new directory
 * gets the key of `project`, the path of a pawl.yaml or NULL. PAWL_E_LOCKED: another process holds
 * it; PAWL_E_CONFLICT: it has other things, or another number of nodes; PAWL_E_IO. */
MUST_USE enum pawl_error dev_place_open(struct dev_place *place, const char *path,
                                        uint32_t node_count, const char *project,
                                        struct pawl_diag *diag);
/* Write down whom the connection leads to. */
MUST_USE enum pawl_error dev_place_keep(struct dev_place *place, const uint8_t cluster[KEY_BYTES],
                                        struct pawl_diag *diag);
/* Creates or overwrites a file in the directory. */
MUST_USE enum pawl_error dev_place_write(const struct dev_place *place, const char *name,
                                         const char *text, struct pawl_diag *diag);
/* Let go, and leave nothing that is not to be kept. */
void dev_place_close(struct dev_place *place);
/* Nobody holds the directory of this connection file, or it is gone. */
bool dev_place_is_left(const char *connection);

#endif
