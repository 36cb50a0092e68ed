/* The parts that a pawl.yaml asks for, each with its command line, permissions and sandbox. */
#ifndef PAWL_CLI_SERVE_PLAN_H
#define PAWL_CLI_SERVE_PLAN_H

#include "client/lib/connection_line.h"
#include "programs/cli/files/setup.h"
#include "programs/cli/process/child.h"
#include "programs/cli/process/paths.h"
#include "programs/cli/serve/secret.h"
#include "programs/cli/serve/survey.h"

enum { PARTS_MAX = 128 };

enum role {
    ROLE_NODE,
    ROLE_STATS,
    ROLE_SSO,
    ROLE_GATEWAY,
    ROLE_HOOKS,
    ROLE_TRACES,
    ROLE_BACKUP,
    ROLE_ARCHIVE,
    ROLE_CONNECT,
    ROLE_SQL,
    ROLE_KAFKA,
    ROLE_SCRIPTS,
    ROLE_FILES
};

struct spec {
    const char *name;
    enum role role;
    struct bytes origin; /* the node at which a mistake without a position is reported */
    struct texts words, environment;
    const char *monitor_option; /* takes the address of /readyz; NULL: it has none */
    const char *state;          /* its own directory; may be NULL */
    struct texts permissions;   /* none: it has no credential */
    struct sandbox sandbox;
    struct file_grant files;
    struct texts required;  /* it is not started while one of these paths is missing */
    struct texts read_once; /* paths whose replacement needs a new process, even if renewable */
    struct texts optional;  /* readable paths without which it starts, even if they hang */
    struct bytes attachments[ATTACHMENTS_MAX];
    size_t attachment_count;
    struct bytes section;  /* may be empty; its excerpt is the first attachment */
    struct buffer omitted; /* as for excerpt_write */
    struct buffer lists;   /* a struct bytes for each map or list of independent entries */

    /* Set for a part that pawl dev runs whatever the file says. Such a part is not checked,
     * confined or probed, and pawl dev reports its exits. */
    const char *own_log;
    int output_fd; /* 0: its standard output goes to the log */
};

struct plan {
    /* Set by the caller. */
    struct config config;
    struct secret secret;
    const struct config_node *self;
    const char *data, *stats_address, *sso_address;
    struct connection_line line; /* without a private key */

    struct spec specs[PARTS_MAX + 1]; /* the last one takes any excess */
    size_t spec_count;
    struct texts hidden;
    struct file_setup files;
    struct {
        const char *to;      /* an absolute path, or a URL */
        const char *scanned; /* the directory that tells the schedule which backups exist */
        bool is_bucket;
    } backup;
    struct survey survey;
};

/* Replaces the specs. Also accepts a config with mistakes, and may record more. It judges only
 * paths that have been examined, so call it again after paths_settle. */
void plan_make(struct plan *plan);
/* Returns whether no part may read the path. */
bool plan_forbids(const struct plan *plan, const char *path);
/* Frees a plan on the heap, with its config. Accepts NULL. */
void plan_free(struct plan *plan);
/* Rewrites the first attachment, after a change to `omitted`. */
void spec_write_excerpt(struct plan *plan, struct spec *spec);
/* Call this before each start, because the paths may have appeared or gone since the plan. */
MUST_USE enum pawl_error spec_check_paths(const struct plan *plan, const struct spec *spec,
                                          struct pawl_diag *diag);
/* Returns a path that the part needs and whose mount hangs, or NULL. */
const char *spec_find_hung_path(const struct plan *plan, const struct spec *spec);
/* Returns the facts about the part's folder in a shared store, and has it created. Any other store
 * is PATH_KNOWN. */
struct path_facts spec_inspect_store(const struct plan *plan, const struct spec *spec);
/* Returns a launch without a log or a sandbox. */
struct launch spec_launch(const struct plan *plan, const struct spec *spec);

#endif
