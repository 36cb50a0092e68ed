/* The directory of a shell or script step.
 *
 * Under pawl serve, it shares the node's disk, and an ordinary user can set no quota. So each file
 * is limited to the space above the node's reserve, and a script that approaches the reserve with
 * several files is killed. */
#ifndef PAWL_CONNECT_WORKSPACE_H
#define PAWL_CONNECT_WORKSPACE_H

#include <limits.h>

#include "programs/common/exec/program.h"

enum workspace_use {
    WORKSPACE_USUAL,    /* as the settings say */
    WORKSPACE_LASTING,  /* likewise, but the program outlives its step, and maybe the connector */
    WORKSPACE_SEPARATE, /* the step has files, so it gets its own, whatever the settings say */
};

struct workspace {
    struct confinement confinement; /* its directory is NULL if there is no workspace */
    const char *shared;             /* the directory of all scripts of the namespace */
    char own[PATH_MAX];             /* of this attempt; "": it has none */
};

/* Removes the directories of attempts that an earlier process has left. */
void workspaces_clean(void);
/* The workspace must not move. */
MUST_USE enum pawl_error workspace_open(struct workspace *workspace, enum workspace_use use,
                                        struct pawl_diag *diag);
/* Returns whether scripts have no space left. */
bool workspace_is_full(const struct workspace *workspace);
/* Removes the attempt's own directory. */
void workspace_close(struct workspace *workspace);

#endif
