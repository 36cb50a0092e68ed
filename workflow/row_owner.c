#include "workflow/row_owner.h"

#include "workflow/rows/state.h"

bool wf_row_run(const struct row_write *row, struct arena *arena, struct id128 *run_out)
{
    static const uint8_t keyed_by_run[] = {TABLE_INSTANCE,     TABLE_VALUE,    TABLE_STEP,
                                           TABLE_COMPENSATION, TABLE_INCIDENT, TABLE_TAKEN};
    if (memchr(keyed_by_run, row->table, sizeof keyed_by_run) != NULL &&
        row->key.size >= sizeof *run_out) {
        memcpy(run_out, row->key.data, sizeof *run_out);
        return true;
    }

    struct journal_link link;
    if (row->table != TABLE_JOURNAL ||
        codec_decode(&schema_journal_link, row->value, arena, &link, NULL) != PAWL_OK)
        return false;
    *run_out = link.run;
    return true;
}

bool wf_header_names(struct bytes header, struct arena *arena, struct bytes *namespace_out,
                     struct bytes *workflow_id_out)
{
    struct run_row row;
    if (run_row_read(header, arena, &row) != PAWL_OK)
        return false;

    *namespace_out = row.namespace_name;
    *workflow_id_out = row.workflow_id;
    return true;
}
