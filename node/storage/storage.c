#include "node/storage/storage.h"

#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/host/crash.h"
#include "node/host/disk_aside.h"
#include "node/host/say.h"
#include "node/replica/io/bounds_file.h"
#include "node/storage/takeover.h"
#include "node/store/rows_lost.h"
#include "node/store/rows_sum.h"
#include "proto/base/failpoint.h"

static const char damage_name[] = "damaged";
enum { PATH_BYTES = 4096, SEGMENT_BYTES = 16 << 20, SPARE_SEGMENTS = 2 };

/* A folder of the data directory, made if it is missing, for good: what is durable in it must not
 * go with it. */
static enum pawl_error open_folder(const struct storage *storage, const char *name,
                                   char folder_out[PATH_BYTES], struct pawl_diag *diag)
{
    snprintf(folder_out, PATH_BYTES, "%s/%s", storage->path, name);
    if ((mkdir(folder_out, 0700) == 0 || errno == EEXIST) && fsync(storage->dir->fd) == 0)
        return PAWL_OK;
    return diag_fail(diag, data_dir_error(errno), "cannot create %s: %s", folder_out,
                     strerror(errno));
}

struct wal_options storage_log_options(const struct storage *storage, struct disk_port disk)
{
    const struct identity *identity = storage->identity;
    struct wal_options options = {.disk = disk,
                                  .cluster = identity->cluster,
                                  .node = identity->node,
                                  .segment_bytes = SEGMENT_BYTES,
                                  .spare_segments = SPARE_SEGMENTS,
                                  .has_begun =
                                      identity->has_begun || data_dir_has_begun(storage->dir)};
    randombytes_buf(&options.salt, sizeof options.salt);
    return options;
}

enum on_damage { DAMAGE_REJECT, DAMAGE_REPAIR };

static enum pawl_error open_log(struct storage *storage, enum on_damage on_damage,
                                struct arena *arena, struct wal_recovery *recovery,
                                struct pawl_diag *diag)
{
    char folder[PATH_BYTES];
    TRY(open_folder(storage, "log", folder, diag));
    TRY(disk_posix_open(folder, &storage->log_disk, diag));
    struct wal_options options = storage_log_options(storage, disk_posix_port(storage->log_disk));
    options.rejects_damage = on_damage == DAMAGE_REJECT;
    TRY(wal_open(&options, arena, recovery, &storage->wal, diag));

    if (recovery->headless_count > 0)
        say(SAY_WARNING, "unreadable log segments are kept as log/corrupt-N; check the disk",
            "count=%zu found=\"%s\"", recovery->headless_count, recovery->diag.text);
    return PAWL_OK;
}

static void say_damage(const struct storage *storage, const struct wal_recovery *recovery,
                       const struct replica_restored *restored)
{
    if (!restored->is_vote_withheld)
        return;
    struct bytes found = BYTES_LITERAL("the recovery from an earlier loss has not finished");
    if (restored->is_store_lost)
        found = storage->damage;
    else if (recovery->health != WAL_HEALTHY)
        found = bytes_string(recovery->diag.text);
    else if (restored->has_lost_entries)
        found = BYTES_LITERAL("the log is missing entries that the store contains");
    say(SAY_WARNING,
        "the log or the store has lost data; this node is non-voting until it has caught up",
        "found=\"%.*s\"", (int)found.size, (const char *)found.data);
}

