#include "node/offline/at_rest.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "node/storage/filled.h"
#include "node/storage/storage.h"
#include "node/store/rows_sum.h"

enum { PATH_BYTES = 4096 };

static enum pawl_error read_identity(struct at_rest *node, struct pawl_diag *diag)
{
    const enum pawl_error error =
        node->is_format_4 ? identity_read_format_4(node->dir, &node->arena, &node->identity, diag)
                          : identity_read(node->dir, &node->arena, &node->identity, diag);
    if (error == PAWL_E_NOT_FOUND) {
        TRY(storage_check_unused(node->dir, node->path, diag));
        return diag_fail(diag, PAWL_E_NOT_FOUND, "%s is not a pawl data directory", node->path);
    }
    TRY(error);
    if (id128_is_none(node->identity.cluster))
        return diag_fail(diag, PAWL_E_NOT_FOUND, "the node in %s does not belong to a cluster yet",
                         node->path);
    return data_dir_stopped(node->dir, &node->arena, &node->stopped, diag);
}

static enum pawl_error open_log(struct at_rest *node, struct pawl_diag *diag)
{
    char folder[PATH_BYTES];
    const struct storage storage = {
        .path = node->path, .dir = node->dir, .identity = &node->identity};
    snprintf(folder, sizeof folder, "%s/log", node->path);
    TRY(disk_aside_open(folder, &node->disk, diag));
    struct wal_options options = storage_log_options(&storage, disk_aside_port(node->disk));
    options.reads_all = true;
    return wal_open(&options, &node->arena, &node->recovery, &node->wal, diag);
}

/* The one that the next start would take. */
static void name_store(const struct at_rest *node, char folder_out[PATH_BYTES])
{
    snprintf(folder_out, PATH_BYTES, "%s/%s", node->path,
             filled_is_there(node->dir) ? "filled" : "store");
}

uint64_t at_rest_store_bytes(const struct at_rest *node)
{
    char folder[PATH_BYTES], file[PATH_BYTES + 16];
    struct stat status;
    name_store(node, folder);
    snprintf(file, sizeof file, "%s/data.mdb", folder);
    return stat(file, &status) == 0 ? (uint64_t)status.st_size : 0;
}

