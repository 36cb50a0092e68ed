/* The rows of the audit trail are numbered, and with each new one the oldest goes. */
#include "workflow/run/decision/audit.h"

/* How far back a counted operation looks for an equal record. */
struct lookback {
    uint64_t rows, us;
};
static const struct lookback last_minute = {8, UINT64_C(60) * 1000 * 1000};
static const struct lookback last_hour = {64, UINT64_C(3600) * 1000 * 1000};

static enum pawl_error newest_get(struct decide *decide, uint64_t *number_out)
{
    struct bytes value;
    const enum pawl_error error =
        changes_get(&decide->changes, TABLE_AUDIT, key_audit(decide->arena, 0), &value);
    *number_out = error == PAWL_OK ? be64_get(value.data) : 0;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

enum pawl_error wf_audit_put(struct decide *decide, const struct audit_row *row)
{
    const struct bytes newest = key_audit(decide->arena, 0);
    uint64_t number;
    TRY(newest_get(decide, &number));
    number++;
    if (number > AUDIT_ROWS_MAX)
        TRY(changes_delete(&decide->changes, TABLE_AUDIT,
                           key_audit(decide->arena, number - AUDIT_ROWS_MAX)));
    TRY(changes_put(&decide->changes, TABLE_AUDIT, newest, key_audit(decide->arena, number)));
    return changes_put_row(&decide->changes, TABLE_AUDIT, key_audit(decide->arena, number),
                           &schema_audit_row, row, true);
}

static bool is_repetition(const struct audit_row *row, const struct audit_row *earlier)
{
    return bytes_equal(row->act, earlier->act) && bytes_equal(row->by, earlier->by) &&
           bytes_equal(row->key, earlier->key) &&
           bytes_equal(row->namespace_name, earlier->namespace_name) &&
           bytes_equal(row->detail, earlier->detail) && bytes_equal(row->reason, earlier->reason);
}

static enum pawl_error counted_put(struct decide *decide, const struct audit_row *row,
                                   const struct lookback *lookback)
{
    uint64_t newest;
    TRY(newest_get(decide, &newest));
    for (uint64_t number = newest; number > 0 && newest - number < lookback->rows; number--) {
        const struct bytes key = key_audit(decide->arena, number);
        struct audit_row earlier;
        TRY(changes_get_row(&decide->changes, TABLE_AUDIT, key, &schema_audit_row, &earlier));
        if (earlier.at_us + lookback->us < row->at_us)
            break;
        if (is_repetition(row, &earlier)) {
            earlier.count++;
            return changes_put_row(&decide->changes, TABLE_AUDIT, key, &schema_audit_row, &earlier,
                                   false);
        }
    }
    return wf_audit_put(decide, row);
}

enum pawl_error wf_audit_sparingly(struct decide *decide, struct audit_row row, const char *summary)
{
    enum { HOURLY_ROWS_MAX = 100 };
    struct audit_row earlier;
    uint64_t newest;
    TRY(newest_get(decide, &newest));
    if (newest < HOURLY_ROWS_MAX)
        return wf_audit_put(decide, &row);
    TRY(changes_get_row(&decide->changes, TABLE_AUDIT,
                        key_audit(decide->arena, newest + 1 - HOURLY_ROWS_MAX), &schema_audit_row,
                        &earlier));
    if (earlier.at_us + last_hour.us < row.at_us)
        return wf_audit_put(decide, &row);
    row.detail = bytes_string(summary);
    row.reason = bytes_of(NULL, 0);
    row.count = 1;
    return counted_put(decide, &row, &last_minute);
}

/* Adds the time and the caller. The operation is counted unless `lookback` is NULL. */
static enum pawl_error record(struct decide *decide, struct audit_row row,
                              const struct lookback *lookback)
{
    const struct credential_row *by = decide->context->by;
    if (by == NULL)
        return PAWL_OK;
    row.at_us = decide->context->now_us;
    row.by = by->name;
    row.key = decide->context->by_key;
    row.count = lookback != NULL;
    return lookback != NULL ? counted_put(decide, &row, lookback) : wf_audit_put(decide, &row);
}

static struct audit_row row_in(struct bytes namespace_name, const char *act, struct bytes detail,
                               struct bytes reason)
{
    if (namespace_name.size == 0)
        namespace_name = BYTES_LITERAL("default");
    return (struct audit_row){.namespace_name = namespace_name,
                              .act = bytes_string(act),
                              .detail = detail,
                              .reason = reason};
}

enum pawl_error wf_audit(struct decide *decide, const char *act, struct bytes detail)
{
    return record(decide, (struct audit_row){.act = bytes_string(act), .detail = detail}, NULL);
}

enum pawl_error wf_audit_in(struct decide *decide, struct bytes namespace_name, const char *act,
                            struct bytes detail)
{
    return record(decide, row_in(namespace_name, act, detail, bytes_of(NULL, 0)), NULL);
}

enum pawl_error wf_audit_with_reason(struct decide *decide, struct bytes namespace_name,
                                     const char *act, struct bytes detail, struct bytes reason)
{
    return record(decide, row_in(namespace_name, act, detail, reason), NULL);
}

enum pawl_error wf_audit_counted(struct decide *decide, struct bytes namespace_name,
                                 const char *act, struct bytes detail, struct bytes reason)
{
    return record(decide, row_in(namespace_name, act, detail, reason), &last_minute);
}

enum pawl_error wf_audit_hourly(struct decide *decide, struct bytes namespace_name, const char *act)
{
    return record(decide, row_in(namespace_name, act, namespace_name, bytes_of(NULL, 0)),
                  &last_hour);
}