/* What is remembered there is written as the data directory's own files are. */
static enum pawl_error open_store_folder(struct storage *storage, struct arena *arena,
                                         struct pawl_diag *diag)
{
    struct buffer text = {0};
    storage->store_folder.fd =
        openat(storage->dir->fd, "store", O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (storage->store_folder.fd < 0)
        return diag_fail(diag, PAWL_E_IO, "cannot open the store directory: %s", strerror(errno));
    crash_data_dir(storage->dir->fd);
    const enum pawl_error error = data_dir_read(&storage->store_folder, damage_name, &text, diag);
    storage->damage = arena_copy(arena, buffer_bytes(&text));
    buffer_done(&text);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

enum pawl_error storage_condemn(const struct storage *storage, struct bytes why,
                                struct pawl_diag *diag)
{
    return data_dir_write(&storage->store_folder, damage_name, why, diag);
}

/* The first start of a cluster that was made of what another one had. */
static void say_origin(const struct replica_restored *restored)
{
    char former[37];
    if (id128_is_none(restored->former_clusters[0]))
        return;
    id128_format(restored->former_clusters[0], former);
    say(SAY_WARNING, "this is a new cluster, created from the data of another cluster",
        "former=%s entry=%llu term=%llu", former, (unsigned long long)restored->mark.index,
        (unsigned long long)restored->mark.term);
    if (restored->is_paused)
        say(SAY_WARNING, "the cluster is paused until an operator resumes it", "former=%s", former);
}

static enum pawl_error open_store(struct storage *storage, struct arena *arena,
                                  struct pawl_diag *diag)
{
    char folder[PATH_BYTES];
    TRY(open_folder(storage, "store", folder, diag));
    TRY(open_store_folder(storage, arena, diag));
    if (faccessat(storage->dir->fd, crash_mark, F_OK, 0) == 0)
        return diag_fail(
            diag, PAWL_E_CORRUPT,
            "the store: this node exited earlier because the store file was unreadable");
    const struct rows_lmdb_options options = {.path = folder,
                                              .partition_count = 1,
                                              .sum_key =
                                                  rows_sum_key_of(storage->identity->cluster)};
    return rows_lmdb_open(&options, &storage->store, diag);
}

struct rows_port storage_rows(const struct storage *storage)
{
    return storage->store != NULL ? rows_lmdb_port(storage->store) : rows_lost;
}

static enum pawl_error read_store(struct storage *storage, struct wal_recovery *recovery,
                                  struct arena *arena, struct replica_restored *restored_out,
                                  struct pawl_diag *diag)
{
    struct pawl_diag found = {.text = ""};
    crash_blames_store(true);
    enum pawl_error error = open_store(storage, arena, &found);
    if (error == PAWL_E_CORRUPT) {
        storage->damage = arena_copy(arena, bytes_string(found.text));
        error = replica_restore(storage->wal, recovery, NULL, arena, restored_out, &found);
    } else if (error == PAWL_OK) {
        const struct rows_port rows = storage_rows(storage);
        error = replica_restore(storage->wal, recovery, &rows, arena, restored_out, &found);
        if (error == PAWL_OK && restored_out->is_store_lost)
            storage->damage = arena_copy(arena, bytes_string(found.text));
    }
    crash_blames_store(false);
    if (error != PAWL_OK && diag != NULL)
        *diag = found;
    return error;
}

static enum pawl_error remember_beginning(const struct storage *storage, struct pawl_diag *diag)
{
    struct identity begun = *storage->identity;
    TRY(data_dir_begin(storage->dir, diag));
    if (begun.has_begun)
        return PAWL_OK;
    begun.has_begun = true;
    TRY(identity_write(storage->dir, &begun, diag));
    *storage->identity = begun;
    return PAWL_OK;
}

/* As far as this node still knows; who has joined and knows nobody has others. A cluster that wants
 * more than one voter has taken no work, of which a log is cut, before it had them. The store of a
 * node that has just joined lists one voter too, but another node. */
static bool is_only_voter(const struct storage *storage, const struct replica_restored *restored)
{
    const struct identity *identity = storage->identity;
    const struct raft_configuration *newest = NULL;
    if (restored->configured != NULL &&
        id128_equal(restored->configuration_cluster, storage->identity->cluster))
        newest = &restored->configured->configuration;
    for (size_t i = 0; i < (size_t)(restored->log.last_index - restored->log.base_index); i++)
        if (restored->entries[i].configuration != NULL)
            newest = restored->entries[i].configuration;
    if (newest != NULL)
        return newest->voter_count == 1 && newest->voters[0] == identity->node;
    const bool had_others = identity->contact_count > 0 || identity->voters_wanted > 1;
    return identity->member_count == 1 && !(restored->are_members_lost && had_others);
}

/* Nothing that could still help has been touched. */
static enum pawl_error refuse_lost_store(const struct storage *storage, struct pawl_diag *diag)
{
    return diag_fail(diag, PAWL_E_CORRUPT,
                     "%.*s. This cluster has no other node to rebuild the store from; restore a "
                     "backup. Without one, move the store folder out of %s: if the log reaches "
                     "back to the first entry, the next start rebuilds the store from it",
                     (int)storage->damage.size, (const char *)storage->damage.data, storage->path);
}

static enum pawl_error check_loss(const struct storage *storage,
                                  const struct replica_restored *restored, struct pawl_diag *diag)
{
    if (!restored->is_vote_withheld || !is_only_voter(storage, restored))
        return PAWL_OK;
    if (restored->is_store_lost)
        return refuse_lost_store(storage, diag);
    return diag_fail(diag, PAWL_E_CORRUPT,
                     "the log in %s is corrupt or missing, and this cluster has no other node to "
                     "rebuild it from. If other nodes have joined since, rejoin this node with an "
                     "empty directory. Otherwise restore the whole directory from a copy, or "
                     "continue with the remaining data: pawl offline recover --data %s",
                     storage->path, storage->path);
}

/* The store stays as it is until this node has another one. */
static enum pawl_error do_without_store(struct storage *storage,
                                        const struct wal_recovery *recovery,
                                        struct replica_restored *restored, struct pawl_diag *diag)
{
    if (storage->store != NULL)
        rows_lmdb_close(storage->store);
    storage->store = NULL;
    return replica_withhold_vote(storage->wal, recovery, restored, diag);
}

struct filled_place storage_filled_place(const struct storage *storage)
{
    return (struct filled_place){.dir = storage->dir,
                                 .path = storage->path,
                                 .sum_key = rows_sum_key_of(storage->identity->cluster)};
}

static enum pawl_error load(struct storage *storage, enum on_damage on_damage,
                            struct wal_recovery *recovery, struct arena *arena,
                            struct replica_restored *restored_out, struct pawl_diag *diag)
{
    const struct filled_place filled = storage_filled_place(storage);
    TRY(open_log(storage, on_damage, arena, recovery, diag));
    FAILPOINT("log-opened");
    TRY(filled_install(&filled, storage->wal, recovery, arena, diag));
    return read_store(storage, recovery, arena, restored_out, diag);
}

/* Only a repaired log shows whether this node has peers. So this repairs a copy in memory, and
 * fails if the node could not start with the result. */
static enum pawl_error rehearse_repair(struct storage *storage, size_t arena_limit,
                                       struct pawl_diag *diag)
{
    char folder[PATH_BYTES];
    struct disk_aside *copy;
    snprintf(folder, sizeof folder, "%s/log", storage->path);
    TRY(disk_aside_open(folder, &copy, diag));

    const struct wal_options options = storage_log_options(storage, disk_aside_port(copy));
    struct arena arena = {.limit = arena_limit};
    struct wal_recovery recovery;
    struct replica_restored restored;
    enum pawl_error error = wal_open(&options, &arena, &recovery, &storage->wal, diag);
    if (error == PAWL_OK)
        error = read_store(storage, &recovery, &arena, &restored, diag);
    if (error == PAWL_OK)
        error = check_loss(storage, &restored, diag);

    storage_close(storage);
    arena_done(&arena);
    disk_aside_close(copy);
    return error;
}

static enum pawl_error load_or_repair(struct storage *storage, struct wal_recovery *recovery,
                                      struct arena *arena, struct replica_restored *restored_out,
                                      struct pawl_diag *diag)
{
    struct pawl_diag found = {.text = ""};
    const enum pawl_error error =
        load(storage, DAMAGE_REJECT, recovery, arena, restored_out, &found);
    if (error == PAWL_OK)
        return PAWL_OK;
    if (error != PAWL_E_CORRUPT)
        return diag_fail(diag, error, "%s", found.text);

    say(SAY_WARNING, "the data of this node is corrupt", "found=\"%s\"", found.text);
    storage_close(storage);

    /* A waiting snapshot comes from a peer, or from a restore that has written no entry yet. */
    if (!filled_is_there(storage->dir))
        TRY(rehearse_repair(storage, arena->limit, diag));
    return load(storage, DAMAGE_REPAIR, recovery, arena, restored_out, diag);
}

enum pawl_error storage_open(struct storage *storage, struct arena *arena,
                             struct replica_restored *restored_out, struct pawl_diag *diag)
{
    struct wal_recovery recovery;
    TRY(load_or_repair(storage, &recovery, arena, restored_out, diag));
    TRY(check_loss(storage, restored_out, diag));
    const struct disk_port disk = disk_posix_port(storage->log_disk);
    bounds_file_read(&disk, storage->identity->cluster, &restored_out->bounds);
    if (restored_out->is_store_lost)
        TRY(do_without_store(storage, &recovery, restored_out, diag));
    say_damage(storage, &recovery, restored_out);
    if (!data_dir_has_begun(storage->dir))
        say_origin(restored_out);
    return remember_beginning(storage, diag);
}

enum pawl_error storage_check_unused(const struct data_dir *dir, const char *path,
                                     struct pawl_diag *diag)
{
    if (takeover_has_begun(dir))
        return diag_fail(diag, PAWL_E_CORRUPT,
                         "the recovery of %s was interrupted; run the same command again: pawl "
                         "offline recover --data %s",
                         path, path);
    if (filled_is_there(dir) && !data_dir_has_begun(dir))
        return diag_fail(diag, PAWL_E_CORRUPT,
                         "restoring a backup into %s was interrupted; run the same command again",
                         path);
    if (data_dir_is_used(dir))
        return diag_fail(diag, PAWL_E_CORRUPT,
                         "this node has been a member of a cluster, but its identity is missing "
                         "from %s; restore identity.json from a copy",
                         path);
    return PAWL_OK;
}

enum pawl_error storage_prepare(struct storage *storage, struct pawl_diag *diag)
{
    struct arena arena = {0};
    struct wal_recovery recovery;
    const enum pawl_error error = open_log(storage, DAMAGE_REPAIR, &arena, &recovery, diag);
    storage_close(storage);
    arena_done(&arena);
    return error;
}

void storage_close(struct storage *storage)
{
    if (storage->wal != NULL)
        wal_close(storage->wal);
    if (storage->store != NULL)
        rows_lmdb_close(storage->store);
    crash_data_dir(-1);
    if (storage->store_folder.fd > 0)
        close(storage->store_folder.fd);
    if (storage->log_disk != NULL)
        disk_posix_close(storage->log_disk);
    *storage =
        (struct storage){.path = storage->path, .dir = storage->dir, .identity = storage->identity};
}
