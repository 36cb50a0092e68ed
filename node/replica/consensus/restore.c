/* What a node's disk held, as the replica wants it. */
#include "node/replica/base/mutant.h"
#include "node/replica/membership/configuration.h"
#include "node/replica/replica.h"
#include "proto/base/limits.h"
#include "proto/messages/issued.h"
#include "proto/records/old_names_row.h"

/* Without the row that says who belongs, a node believes in those who did at first, and would lead
 * with a quorum that is none. So the rows of this small table are counted. */
static enum pawl_error count_rows(const struct rows_port *rows, struct rows_snapshot *snapshot)
{
    enum { ROWS_MAX = 8 };
    struct rows_sum kept[TABLE_COUNT];
    struct row found[ROWS_MAX];
    size_t count;
    const struct bytes all = {NULL, 0};
    TRY(rows->sums(rows->self, snapshot, kept));
    TRY(rows->scan(rows->self, snapshot, TABLE_META, all, all, false, ROWS_MAX, found, &count));
    return count == kept[TABLE_META].count || count == ROWS_MAX ? PAWL_OK : PAWL_E_CORRUPT;
}

/* Whoever asks is known from the first turn on. Where rows are gone some would be taken for
 * strangers. */
static enum pawl_error read_credentials(const struct rows_port *rows,
                                        struct rows_snapshot *snapshot, struct arena *arena,
                                        struct replica_restored *restored)
{
    const struct bytes all = {NULL, 0};
    struct rows_sum kept[TABLE_COUNT];
    restored->credentials = arena_array(arena, CREDENTIALS_MAX, sizeof *restored->credentials);
    if (restored->credentials == NULL)
        return PAWL_E_NO_MEMORY;
    TRY(rows->scan(rows->self, snapshot, TABLE_CREDENTIAL, all, all, false, CREDENTIALS_MAX,
                   restored->credentials, &restored->credential_count));
    TRY(rows->sums(rows->self, snapshot, kept));
    const size_t count = kept[TABLE_CREDENTIAL].count;
    if (restored->credential_count == CREDENTIALS_MAX && count > CREDENTIALS_MAX) {
        arena->limit = SIZE_MAX / 2; /* issued credentials have their own limit */
        restored->credentials = arena_array(arena, count, sizeof *restored->credentials);
        if (restored->credentials == NULL)
            return PAWL_E_NO_MEMORY;
        TRY(rows->scan(rows->self, snapshot, TABLE_CREDENTIAL, all, all, false, count,
                       restored->credentials, &restored->credential_count));
    }
    if (restored->credential_count != count)
        return PAWL_E_CORRUPT;
    restored->credential_count = 0;
    for (size_t i = 0; i < count; i++) {
        struct row row = restored->credentials[i];
        const enum issued_kind kind = issued_kind_of(row.key);
        struct credential_row known;
        if (kind != ISSUED_NONE && kind != ISSUED_BY_KEY)
            continue;
        row = (struct row){arena_copy(arena, row.key), arena_copy(arena, row.value)};
        if (row.key.data == NULL || row.value.data == NULL)
            return PAWL_E_NO_MEMORY;
        TRY(codec_decode(&schema_credential_row, row.value, arena, &known, NULL));
        if ((kind == ISSUED_NONE ? row.key : known.key).size != KEY_BYTES)
            return PAWL_E_CORRUPT;
        restored->credentials[restored->credential_count++] = row;
    }
    return PAWL_OK;
}

