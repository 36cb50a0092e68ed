#include "node/offline/new_cluster.h"

#include <errno.h>
#include <stdio.h>
#include <sys/statvfs.h>
#include <time.h>

#include "node/backup/version.h"
#include "node/host/remove_tree.h"
#include "node/rivals/source_file.h"
#include "node/storage/filled.h"
#include "node/storage/storage.h"
#include "node/storage/system.h"
#include "node/store/rows_sum.h"
#include "proto/base/failpoint.h"
#include "proto/messages/peer_messages.h"

/* ---- what it was made of ---- */

static void format_now(char text_out[32])
{
    const time_t now = time(NULL);
    struct tm utc;
    text_out[0] = '\0';
    if (gmtime_r(&now, &utc) != NULL)
        strftime(text_out, 32, "%Y-%m-%dT%H:%M:%SZ", &utc);
}

static enum pawl_error make_new(const struct rows_port *rows, const struct origin *origin,
                                struct pawl_diag *diag)
{
    const struct origin_cluster old = {.cluster = origin->cluster,
                                       .mark = origin->mark,
                                       .term = origin->term,
                                       .now_us = system_clock.wall_us(system_clock.self),
                                       .choices = origin->choices};
    char line[256], now[32];
    format_now(now);
    const int size = snprintf(line, sizeof line, "%s %s\n", now, origin->text);
    return origin_write(rows, &old, bytes_of(line, (size_t)size), diag);
}

static enum pawl_error fill(const struct storage *storage, const struct rows_source *source,
                            struct origin *origin, struct pawl_diag *diag)
{
    const struct filled_place place = {.dir = storage->dir,
                                       .path = storage->path,
                                       .sum_key = rows_sum_key_of(storage->identity->cluster)};
    struct rows_lmdb *store;
    TRY(filling_open(&place, &store, diag));
    const struct rows_port rows = rows_lmdb_port(store);
    enum pawl_error error = source->fill(source->self, &rows, origin, diag);
    if (error == PAWL_OK)
        error = make_new(&rows, origin, diag);
    if (error == PAWL_OK)
        error = stored_version_read(&rows, 0, &storage->identity->level);
    rows_lmdb_close(store);
    TRY(error);

    /* The new cluster starts at this version at least, so no older release may open it. */
    if (storage->identity->level < OLDEST_LEVEL)
        storage->identity->level = OLDEST_LEVEL;
    return filling_done(&place, diag);
}

/* ---- the node ---- */

/* Before anything is written: a store that meets a full disk may end the process. */
static enum pawl_error check_room(const struct data_dir *dir, uint64_t rows_bytes,
                                  struct pawl_diag *diag)
{
    const uint64_t beside = (uint64_t)64 << 20; /* log, spares */
    struct statvfs space;
    if (fstatvfs(dir->fd, &space) != 0)
        return diag_fail(diag, PAWL_E_IO, "cannot determine the free disk space: %s",
                         strerror(errno));
    const uint64_t free_bytes = (uint64_t)space.f_bavail * space.f_frsize;
    return free_bytes >= rows_bytes + beside
               ? PAWL_OK
               : diag_fail(diag, PAWL_E_DISK_FULL,
                           "not enough disk space: %llu MiB are required and %llu MiB are free. "
                           "Nothing was changed; free some space, or use a larger disk",
                           (unsigned long long)((rows_bytes + beside) >> 20),
                           (unsigned long long)(free_bytes >> 20));
}

enum pawl_error new_cluster_make(const struct data_dir *dir, const char *path,
                                 const struct msg_member *founder, const struct rows_source *source,
                                 struct pawl_diag *diag)
{
    struct origin origin = {.term = 0};
    struct identity identity = {.node = 1,
                                .key = system_keys(),
                                .peer_address = founder->peer_address,
                                .member_count = 1,
                                .members = {*founder},
                                .voters_wanted = 1};
    identity.members[0].node = identity.node;
    identity.members[0].key = bytes_of(identity.key.open.byte, sizeof identity.key.open.byte);
    system_random(&identity.data, sizeof identity.data);
    system_random(&identity.cluster, sizeof identity.cluster);
    struct storage storage = {.path = path, .dir = dir, .identity = &identity};
    char log[4096];
    snprintf(log, sizeof log, "%s/log", path);
    TRY(remove_tree(log, diag)); /* of an earlier try: no node has begun with it */
    TRY(check_room(dir, source->bytes, diag));
    TRY(fill(&storage, source, &origin, diag));
    identity.cluster_key = origin.has_key ? noise_keys_of(&origin.cluster_key) : system_keys();
    if (origin.node_key != NULL)
        identity.key = *origin.node_key;
    const struct source_file file = {.cluster = identity.cluster,
                                     .members =
                                         origin.has_key ? origin.members : (struct list){NULL, 0},
                                     .is_recovered = origin.node_key != NULL};
    TRY(source_file_write(dir, &file, diag));
    FAILPOINT("new-cluster-has-rows");
    TRY(storage_prepare(&storage, diag));
    if (source->finish != NULL)
        TRY(source->finish(source->self, identity.cluster, diag));
    FAILPOINT("new-cluster-has-log");
    identity.has_begun = true;
    return identity_write(dir, &identity, diag);
}
