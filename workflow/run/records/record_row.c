#include "workflow/run/records/record_row.h"

enum pawl_error wf_record_get(struct decide *decide, struct bytes key,
                              struct msg_serve_record *record_out)
{
    struct bytes row;
    const enum pawl_error error = changes_get(&decide->changes, TABLE_META, key, &row);
    *record_out = (struct msg_serve_record){.value = value_null};
    if (error != PAWL_OK)
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    if (row.size <= 8)
        return PAWL_E_CORRUPT;

    record_out->version = be64_get(row.data);
    record_out->value = bytes_of(row.data + 8, row.size - 8);
    return PAWL_OK;
}

enum pawl_error wf_record_put(struct decide *decide, struct bytes key,
                              const struct msg_serve_record *record)
{
    uint8_t *row = arena_alloc(decide->arena, 8 + record->value.size);

    be64_put(row, record->version);
    memcpy(row + 8, record->value.data, record->value.size);
    return changes_put(&decide->changes, TABLE_META, key, bytes_of(row, 8 + record->value.size));
}
