/* Isolates processes of one user from each other, without privileges or namespaces.
 *
 * Landlock limits the files that a process can open, and keeps it from inspecting processes outside
 * its sandbox. A seccomp filter covers what older versions of Landlock do not: above all Unix
 * sockets, because the node's socket grants full access. */
#ifndef PAWL_CLI_PROCESS_SANDBOX_H
#define PAWL_CLI_PROCESS_SANDBOX_H

#include "programs/cli/process/texts.h"
#include "proto/base/error.h"

struct sockaddr;

/* Decides on a thread of the supervisor whether a process may connect to an address. */
struct connect_guard {
    void *self;
    bool (*allows)(void *self, const struct sockaddr *address);
};

struct sandbox {
    struct texts readable, writable; /* in addition to the system's directories */
    struct texts renewable;          /* stay readable under these names after a replacement */
    struct texts tools;              /* the names of further programs that it may run */
    const struct texts *hidden;      /* resolved; excluded from any readable directory above them */
    struct texts hung; /* paths that get no rule, because their mounts do not respond */
    bool is_trusted;   /* no seccomp filter: it may use the node's socket */
    bool runs_scripts; /* it may generate code, and use chmod in its working directory */
    const struct connect_guard *guard; /* may be NULL; works only if sandbox_can_renew */
};

/* Returns why processes cannot be isolated here, or NULL. */
const char *sandbox_problem(void);
bool sandbox_confines_signals(void);
/* Returns whether `renewable` works here. A container manager may hold the only listener that a
 * process can have, and the system may forbid reading the memory of a child. */
bool sandbox_can_renew(void);
/* These append what every sandbox can read: the system's own directories, resolved, and the paths
 * that variables such as SSL_CERT_FILE name. */
void sandbox_list_system_paths(struct arena *arena, struct texts *paths);
void sandbox_list_variable_paths(struct arena *arena, struct texts *paths);
/* Appends the files that the C library reads, unless a rule for their directory covers them. */
void sandbox_list_system_files(const struct sandbox *sandbox, struct arena *arena,
                               struct texts *files);
/* Confines the calling process, which must have one thread. Returns false with errno. A rule
 * applies to a file, not to its name, so a file that is replaced later becomes unreadable unless it
 * is renewable, which none is for scripts. `broker` is from broker_open, or -1 to do without
 * chmod and renewals. */
MUST_USE bool sandbox_enter(const struct sandbox *sandbox, const char *program, int broker);

#endif
