/* Keeps the processes of a machine in line with a plan.
 *
 * Each part has a fingerprint of everything that it was started with. A reload only replaces the
 * plan; a part whose fingerprint then differs is restarted once its credential exists and it is
 * this machine's turn. The private key of that credential is random and only in memory.
 *
 * The main thread touches only the machine's own disk. It learns about every other path from
 * programs/cli/process/paths.h. */
#ifndef PAWL_CLI_SERVE_MACHINE_H
#define PAWL_CLI_SERVE_MACHINE_H

#include "programs/cli/process/retirees.h"
#include "programs/cli/serve/backups.h"
#include "programs/cli/serve/check.h"
#include "programs/cli/serve/fingerprint.h"
#include "programs/cli/serve/standing.h"
#include "programs/cli/serve/turn.h"
#include "runtime/file.h"
#include "runtime/tcp.h"

enum { MACHINE_TICK_MS = 100 };

#define NODE_RESTART_DEFERRED                                                                      \
    "the node keeps its previous settings until the cluster can spare it; see pawl cluster status"

struct part {
    char name[PART_NAME_BYTES]; /* "": the slot is free */
    const struct spec *spec;    /* NULL: a reload has removed it */
    struct child child;
    struct tcp_listener port; /* reserved on loopback */
    struct fingerprint running, wanted;
    uint64_t key_basis;  /* a digest of the permissions and the secret that `key` is for */
    uint64_t recheck_ms; /* when to check again whether it can be restarted */
    struct start_check check;
    uint8_t key[KEY_BYTES];
    char credential[NAME_BYTES_MAX + 1], running_credential[NAME_BYTES_MAX + 1];
    bool has_access;
    bool is_worker;    /* it runs steps, so its process is retired instead of stopped */
    bool is_changing;  /* it has yet to be ready with the wanted fingerprint */
    bool must_recover; /* it was ready until it got new settings in this machine's turn */
    enum part_state state;
    uint32_t restarts;
    struct pawl_diag failure; /* of its last process */
    uint64_t failed_ms;
    uint64_t failing_since_ms; /* the first of its consecutive failures; 0: none */
    uint64_t completed_ms;     /* when a job last succeeded; 0: its last process has not */
};

/* Starts zeroed, and must live until the process exits. */
struct machine {
    /* Set by the caller. All but the file may be NULL. */
    const char *file, *data, *secret_path, *name;
    const struct connection_line *dev_line; /* of the cluster of pawl dev, which also sets these: */
    void (*dev_plan_make)(const void *dev, struct plan *plan);
    const void *dev;
    bool is_dev_cluster_down;

    struct plan *plan;
    const char *sandbox_problem;
    bool can_renew; /* sandbox_can_renew */
    struct tcp_listener stats_port, sso_port;
    struct part parts[2 * PARTS_MAX];
    struct retirees retirees;
    struct status status;
    struct backups backups;
    char cluster[40]; /* its ID, once known */
    struct turn turn;
    /* Whether the cluster can spare the node. Only a node with new settings asks. */
    enum { RESTART_UNDECIDED, RESTART_ALLOWED, RESTART_DEFERRED } node_restart;
    uint64_t deferred_ms; /* when the restart was deferred */
    struct standing standing;
    struct file_version etc_version;
    struct pawl_diag hang; /* names the mounts that do not respond */
    bool needs_file_keeper;
    bool has_node_answered, are_rules_stored, is_shared_stored;
    uint64_t reloaded_from;               /* the revision before the last reload; 0: none */
    struct pawl_diag rejection, obstacle; /* of a rule; of the last provisioning */
    uint64_t provision_ms, inspection_ms; /* when each is due */
};

/* Replaces the plan, and owns the new one after a success. */
MUST_USE enum pawl_error machine_adopt(struct machine *machine, struct plan *plan,
                                       struct pawl_diag *diag);
/* Call this every MACHINE_TICK_MS. It may wait for the cluster for a few seconds. Fails only if the
 * node cannot start at all. */
MUST_USE enum pawl_error machine_tick(struct machine *machine, struct pawl_diag *diag);
/* Returns the time until which ticks can be omitted, or 0 while something is changing or failing.
 * The caller must then watch for the events that programs/cli/lifecycle/rest.h lists. */
uint64_t machine_due_ms(const struct machine *machine);
/* Returns whether the node's restart was deferred so recently that the node which restarted before
 * it may merely be catching up. */
bool machine_expects_node_restart(const struct machine *machine);
/* Call this instead of machine_tick to stop gracefully. Returns true once nothing runs. */
bool machine_drain(struct machine *machine);
void machine_kill(struct machine *machine);

#endif
