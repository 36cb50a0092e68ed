#include "workflow/rows/expired.h"

#include "workflow/rows/deletion.h"

static const struct field expired_row_fields[] = {
    FIELD(struct expired_row, table, 1, FIELD_U8),
    FIELD(struct expired_row, key, 2, FIELD_BINARY),
};
static const struct schema schema_expired_row =
    SCHEMA("expired-row", struct expired_row, expired_row_fields);

static const struct field expired_run_fields[] = {
    FIELD(struct expired_run, run, 1, FIELD_ID),
    FIELD(struct expired_run, due_us, 2, FIELD_U64),
    FIELD(struct expired_run, last_index, 3, FIELD_U64),
    FIELD(struct expired_run, last_ordinal, 4, FIELD_U32),
    FIELD(struct expired_run, rows, 5, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_expired_row),
    FIELD(struct expired_run, left_index, 6, FIELD_U64),
    FIELD(struct expired_run, left_ordinal, 7, FIELD_U32),
    FIELD(struct expired_run, is_whole, 8, FIELD_BOOL),
};
static const struct schema schema_expired_run =
    SCHEMA("expired-run", struct expired_run, expired_run_fields);

static const struct field expired_fields[] = {
    FIELD(struct expired, runs, 1, FIELD_MESSAGE, .is_list = true, .schema = &schema_expired_run),
};
const struct schema schema_expired = SCHEMA("expired", struct expired, expired_fields);

static const struct field ended_run_fields[] = {
    FIELD(struct ended_run, run, 1, FIELD_ID),
    FIELD(struct ended_run, definition, 2, FIELD_STRING),
    FIELD(struct ended_run, ended_us, 3, FIELD_U64),
};
static const struct schema schema_ended_run =
    SCHEMA("ended-run", struct ended_run, ended_run_fields);

static const struct field ended_fields[] = {
    FIELD(struct ended, namespace_name, 1, FIELD_STRING),
    FIELD(struct ended, set_us, 2, FIELD_U64),
    FIELD(struct ended, runs, 3, FIELD_MESSAGE, .is_list = true, .schema = &schema_ended_run),
    FIELD(struct ended, seen, 4, FIELD_ID),
    FIELD(struct ended, is_last, 5, FIELD_BOOL),
};
const struct schema schema_ended = SCHEMA("ended", struct ended, ended_fields);

static const struct field undeploy_fields[] = {
    FIELD(struct undeploy, namespace_name, 1, FIELD_STRING),
    FIELD(struct undeploy, name, 2, FIELD_STRING),
    FIELD(struct undeploy, version, 3, FIELD_STRING),
    FIELD(struct undeploy, stage, 16, FIELD_U8),
    FIELD(struct undeploy, next, 17, FIELD_BINARY),
    FIELD(struct undeploy, successor, 18, FIELD_STRING),
    FIELD(struct undeploy, use, 19, FIELD_STRING),
    FIELD(struct undeploy, latest_use, 20, FIELD_STRING),
    FIELD(struct undeploy, index, 21, FIELD_U64),
    FIELD(struct undeploy, operation, 22, FIELD_U8),
    FIELD(struct undeploy, has_withdrawn, 23, FIELD_BOOL),
};
const struct schema schema_undeploy = SCHEMA("undeploy", struct undeploy, undeploy_fields);

static const struct field child_run_fields[] = {
    FIELD(struct child_run, run, 1, FIELD_ID),
    FIELD(struct child_run, namespace_name, 2, FIELD_STRING),
    FIELD(struct child_run, workflow_id, 3, FIELD_STRING),
    FIELD(struct child_run, status, 4, FIELD_STRING),
};
const struct schema schema_child_run = SCHEMA("child-run", struct child_run, child_run_fields);

static const struct field descendants_fields[] = {
    FIELD(struct descendants, run, 1, FIELD_ID),
    FIELD(struct descendants, last_index, 2, FIELD_U64),
    FIELD(struct descendants, last_ordinal, 3, FIELD_U32),
    FIELD(struct descendants, deleted, 4, FIELD_BINARY),
    FIELD(struct descendants, deleted_count, 5, FIELD_U64),
    FIELD(struct descendants, remaining_count, 6, FIELD_U64),
    FIELD(struct descendants, remaining, 7, FIELD_MESSAGE, .is_list = true,
          .schema = &schema_child_run),
    FIELD(struct descendants, unsettled_count, 8, FIELD_U64),
    FIELD(struct descendants, may_be_in_own_archive, 9, FIELD_BOOL),
    FIELD(struct descendants, may_be_in_other_archive, 10, FIELD_BOOL),
};
const struct schema schema_descendants =
    SCHEMA("descendants", struct descendants, descendants_fields);

bool control_needs_descendants(const struct msg_control *control)
{
    return control->act == CONTROL_DELETE_WITH_CHILDREN ||
           (control->act == CONTROL_DELETE && control->lists_children);
}

void descendants_pack(struct buffer *out, const struct descendants *descendants)
{
    const struct child_run *children = descendants->remaining.elements;
    pack_pair_unsigned(out, "deletedChildCount", descendants->deleted_count);
    pack_pair_unsigned(out, "remainingChildCount", descendants->remaining_count);
    pack_text(out, "remainingChildren");
    pack_array(out, (uint32_t)descendants->remaining.count);
    for (size_t i = 0; i < descendants->remaining.count; i++) {
        pack_map(out, 3u + (children[i].status.size > 0));
        pack_pair_string(out, "namespace", children[i].namespace_name);
        pack_pair_string(out, "workflowId", children[i].workflow_id);
        pack_pair_id(out, "run", children[i].run);
        if (children[i].status.size > 0)
            pack_pair_string(out, "status", children[i].status);
    }
}