static enum pawl_error read_defaults(const struct rows_port *rows, struct rows_snapshot *snapshot,
                                     struct replica_restored *restored)
{
    struct bytes value;
    const enum pawl_error error =
        rows->get(rows->self, snapshot, TABLE_META, META_REQUIRED_DEFAULTS, &value);
    restored->are_defaults_required = error == PAWL_OK;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

static enum pawl_error read_mark(const struct rows_port *rows, struct arena *arena,
                                 struct replica_restored *restored)
{
    struct rows_snapshot *snapshot;
    struct bytes value = {NULL, 0};
    TRY(rows->snapshot_open(rows->self, restored->log.partition, &snapshot));
    restored->mark = rows->snapshot_mark(rows->self, snapshot);
    struct bytes former;
    enum pawl_error error =
        rows->get(rows->self, snapshot, TABLE_META, META_FORMER_CLUSTERS, &former);
    if (error == PAWL_OK && former.size <= sizeof restored->former_clusters)
        memcpy(restored->former_clusters, former.data, former.size);
    if (error == PAWL_OK)
        error = rows->get(rows->self, snapshot, TABLE_META, META_FORMER_ENDS, &former);
    for (size_t i = 0; error == PAWL_OK && i < former.size / 8 && i < FORMER_CLUSTERS_MAX; i++)
        restored->former_ends[i] = be64_get(former.data + i * 8);
    if (error == PAWL_OK || error == PAWL_E_NOT_FOUND)
        error = rows->get(rows->self, snapshot, TABLE_META, configuration_key, &value);
    if (error == PAWL_E_NOT_FOUND)
        error = count_rows(rows, snapshot);
    if (error == PAWL_OK)
        restored->configuration = arena_copy(arena, value);
    if (error == PAWL_OK)
        error = read_credentials(rows, snapshot, arena, restored);
    if (error == PAWL_OK)
        error = read_defaults(rows, snapshot, restored);
    rows->snapshot_close(rows->self, snapshot);
    if (error != PAWL_OK || value.size == 0)
        return error;
    struct configuration configuration;
    TRY(configuration_decode(restored->configuration, arena, &configuration));
    restored->configuration_cluster = configuration.cluster;
    restored->is_paused = configuration.is_paused;
    restored->configured = ARENA_NEW(arena, struct raft_configured);
    if (restored->configured == NULL)
        return PAWL_E_NO_MEMORY;
    *restored->configured = (struct raft_configured){
        .index = configuration.index, .configuration = configuration_for_raft(&configuration)};
    return PAWL_OK;
}

/* Damage of these rows is met before anything looks for damage. */
static enum pawl_error read_store(const struct rows_port *rows, struct arena *arena,
                                  struct replica_restored *restored, struct pawl_diag *diag)
{
    const enum pawl_error error = read_mark(rows, arena, restored);
    if (error != PAWL_E_CORRUPT && error != PAWL_E_INVALID)
        return error;
    return diag_fail(
        diag, PAWL_E_CORRUPT,
        "the store is corrupt: the cluster membership or the credentials are unreadable");
}

/* Raft learns from them who votes. */
static enum pawl_error read_configurations(struct arena *arena, struct replica_restored *restored)
{
    struct configuration configuration;
    for (size_t i = 0; i < restored->tail_count; i++) {
        const struct wal_entry *entry = &restored->tail[i];
        if (entry->kind != RAFT_ENTRY_CONFIGURATION)
            continue;
        struct raft_configuration *known = ARENA_NEW(arena, struct raft_configuration);
        if (known == NULL)
            return PAWL_E_NO_MEMORY;
        TRY(configuration_entry_decode(entry->payload, arena, &configuration));
        *known = configuration_for_raft(&configuration);
        restored->entries[entry->index - restored->log.base_index - 1].configuration = known;
    }
    return PAWL_OK;
}

static enum pawl_error read_shapes(struct wal *wal, struct arena *arena,
                                   struct replica_restored *restored)
{
    const struct wal_partition *log = &restored->log;
    const size_t count = (size_t)(log->last_index - log->base_index);
    restored->entries = arena_array(arena, count, sizeof *restored->entries);
    if (restored->entries == NULL && count > 0)
        return PAWL_E_NO_MEMORY;
    for (size_t i = 0; i < count; i++) {
        const uint64_t index = log->base_index + 1 + i;
        struct raft_entry *entry = &restored->entries[i];
        entry->term = wal_term_at(wal, log->partition, index);
        if (!wal_entry_shape(wal, log->partition, index, &entry->bytes, &entry->kind))
            return PAWL_E_CORRUPT;
    }
    return PAWL_OK;
}

/* What every log of a partition is, whoever wrote it: terms never fall, and no entry is of a term
 * that the node has not voted in. */
static enum pawl_error check_entries(const struct replica_restored *restored,
                                     struct pawl_diag *diag)
{
    const struct wal_partition *log = &restored->log;
    uint64_t term = log->base_term;
    for (size_t i = 0; i < (size_t)(log->last_index - log->base_index); i++) {
        const struct raft_entry *entry = &restored->entries[i];
        if (entry->term < term || entry->term > log->term || entry->kind < RAFT_ENTRY_NOOP ||
            entry->kind > RAFT_ENTRY_CONFIGURATION)
            return diag_fail(
                diag, PAWL_E_CORRUPT,
                "log entry %llu is invalid: its term is %llu after %llu, and the node's term is "
                "%llu; start this node with only its identity.json to rebuild it from its peers",
                (unsigned long long)(log->base_index + 1 + i), (unsigned long long)entry->term,
                (unsigned long long)term, (unsigned long long)log->term);
        term = entry->term;
    }
    return PAWL_OK;
}

/* What the store does not have, and a little before that, by which a leader's log is known to be
 * the same. */
static uint64_t tail_first(const struct replica_restored *restored)
{
    enum { KNOWN_ENTRIES = 64, KNOWN_BYTES = 256 << 10 };
    const struct wal_partition *log = &restored->log;
    uint64_t first = restored->mark.index + 1;
    size_t bytes = 0;
    while (first > log->base_index + 1 && restored->mark.index + 1 - first < KNOWN_ENTRIES) {
        bytes += restored->entries[first - 1 - (log->base_index + 1)].bytes;
        if (bytes > KNOWN_BYTES)
            break;
        first--;
    }
    return first;
}

static enum pawl_error read_tail(struct wal *wal, struct arena *arena,
                                 struct replica_restored *restored)
{
    const struct wal_partition *log = &restored->log;
    const uint64_t first = tail_first(restored);
    if (first > log->last_index)
        return PAWL_OK;
    const size_t count = (size_t)(log->last_index + 1 - first);
    restored->tail = arena_array(arena, count, sizeof *restored->tail);
    if (restored->tail == NULL)
        return PAWL_E_NO_MEMORY;
    while (restored->tail_count < count) {
        struct wal_entry *entries;
        size_t entry_count;
        TRY(wal_read(wal, log->partition, first + restored->tail_count, log->last_index,
                     (size_t)1 << 20, arena, &entries, &entry_count));
        for (size_t i = 0; i < entry_count; i++)
            restored->tail[restored->tail_count++] = entries[i];
    }
    return PAWL_OK;
}

/* Everything in the store is committed, so the log begins behind it. */
static enum pawl_error begin_behind(struct wal *wal, struct wal_partition *log,
                                    const struct rows_mark *mark, struct pawl_diag *diag)
{
    if (log->term < mark->term) {
        const struct wal_record state = {
            .kind = WAL_HARD_STATE, .partition = log->partition, .term = mark->term};
        TRY(wal_append(wal, &state));
        log->term = mark->term;
        log->vote = 0;
    }
    const struct wal_record start = {.kind = WAL_START,
                                     .partition = log->partition,
                                     .entry = {.index = mark->index, .term = mark->term}};
    TRY(wal_append(wal, &start));
    log->base_index = log->last_index = mark->index;
    log->base_term = mark->term;
    return wal_sync(wal, diag);
}

/* It ends before the store's last entry; or it has lost the record that replaced older entries, and
 * those stand there again; or it has lost the entries that follow the store's. */
static bool is_below_store(const struct wal *wal, const struct wal_partition *log,
                           const struct rows_mark *mark)
{
    return log->last_index < mark->index || log->base_index > mark->index ||
           (log->is_vote_withheld && mark->index > log->base_index &&
            wal_term_at(wal, log->partition, mark->index) < mark->term);
}

/* The log lost its end, down to below what the store has, or all of this partition. This is a new
 * incarnation, whose vote is withheld also after a restart. */
static enum pawl_error begin_again(struct wal *wal, const struct wal_recovery *recovery,
                                   struct wal_partition *log, const struct rows_mark *mark,
                                   struct pawl_diag *diag)
{
    if (!log->is_vote_withheld)
        log->incarnation = recovery->incarnation + 1;
    log->is_vote_withheld = true;
    log->is_rolled_back = false;
    const struct wal_record incarnation = {
        .kind = WAL_INCARNATION, .partition = log->partition, .term = log->incarnation, .vote = 1};
    TRY(wal_append(wal, &incarnation));
    const bool is_below = is_below_store(wal, log, mark) && !NODE_MUTANT(LOG_BELOW_STORE);
    return is_below ? begin_behind(wal, log, mark, diag) : wal_sync(wal, diag);
}

/* Partition 0 in what was recovered, or a new one. False: the log knows nothing of it. */
static bool find_log(const struct wal_recovery *recovery, struct wal_partition *log_out)
{
    *log_out = (struct wal_partition){0};
    for (size_t i = 0; i < recovery->partition_count; i++)
        if (recovery->partitions[i].partition == log_out->partition) {
            *log_out = recovery->partitions[i];
            return true;
        }
    return false;
}

static bool has_lost_all(const struct wal_recovery *recovery, bool is_known)
{
    return !is_known && (recovery->health != WAL_HEALTHY || recovery->incarnation > 0);
}

static bool has_entry(const struct wal *wal, const struct wal_partition *log,
                      const struct rows_mark *mark)
{
    if (mark->index == log->base_index)
        return mark->term == log->base_term;
    return mark->index > log->base_index && mark->index <= log->last_index &&
           wal_term_at(wal, log->partition, mark->index) == mark->term;
}

static enum pawl_error remember_log(struct wal_recovery *recovery, const struct wal_partition *log,
                                    struct arena *arena)
{
    for (size_t i = 0; i < recovery->partition_count; i++)
        if (recovery->partitions[i].partition == log->partition) {
            recovery->partitions[i] = *log;
            return PAWL_OK;
        }
    const size_t count = recovery->partition_count;
    struct wal_partition *partitions = arena_array(arena, count + 1, sizeof *partitions);
    if (partitions == NULL)
        return PAWL_E_NO_MEMORY;
    partitions[0] = *log; /* the lowest number there is */
    for (size_t i = 0; i < count; i++)
        partitions[i + 1] = recovery->partitions[i];
    recovery->partitions = partitions;
    recovery->partition_count = count + 1;
    return PAWL_OK;
}

enum pawl_error replica_follow_store(struct wal *wal, struct wal_recovery *recovery,
                                     const struct rows_port *rows, struct arena *arena,
                                     struct pawl_diag *diag)
{
    struct replica_restored restored = {0};
    const bool is_known = find_log(recovery, &restored.log);
    TRY(read_store(rows, arena, &restored, diag));
    if (restored.mark.index < restored.log.base_index)
        return PAWL_E_CONFLICT;
    if (has_lost_all(recovery, is_known) || has_entry(wal, &restored.log, &restored.mark) ||
        NODE_MUTANT(FILLED_LOG_KEPT))
        return PAWL_OK;
    TRY(begin_behind(wal, &restored.log, &restored.mark, diag));
    return remember_log(recovery, &restored.log, arena);
}

/* PAWL_E_CORRUPT: it is of no use to this log. */
static enum pawl_error read_fitting_store(const struct wal_recovery *recovery,
                                          const struct rows_port *rows, struct arena *arena,
                                          struct replica_restored *restored, struct pawl_diag *diag)
{
    TRY(read_store(rows, arena, restored, diag));
    if (restored->mark.index >= restored->log.base_index)
        return PAWL_OK;
    /* The log has caused the gap, so the store is the part to keep. */
    if (recovery->headless_count > 0 && restored->mark.index > 0)
        return PAWL_OK;
    return diag_fail(
        diag, PAWL_E_CORRUPT, "the store ends at entry %llu, but the log starts after entry %llu",
        (unsigned long long)restored->mark.index, (unsigned long long)restored->log.base_index);
}

/* The entries that are left say who belongs only if they are all that there were. */
static void do_without_store(const struct wal_recovery *recovery, struct replica_restored *restored)
{
    const struct wal_partition log = restored->log;
    *restored =
        (struct replica_restored){.log = log,
                                  .mark = {.index = log.base_index, .term = log.base_term},
                                  .is_store_lost = true,
                                  .are_members_lost = log.base_index > 0 || log.last_index == 0 ||
                                                      recovery->health != WAL_HEALTHY,
                                  .is_vote_withheld = true};
}

enum pawl_error replica_withhold_vote(struct wal *wal, const struct wal_recovery *recovery,
                                      struct replica_restored *restored, struct pawl_diag *diag)
{
    return begin_again(wal, recovery, &restored->log, &restored->mark, diag);
}

/* A flush never passes what the log has synced, whatever the log says of its own health. */
static enum pawl_error look_for_loss(struct wal *wal, const struct wal_recovery *recovery,
                                     bool is_known, struct replica_restored *restored,
                                     struct pawl_diag *diag)
{
    const bool is_all_lost = has_lost_all(recovery, is_known);
    restored->has_lost_entries = is_below_store(wal, &restored->log, &restored->mark);
    restored->are_members_lost = is_all_lost && restored->mark.index == 0;
    if (restored->has_lost_entries || is_all_lost)
        TRY(begin_again(wal, recovery, &restored->log, &restored->mark, diag));
    restored->is_vote_withheld = restored->log.is_vote_withheld || recovery->health != WAL_HEALTHY;
    return PAWL_OK;
}

static enum pawl_error restore(struct wal *wal, const struct wal_recovery *recovery,
                               const struct rows_port *rows, struct arena *arena,
                               struct replica_restored *restored_out, struct pawl_diag *diag)
{
    struct replica_restored restored = {0};
    const bool is_known = find_log(recovery, &restored.log);
    const enum pawl_error error =
        rows != NULL ? read_fitting_store(recovery, rows, arena, &restored, diag) : PAWL_E_CORRUPT;
    if (error == PAWL_E_CORRUPT)
        do_without_store(recovery, &restored);
    else if (error == PAWL_OK)
        TRY(look_for_loss(wal, recovery, is_known, &restored, diag));
    else
        return error;
    TRY(read_shapes(wal, arena, &restored));
    TRY(check_entries(&restored, diag));
    TRY(read_tail(wal, arena, &restored));
    TRY(read_configurations(arena, &restored));
    *restored_out = restored;
    return PAWL_OK;
}

/* Entries that are damaged and that the store does not have were acknowledged: the log says what
 * that means when it has read everything. */
enum pawl_error replica_restore(struct wal *wal, struct wal_recovery *recovery,
                                const struct rows_port *rows, struct arena *arena,
                                struct replica_restored *restored_out, struct pawl_diag *diag)
{
    const enum pawl_error error = restore(wal, recovery, rows, arena, restored_out, diag);
    if (error != PAWL_E_CORRUPT || wal_has_read_all(wal))
        return error;
    TRY(wal_read_all(wal, arena, recovery, diag));
    return restore(wal, recovery, rows, arena, restored_out, diag);
}
