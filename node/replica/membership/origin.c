#include "node/replica/membership/origin.h"

#include "node/replica/base/mutant.h"
#include "proto/base/limits.h"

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

static enum pawl_error write_in(const struct rows_port *rows, const struct origin_cluster *origin,
                                struct bytes line, struct arena *arena, struct pawl_diag *diag)
{
    struct rows_mark mark = origin->mark;
    struct row_write writes[3];
    uint8_t end[8];
    be64_put(end, mark.index);
    mark.term = first_term(origin);
    TRY(put_first(rows, META_FORMER_CLUSTERS, id128_bytes(&origin->cluster),
                  FORMER_CLUSTERS_MAX * sizeof origin->cluster, arena, &writes[0]));
    TRY(put_first(rows, META_FORMER_ENDS, bytes_of(end, sizeof end),
                  FORMER_CLUSTERS_MAX * sizeof end, arena, &writes[1]));
    TRY(put_first(rows, META_ORIGIN, line, STORY_BYTES_MAX, arena, &writes[2]));
    return rows->flush(rows->self, 0, &mark, writes, 3, diag);
}

enum pawl_error origin_write(const struct rows_port *rows, const struct origin_cluster *origin,
                             struct bytes line, struct pawl_diag *diag)
{
    struct arena arena = {0};
    const enum pawl_error error = write_in(rows, origin, line, &arena, diag);
    arena_done(&arena);
    return error;
}
