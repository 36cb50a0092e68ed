/* The state of a plan's paths at one time, from which sandboxes are built. */
#ifndef PAWL_CLI_SERVE_SURVEY_H
#define PAWL_CLI_SERVE_SURVEY_H

#include "programs/cli/process/texts.h"

struct plan;

/* Starts zeroed. */
struct survey {
    struct arena arena;
    struct texts secrets;      /* the plan's hidden paths, resolved */
    struct texts hung;         /* as the plan names them */
    struct texts hung_mounts;  /* resolved */
    struct texts hidden;       /* `secrets` and `hung_mounts` */
    struct texts system_files; /* from sandbox_list_system_files */
    bool is_pending;           /* a path has yet to be examined, so `hidden` may be incomplete */
};

/* Replaces the plan's survey. Never waits for a mount. */
void survey_update(struct plan *plan);
/* As path_is_within, but from what is known. */
bool path_is_known_within(const char *path, const char *directory);

#endif
