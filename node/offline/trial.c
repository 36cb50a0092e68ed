#include "node/offline/trial.h"

#include <poll.h>

#include "node/daemon/running.h"
#include "node/host/remove_tree.h"
#include "node/offline/rescue.h"
#include "node/offline/soundness.h"
#include "node/storage/system.h"
#include "proto/value/counted.h"

enum {
    PATH_BYTES = 4096,
    QUIET_US = 500 * 1000,          /* without anything to do */
    PATIENCE_US = 30 * 1000 * 1000, /* there are workflows that never have nothing to do */
};

/* ---- a node without sockets ---- */

struct lone_node {
    struct identity identity;
    struct running run;
    uint64_t first_index, last_index, quiet_since_us;
};

static void peer_send(void *self, uint64_t node, uint8_t type, const struct bytes *parts,
                      size_t part_count)
{
    (void)self, (void)node, (void)type, (void)parts, (void)part_count;
}

static bool client_send(void *self, uint64_t connection, uint8_t type, struct bytes body)
{
    (void)self, (void)connection, (void)type, (void)body;
    return true;
}

static void client_close(void *self, uint64_t connection)
{
    (void)self, (void)connection;
}

static enum pawl_error begin(struct lone_node *node, struct arena *arena, struct pawl_diag *diag)
{
    struct replica_restored restored;
    TRY(running_open(&node->run, arena, &restored, diag));
    struct replica_options options = {.cluster = node->identity.cluster,
                                      .node = node->identity.node,
                                      .name = node->identity.members[0].name,
                                      .member_count = node->identity.member_count,
                                      .clock = system_clock,
                                      .entropy = system_entropy,
                                      .links = {.peer_send = peer_send,
                                                .client_send = client_send,
                                                .client_close = client_close}};
    options.jobs = runner_port(node->run.runner);
    memcpy(options.members, node->identity.members, sizeof options.members);
    node->first_index = restored.log.last_index;
    return replica_new(&options, &restored, &node->run.replica);
}

static void turn(struct running *run)
{
    struct job *next, *job = runner_take(run->runner);
    replica_turn(run->replica, NULL, 0);
    for (; job != NULL; job = next) {
        next = job->next;
        replica_turn(run->replica, &(struct replica_input){.kind = REPLICA_JOB_DONE, .job = job},
                     1);
    }
    runner_start_loads(run->runner);
}

static void wait_for_work(const struct running *run)
{
    const uint64_t due_us = replica_deadline_us(run->replica), now_us = system_now_us();
    struct pollfd done = {.fd = runner_fd(run->runner), .events = POLLIN};
    const uint64_t left_ms = due_us > now_us ? (due_us - now_us) / 1000 + 1 : 0;
    (void)poll(&done, 1, left_ms < 100 ? (int)left_ms : 100);
}

/* It leads, and all that it has decided is in its store, for a while now. */
static bool is_quiet(struct lone_node *node, const struct replica_status *status)
{
    const uint64_t now_us = system_now_us();
    const bool is_busy = !status->is_active || status->flushed_index != status->last_index ||
                         status->last_index != node->last_index || status->waiting_count > 0;
    node->last_index = status->last_index;
    if (is_busy || node->quiet_since_us == 0)
        node->quiet_since_us = now_us;
    return now_us - node->quiet_since_us > QUIET_US;
}

static enum pawl_error run_on(struct lone_node *node, struct pawl_diag *diag)
{
    const uint64_t begin_us = system_now_us();
    struct running *run = &node->run;
    struct replica_status status;
    do {
        turn(run);
        status = replica_status(run->replica);
        if (status.is_failed)
            return diag_fail(diag, PAWL_E_CORRUPT, "the restored node has an unreadable log entry");
        wait_for_work(run);
    } while (!is_quiet(node, &status) && system_now_us() - begin_us < PATIENCE_US);
    if (!status.is_active)
        return diag_fail(diag, PAWL_E_TIMEOUT,
                         "the restored node did not become the leader in time");
    replica_check(run->replica);
    return PAWL_OK;
}

/* ---- the trial ---- */

struct trial {
    const char *folder;
    struct bytes restored; /* the answer of the restore */
};

static void answer_put(struct buffer *out, const struct trial *trial, uint64_t decided_count)
{
    /* The caller needs these to check the backup's stored files. */
    static const char *const passed[] = {"entry", "bytes", "usesFiles", "hasAnnex"};
    const struct counted answer = counted_map(out);
    pack_pair_unsigned(out, "decidedWhileItRan", decided_count);
    for (size_t i = 0; i < sizeof passed / sizeof *passed; i++)
        pack_optional_value(out, passed[i],
                            value_map_part(trial->restored, bytes_string(passed[i])));
    counted_close(answer);
}

static enum pawl_error run_node(void *user, struct looking *looking)
{
    const struct trial *trial = user;
    const char *path = trial->folder;
    struct arena arena = {0};
    struct data_dir dir;
    struct lone_node node = {.run.storage = {.path = path, .dir = &dir}};
    struct buffer answer = {0};
    node.run.storage.identity = &node.identity;
    TRY(data_dir_open(path, &dir, &looking->diag));
    enum pawl_error error = identity_read(&dir, &arena, &node.identity, &looking->diag);
    if (error == PAWL_OK)
        error = begin(&node, &arena, &looking->diag);
    if (error == PAWL_OK)
        error = run_on(&node, &looking->diag);
    running_close(&node.run); /* the replica ends with its process */
    answer_put(&answer, trial, node.last_index - node.first_index);
    looking_answer(looking, &answer);
    return error;
}

static enum pawl_error run_in(const char *folder, const struct offline_options *options,
                              struct buffer *answer_out, struct pawl_diag *diag)
{
    const struct daemon_options daemon = {.data_path = folder,
                                          .version_max = "",
                                          .name = "trial",
                                          .peer_address = "127.0.0.1:1",
                                          .client_address = "127.0.0.1:1",
                                          .join = ""};
    const struct offline_options aside = {.file = options->file, .daemon = &daemon};
    struct buffer restored = {0}, ignored = {0};
    enum pawl_error error = offline_restore(&aside, &restored, diag);

    struct trial trial = {.folder = folder, .restored = buffer_bytes(&restored)};
    if (error == PAWL_OK)
        error = look_apart(run_node, &trial, answer_out, diag);
    if (error == PAWL_OK)
        error = rescue_check(&aside, &ignored, diag);
    buffer_done(&restored);
    buffer_done(&ignored);
    return error;
}

enum pawl_error trial_run(const struct offline_options *options, struct buffer *answer_out,
                          struct pawl_diag *diag)
{
    char folder[PATH_BYTES];
    TRY(offline_scratch_create(options->file, "trial", folder, sizeof folder, diag));
    const enum pawl_error error = run_in(folder, options, answer_out, diag);
    TRY(remove_tree(folder, diag));
    return error;
}
