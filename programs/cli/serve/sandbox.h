/* Isolates processes of one user from each other, without privileges or namespaces.
 *
 * Landlock limits the files that a process can open, and keeps it from inspecting processes outside
 * its sandbox. A seccomp filter covers what older versions of Landlock do not: above all Unix
 * sockets, because the node's socket grants full access. */
#ifndef PAWL_CLI_SERVE_SANDBOX_H
#define PAWL_CLI_SERVE_SANDBOX_H

#include "programs/cli/serve/texts.h"
#include "proto/base/error.h"

struct sandbox {
    struct texts readable, writable; /* in addition to the system's directories */
    const struct texts *hidden;      /* excluded from any readable directory above them */
    bool is_trusted;                 /* no seccomp filter: it may use the node's socket */
    bool runs_scripts; /* it may generate code, and use chmod in its working directory */
};

/* Returns why processes cannot be isolated here, or NULL. */
const char *sandbox_problem(void);
bool sandbox_confines_signals(void);
/* Confines the calling process, which must have one thread. Returns false with errno. A rule
 * applies to a file, not to its name, so a file that is replaced later becomes unreadable.
 * `modes` is from modes_open, or -1 to deny chmod. */
MUST_USE bool sandbox_enter(const struct sandbox *sandbox, const char *program, int modes);

#endif
