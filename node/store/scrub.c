#include "node/store/scrub.h"

/* Every table's rows are those that were flushed. */
static enum pawl_error compare(const struct scrub *scrub, const struct rows_sum kept[TABLE_COUNT],
                               struct pawl_diag *diag)
{
    for (unsigned table = 0; table < TABLE_COUNT; table++) {
        const struct rows_sum *read = &scrub->read.sums[table];
        if (read->count != kept[table].count)
            return diag_fail(
                diag, PAWL_E_CORRUPT, "the store: table %u has %llu rows, expected %llu", table,
                (unsigned long long)read->count, (unsigned long long)kept[table].count);
        if (!rows_sum_equal(read, &kept[table]))
            return diag_fail(diag, PAWL_E_CORRUPT, "the store: checksum mismatch in table %u",
                             table);
    }
    return PAWL_OK;
}

static enum pawl_error read_piece(struct scrub *scrub, const struct rows_port *rows,
                                  struct rows_snapshot *snapshot, const struct scrub_piece *piece,
                                  struct pawl_diag *diag)
{
    struct rows_sum kept[TABLE_COUNT];
    const enum pawl_error error =
        rows_count_on(rows, snapshot, piece->partition, piece->key, piece->bytes_max, &scrub->read);
    if (error == PAWL_E_CORRUPT)
        return diag_fail(diag, error, "the store: a row of table %u is corrupt",
                         (unsigned)scrub->read.table);
    TRY(error);
    if (!rows_count_is_over(&scrub->read))
        return PAWL_OK;
    TRY(rows->sums(rows->self, snapshot, kept));
    return compare(scrub, kept, diag);
}

enum pawl_error scrub_go_on(struct scrub *scrub, const struct rows_port *rows,
                            const struct scrub_piece *piece, bool *is_over_out,
                            struct pawl_diag *diag)
{
    struct rows_snapshot *snapshot;
    if (piece->is_first)
        *scrub = (struct scrub){0};
    TRY(rows->snapshot_open(rows->self, piece->partition, &snapshot));
    const enum pawl_error error = read_piece(scrub, rows, snapshot, piece, diag);
    rows->snapshot_close(rows->self, snapshot);
    *is_over_out = rows_count_is_over(&scrub->read);
    if (*is_over_out || error != PAWL_OK)
        *scrub = (struct scrub){0};
    return error;
}
