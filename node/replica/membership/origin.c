#include "node/replica/membership/origin.h"

#include "node/replica/base/mutant.h"
#include "node/replica/membership/configuration.h"
#include "proto/base/limits.h"
#include "proto/messages/issued.h"

enum {
    TERMS_BETWEEN = 1 << 20, /* more than the old cluster can have had since */
    STORY_BYTES_MAX = 4096,
};

/* The row of the name as it is, in the arena; size 0: there is none. */
static enum pawl_error read_meta(const struct rows_port *rows, struct bytes name,
                                 struct arena *arena, struct bytes *value_out)
{
    struct rows_snapshot *snapshot;
    struct bytes value = {NULL, 0};
    TRY(rows->snapshot_open(rows->self, 0, &snapshot));
    const enum pawl_error error = rows->get(rows->self, snapshot, TABLE_META, name, &value);
    *value_out = arena_copy(arena, value);
    rows->snapshot_close(rows->self, snapshot);
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* The newest first, as many as fit. */
static enum pawl_error put_first(const struct rows_port *rows, struct bytes name,
                                 struct bytes newest, size_t bytes_max, struct arena *arena,
                                 struct row_write *write_out)
{
    struct bytes earlier;
    TRY(read_meta(rows, name, arena, &earlier));
    const size_t room = bytes_max - newest.size;
    const size_t kept = earlier.size < room ? earlier.size : room;
    uint8_t *value = arena_alloc(arena, newest.size + kept);
    if (value == NULL)
        return PAWL_E_NO_MEMORY;
    memcpy(value, newest.data, newest.size);
    if (kept > 0)
        memcpy(value + newest.size, earlier.data, kept);
    *write_out = (struct row_write){
        .table = TABLE_META, .key = name, .value = bytes_of(value, newest.size + kept)};
    return PAWL_OK;
}

/* A clock that is behind the old cluster's proves nothing, so a fixed gap applies as well. */
static uint64_t first_term(const struct origin_cluster *origin)
{
    const uint64_t known = origin->term > origin->mark.term ? origin->term : origin->mark.term;
    const uint64_t by_clock = origin->now_us / 1000, by_gap = known + TERMS_BETWEEN;
    const bool is_clock_ahead = origin->now_us > origin->mark.clock_us && by_clock > known;
    if (NODE_MUTANT(TERMS_GO_ON))
        return known + 1;
    return is_clock_ahead || by_clock > by_gap ? by_clock : by_gap;
}

/* The rows of a cluster whose members never changed may have no configuration. */
static enum pawl_error pause_write(const struct rows_port *rows,
                                   const struct origin_cluster *origin, struct arena *arena,
                                   struct pawl_diag *diag)
{
    struct msg_member founder = {.node = 1, .votes = MEMBER_VOTES};
    struct msg_configuration configuration = {
        .members = {&founder, 1}, .voters_wanted = 1, .last_node = 1, .cluster = origin->cluster};
    struct bytes stored;
    TRY(read_meta(rows, configuration_key, arena, &stored));
    if (stored.size > 0)
        TRY(codec_decode(&schema_configuration, stored, arena, &configuration, diag));

    /* The version keeps out older releases, which may ignore the pause. */
    configuration.is_paused = true;
    if (configuration.level < OLDEST_LEVEL)
        configuration.level = OLDEST_LEVEL;
    const struct row_write write = {
        .table = TABLE_META,
        .key = configuration_key,
        .value = codec_encode_in(arena, &schema_configuration, &configuration)};
    if (write.value.data == NULL)
        return PAWL_E_NO_MEMORY;
    return rows->flush(rows->self, 0, &origin->mark, &write, 1, diag);
}

/* An issued credential ends with its issuer, so only the ordinary ones are deleted. */
static enum pawl_error credentials_drop(const struct rows_port *rows,
                                        const struct origin_cluster *origin, struct arena *arena,
                                        struct pawl_diag *diag)
{
    const struct bytes all = {NULL, 0};
    struct row *found = arena_array(arena, CREDENTIALS_MAX, sizeof *found);
    struct row_write *writes = arena_array(arena, CREDENTIALS_MAX, sizeof *writes);
    struct rows_snapshot *snapshot;
    size_t found_count = 0, count = 0;
    if (found == NULL || writes == NULL)
        return PAWL_E_NO_MEMORY;

    TRY(rows->snapshot_open(rows->self, 0, &snapshot));
    enum pawl_error error = rows->scan(rows->self, snapshot, TABLE_CREDENTIAL, all, all, false,
                                       CREDENTIALS_MAX, found, &found_count);
    while (error == PAWL_OK && count < found_count &&
           issued_kind_of(found[count].key) == ISSUED_NONE) {
        const struct bytes key = arena_copy(arena, found[count].key);
        writes[count++] =
            (struct row_write){.table = TABLE_CREDENTIAL, .is_deleted = true, .key = key};
        error = key.data != NULL ? PAWL_OK : PAWL_E_NO_MEMORY;
    }
    rows->snapshot_close(rows->self, snapshot);
    TRY(error);

    return rows->flush(rows->self, 0, &origin->mark, writes, count, diag);
}

static enum pawl_error write_in(const struct rows_port *rows, const struct origin_cluster *origin,
                                struct bytes line, struct arena *arena, struct pawl_diag *diag)
{
    struct rows_mark mark = origin->mark;
    struct row_write writes[4];
    uint8_t end[8], now[8];
    if (origin->choices.is_paused)
        TRY(pause_write(rows, origin, arena, diag));
    if (origin->choices.drops_credentials)
        TRY(credentials_drop(rows, origin, arena, diag));

    be64_put(end, mark.index);
    mark.term = first_term(origin);
    TRY(put_first(rows, META_FORMER_CLUSTERS, id128_bytes(&origin->cluster),
                  FORMER_CLUSTERS_MAX * sizeof origin->cluster, arena, &writes[0]));
    TRY(put_first(rows, META_FORMER_ENDS, bytes_of(end, sizeof end),
                  FORMER_CLUSTERS_MAX * sizeof end, arena, &writes[1]));
    TRY(put_first(rows, META_ORIGIN, line, STORY_BYTES_MAX, arena, &writes[2]));

    be64_put(now, origin->now_us);
    writes[3] = (struct row_write){
        .table = TABLE_META, .key = META_RESTORED_AT, .value = bytes_of(now, sizeof now)};
    return rows->flush(rows->self, 0, &mark, writes, 4, diag);
}

enum pawl_error origin_write(const struct rows_port *rows, const struct origin_cluster *origin,
                             struct bytes line, struct pawl_diag *diag)
{
    struct arena arena = {0};
    const enum pawl_error error = write_in(rows, origin, line, &arena, diag);
    arena_done(&arena);
    return error;
}