static enum pawl_error read_damage(struct at_rest *node, struct pawl_diag *diag)
{
    struct buffer text = {0};
    const enum pawl_error error = data_dir_read(node->dir, "store/damaged", &text, diag);
    node->damage = arena_copy(&node->arena, buffer_bytes(&text));
    buffer_done(&text);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

static enum pawl_error open_store(struct at_rest *node, struct rows_port *rows_out,
                                  struct pawl_diag *diag)
{
    char folder[PATH_BYTES];
    const struct rows_sum_key key = rows_sum_key_of(node->identity.cluster);
    name_store(node, folder);
    if (at_rest_store_bytes(node) > 0) {
        const struct rows_lmdb_options options = {.path = folder,
                                                  .partition_count = 1,
                                                  .sum_key = key,
                                                  .is_read_only = true,
                                                  .is_format_4 = node->is_format_4};
        TRY(rows_lmdb_open(&options, &node->store, diag));
        *rows_out = rows_lmdb_port(node->store);
        return PAWL_OK;
    }
    const struct rows_map_options options = {.partition_count = 1, .sum_key = key};
    node->empty = rows_map_new(&options);
    if (node->empty == NULL)
        return PAWL_E_NO_MEMORY;
    *rows_out = rows_map_port(node->empty);
    return PAWL_OK;
}

/* ---- what the log has and the store lacks ---- */

static enum pawl_error add_entries(struct at_rest *node, struct rows_mark *mark,
                                   struct pawl_diag *diag)
{
    const struct replica_restored *restored = &node->restored;
    for (size_t i = 0; i < restored->tail_count; i++) {
        const struct wal_entry *entry = &restored->tail[i];
        if (entry->index <= restored->mark.index)
            continue;
        TRY(net_change_add_payloads(&node->change, &entry->payload, 1, diag));
        if (entry->kind == RAFT_ENTRY_COMMAND && entry_clock(entry->payload, &mark->clock_us) != 0)
            return diag_fail(diag, PAWL_E_CORRUPT, "cannot read log entry %llu",
                             (unsigned long long)entry->index);
        mark->index = entry->index;
        mark->term = entry->term;
    }
    return PAWL_OK;
}

static enum pawl_error look_ahead(struct at_rest *node, const struct rows_port *store,
                                  struct pawl_diag *diag)
{
    struct rows_mark mark = node->restored.mark;
    struct rows_ahead *rows = &node->rows;
    net_change_begin(&node->change, 0);
    if (!rows_mark_is_settled(&mark))
        net_change_unsettled(&node->change);
    TRY(add_entries(node, &mark, diag));
    *rows = (struct rows_ahead){
        .store = *store, .mark = mark, .sum_key = rows_sum_key_of(node->identity.cluster)};
    return net_change_end(&node->change, &rows->writes, &rows->write_count);
}

/* ---- who belongs to its cluster ---- */

static enum pawl_error find_configuration(struct at_rest *node)
{
    const struct replica_restored *restored = &node->restored;
    const struct identity *identity = &node->identity;
    for (size_t i = restored->tail_count; i-- > 0;)
        if (restored->tail[i].kind == RAFT_ENTRY_CONFIGURATION)
            return configuration_entry_decode(restored->tail[i].payload, &node->arena,
                                              &node->configuration);
    if (restored->configured != NULL &&
        id128_equal(restored->configuration_cluster, identity->cluster))
        return configuration_decode(restored->configuration, &node->arena, &node->configuration);
    node->configuration =
        configuration_first(identity->members, identity->member_count, identity->voters_wanted);
    return PAWL_OK;
}

const struct msg_member *at_rest_self(const struct at_rest *node)
{
    for (size_t i = 0; i < node->configuration.member_count; i++)
        if (node->configuration.members[i].node == node->identity.node)
            return &node->configuration.members[i];
    return NULL;
}

enum pawl_error at_rest_open(struct at_rest *node, struct pawl_diag *diag)
{
    struct rows_port store;
    node->arena.limit = (size_t)8 << 30; /* as a start may take */
    TRY(read_identity(node, diag));
    TRY(open_log(node, diag));
    TRY(read_damage(node, diag));
    TRY(open_store(node, &store, diag));
    if (filled_is_there(node->dir))
        TRY(replica_follow_store(node->wal, &node->recovery, &store, &node->arena, diag));
    TRY(replica_restore(node->wal, &node->recovery, &store, &node->arena, &node->restored, diag));
    if (node->restored.is_store_lost)
        return PAWL_E_CORRUPT;
    TRY(find_configuration(node));
    return look_ahead(node, &store, diag);
}

enum pawl_error at_rest_check_sums(const struct at_rest *node, struct pawl_diag *diag)
{
    const struct rows_port *rows = &node->rows.store;
    struct rows_sum kept[TABLE_COUNT], counted[TABLE_COUNT];
    struct rows_snapshot *snapshot;
    TRY(rows->snapshot_open(rows->self, 0, &snapshot));
    enum pawl_error error = rows->sums(rows->self, snapshot, kept);
    if (error == PAWL_OK)
        error = rows_sums_count(rows, snapshot, 0, &node->rows.sum_key, counted);
    rows->snapshot_close(rows->self, snapshot);
    if (error == PAWL_E_CORRUPT)
        return diag_fail(diag, error, "a row of the store is corrupt");
    TRY(error);
    for (unsigned table = 0; table < TABLE_COUNT; table++)
        if (!rows_sum_equal(&kept[table], &counted[table]))
            return diag_fail(diag, PAWL_E_CORRUPT,
                             "checksum mismatch in table %u of the store: its %llu rows differ "
                             "from the %llu rows that were written",
                             table, (unsigned long long)counted[table].count,
                             (unsigned long long)kept[table].count);
    return PAWL_OK;
}

void at_rest_close(struct at_rest *node)
{
    net_change_done(&node->change);
    if (node->store != NULL)
        rows_lmdb_close(node->store);
    if (node->empty != NULL)
        rows_map_free(node->empty);
    if (node->wal != NULL)
        wal_close(node->wal);
    if (node->disk != NULL)
        disk_aside_close(node->disk);
    arena_done(&node->arena);
}
