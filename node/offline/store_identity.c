#include "node/offline/store_identity.h"

#include "proto/records/serve_record.h"
#include "proto/value/value.h"

enum { VERSION_BYTES = 8 };

/* Appends the row with the copy's identity, or nothing if the row has no identity. */
static void row_rewrite(struct bytes row, struct buffer *out)
{
    if (row.size <= VERSION_BYTES)
        return;

    const struct bytes record = bytes_of(row.data + VERSION_BYTES, row.size - VERSION_BYTES);
    const struct bytes member = value_map_part(record, BYTES_LITERAL("files"));
    int64_t identity;
    if (!value_integer(member, &identity) || identity == 0)
        return;

    const size_t start = (size_t)(member.data - row.data), end = start + member.size;
    buffer_append(out, row.data, start);
    pack_unsigned(out, store_identity_of_copy((uint64_t)identity));
    buffer_append(out, row.data + end, row.size - end);
}

enum pawl_error store_identity_replace(const struct rows_port *rows, const struct rows_mark *mark,
                                       struct pawl_diag *diag)
{
    struct rows_snapshot *snapshot;
    struct buffer changed = {0};
    struct bytes row;
    TRY(rows->snapshot_open(rows->self, 0, &snapshot));
    enum pawl_error error = rows->get(rows->self, snapshot, TABLE_META, META_SERVE_RECORD, &row);
    if (error == PAWL_OK)
        row_rewrite(row, &changed);
    rows->snapshot_close(rows->self, snapshot);
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;

    const struct row_write write = {
        .table = TABLE_META, .key = META_SERVE_RECORD, .value = buffer_bytes(&changed)};
    if (changed.is_failed)
        error = PAWL_E_NO_MEMORY;
    else if (changed.size > 0)
        error = rows->flush(rows->self, 0, mark, &write, 1, diag);
    buffer_done(&changed);
    return error;
}
