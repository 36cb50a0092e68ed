/* The rows of the audit trail are numbered, and with each new one the oldest goes. */
#include "workflow/run/decision/audit.h"

enum pawl_error wf_audit_put(struct decide *decide, const struct audit_row *row)
{
    const struct bytes newest = key_audit(decide->arena, 0);
    struct bytes value;
    enum pawl_error error = changes_get(&decide->changes, TABLE_AUDIT, newest, &value);
    if (error != PAWL_OK && error != PAWL_E_NOT_FOUND)
        return error;
    const uint64_t number = 1 + (error == PAWL_OK ? be64_get(value.data) : 0);
    if (number > AUDIT_ROWS_MAX)
        TRY(changes_delete(&decide->changes, TABLE_AUDIT,
                           key_audit(decide->arena, number - AUDIT_ROWS_MAX)));
    TRY(changes_put(&decide->changes, TABLE_AUDIT, newest, key_audit(decide->arena, number)));
    return changes_put_row(&decide->changes, TABLE_AUDIT, key_audit(decide->arena, number),
                           &schema_audit_row, row, true);
}

enum pawl_error wf_audit(struct decide *decide, const char *act, struct bytes detail)
{
    return wf_audit_with_reason(decide, act, detail, bytes_of(NULL, 0));
}

enum pawl_error wf_audit_with_reason(struct decide *decide, const char *act, struct bytes detail,
                                     struct bytes reason)
{
    const struct credential_row *by = decide->context->by;
    if (by == NULL)
        return PAWL_OK;
    return wf_audit_put(decide, &(struct audit_row){.at_us = decide->context->now_us,
                                                    .by = by->name,
                                                    .key = decide->context->by_key,
                                                    .act = bytes_string(act),
                                                    .detail = detail,
                                                    .reason = reason});
}
