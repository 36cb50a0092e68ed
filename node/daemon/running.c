#include "node/daemon/running.h"

#include <stdlib.h>

#include "node/cluster/forming.h"
#include "node/daemon/notices.h"
#include "node/host/say.h"
#include "node/storage/system.h"
#include "runtime/disk/maintenance.h"
#include "runtime/parts.h"

enum pawl_error running_open(struct running *run, struct arena *arena,
                             struct replica_restored *restored_out, struct pawl_diag *diag)
{
    run->filling = (struct filling_store){.place = storage_filled_place(&run->storage)};
    TRY(storage_open(&run->storage, arena, restored_out, diag));
    run->compaction = (struct compaction){.place = run->filling.place, .store = run->storage.store};
    TRY(compaction_init(&run->compaction, diag));
    const struct runner_options options = {.wal = run->storage.wal,
                                           .rows = storage_rows(&run->storage),
                                           .staging = filling_store_port(&run->filling),
                                           .compacting = compaction_port(&run->compaction),
                                           .disk = disk_posix_port(run->storage.log_disk)};
    return runner_new(&options, &run->runner);
}

static enum pawl_error maintenance_set(bool is_on, struct pawl_diag *diag)
{
    return maintenance_mark(getenv(MAINTENANCE_VARIABLE), is_on, diag);
}

void running_configure(const struct running *run, const struct daemon_options *settings,
                       struct replica_options *options)
{
    const struct identity *identity = run->storage.identity;
    const struct noise_keys *keys = &identity->cluster_key;
    options->cluster = identity->cluster;
    options->node = identity->node;
    options->name = bytes_string(settings->name);
    options->peer_address = bytes_string(settings->peer_address);
    options->client_address = bytes_string(settings->client_address);
    options->version = BYTES_LITERAL(PAWL_VERSION);
    options->level = RELEASE_LEVEL;
    options->level_min = identity->level;
    options->level_max = (uint32_t)strtoul(settings->version_max, NULL, 10);
    options->member_count = identity->member_count;
    options->voters_wanted = identity->voters_wanted;
    options->parts_read = parts_read;
    options->payload_read = settings->logs_reads ? notices_payload_read : NULL;
    options->clock = system_clock;
    options->entropy = system_entropy;
    options->jobs = runner_port(run->runner);
    options->quarantined = run->storage.damage;
    memcpy(options->cluster_key.secret, &keys->secret, sizeof keys->secret);
    memcpy(options->cluster_key.open, &keys->open, sizeof keys->open);
    memcpy(options->members, identity->members, sizeof options->members);
    timing_apply(&settings->timing, options);

    const char *directory = getenv(MAINTENANCE_VARIABLE);
    options->maintenance_set = directory != NULL ? maintenance_set : NULL;
    options->starts_drained = directory != NULL && maintenance_is_marked(directory);
}

void running_find_members(const struct running *run, const struct daemon_options *settings,
                          const struct forming *forming)
{
    if (!peers_is_elsewhere(run->peers))
        return;
    say(SAY_WARNING,
        "the address of this node has changed; it is non-voting until the other nodes know the new "
        "address",
        "address=%s", settings->peer_address);
    peers_call_all(run->peers, bytes_string(settings->join));
    forming_call_members(forming, run->peers, bytes_string(settings->name),
                         bytes_string(settings->peer_address));
}

void running_check_name(const struct running *run, const char *name)
{
    struct msg_member members[MEMBERS_MAX];
    const size_t count = replica_members(run->replica, members).count;
    for (const struct msg_member *member = members; member < members + count; member++)
        if (member->node == run->storage.identity->node &&
            !bytes_equal(member->name, bytes_string(name)))
            say(SAY_WARNING,
                "a member cannot be renamed; the cluster keeps the name that it joined with",
                "name=\"%.*s\" setting=\"%s\"", (int)member->name.size,
                (const char *)member->name.data, name);
}

bool running_waits(struct running *run, enum pawl_error error, const struct pawl_diag *diag)
{
    enum { PAUSE_US = 1000 * 1000 };
    const bool is_full = error == PAWL_E_DISK_FULL && run->replica == NULL;
    if (is_full && run->begin_us == UINT64_MAX)
        say(SAY_WARNING, "the disk is full; this node will start when space is available",
            "detail=\"%s\"", diag->text);
    run->begin_us = is_full ? system_now_us() + PAUSE_US : UINT64_MAX;
    if (is_full)
        running_close(run);
    return is_full;
}

void running_close(struct running *run)
{
    /* At shutdown the replica is not freed, because freeing it can send on sockets that are closed
     * by then. This pointer tells LeakSanitizer so. */
    static struct replica *volatile unfreed __attribute__((used));
    unfreed = run->replica;
    if (run->runner != NULL)
        runner_free(run->runner);
    run->runner = NULL;
    filling_store_close(&run->filling);
    compaction_done(&run->compaction);
    storage_close(&run->storage);
}

void running_leave(struct running *run)
{
    say(SAY_INFO, "snapshot received; resuming with the new store", "last_index=%llu",
        (unsigned long long)replica_status(run->replica).last_index);
    replica_close_clients(run->replica);
    runner_stop(run->runner);
    for (struct job *job = runner_take(run->runner), *next; job != NULL; job = next) {
        next = job->next;
        replica_abandon(run->replica, job);
    }
    replica_free(run->replica);
    run->replica = NULL;
    running_close(run);
}
