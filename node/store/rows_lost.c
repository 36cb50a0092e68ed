#include "node/store/rows_lost.h"

static enum pawl_error fail(struct pawl_diag *diag)
{
    return diag_fail(diag, PAWL_E_CORRUPT, "the store is missing or unreadable");
}

static enum pawl_error flush(void *self, uint32_t partition, const struct rows_mark *mark,
                             const struct row_write *writes, size_t write_count,
                             struct pawl_diag *diag)
{
    (void)self, (void)partition, (void)mark, (void)writes, (void)write_count;
    return fail(diag);
}

static enum pawl_error scrub(void *self, uint32_t partition, bool is_first, size_t bytes_max,
                             bool *is_over_out, struct pawl_diag *diag)
{
    (void)self, (void)partition, (void)is_first, (void)bytes_max, (void)is_over_out;
    return fail(diag);
}

static enum pawl_error snapshot_open(void *self, uint32_t partition,
                                     struct rows_snapshot **snapshot_out)
{
    (void)self, (void)partition, (void)snapshot_out;
    return PAWL_E_CORRUPT;
}

/* Without a snapshot nothing else can be called. */
const struct rows_port rows_lost = {.flush = flush, .scrub = scrub, .snapshot_open = snapshot_open};
