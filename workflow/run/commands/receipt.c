/* CMD_RECEIPT: remembers the answer to an operation that is no command, such as a transfer of
 * leadership, so that every gateway can replay it.
 *
 * The receipts of one day of the cluster clock have a budget, which credentials share by the rule
 * of shares.h. TABLE_META has one counter for all credentials, and one for each. */
#include "workflow/run/commands/receipt.h"

#include "proto/reasons/reasons.h"
#include "workflow/run/decision/commands.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/permit.h"
#include "workflow/run/decision/request.h"

enum { BUDGET_BYTES = 18 << 20, RESERVE_BYTES = BUDGET_BYTES / 9, OVERHEAD_BYTES = 256 };

struct counter {
    struct bytes key;
    uint64_t bytes; /* of today */
    bool is_stored;
};

static uint64_t today(const struct decide *decide)
{
    return decide->context->now_us / (REQUEST_HORIZON_MS * 1000);
}

static enum pawl_error counter_get(struct decide *decide, const char *name, struct bytes holder,
                                   struct counter *counter_out)
{
    const size_t begin = decide->scratch->size;
    struct bytes row;
    buffer_append(decide->scratch, name, strlen(name));
    buffer_append(decide->scratch, holder.data, holder.size);
    TRY(wf_scratch_take(decide, begin, &counter_out->key));
    const enum pawl_error error = changes_get(&decide->changes, TABLE_META, counter_out->key, &row);
    const bool is_current =
        error == PAWL_OK && row.size == 16 && be64_get(row.data) == today(decide);
    counter_out->is_stored = error == PAWL_OK;
    counter_out->bytes = is_current ? be64_get(row.data + 8) : 0;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

static enum pawl_error counter_add(struct decide *decide, const struct counter *counter,
                                   uint64_t bytes)
{
    uint8_t *row = arena_alloc(decide->arena, 16);
    be64_put(row, today(decide));
    be64_put(row + 8, counter->bytes + bytes);
    return changes_put(&decide->changes, TABLE_META, counter->key, bytes_of(row, 16));
}

enum pawl_error wf_receipt_counter_delete(struct decide *decide, struct bytes key)
{
    struct counter own;
    TRY(counter_get(decide, "receipts/", key, &own));
    return own.is_stored ? changes_delete(&decide->changes, TABLE_META, own.key) : PAWL_OK;
}

/* Charges copies of the decision's answer to the caller. */
static enum pawl_error budget_charge(struct decide *decide, unsigned copy_count)
{
    const uint64_t bytes = copy_count * (decide->decision->answer.size + OVERHEAD_BYTES);
    struct counter all, own;
    if (copy_count == 0)
        return PAWL_OK;
    TRY(counter_get(decide, "receipts", bytes_of(NULL, 0), &all));
    TRY(counter_get(decide, "receipts/", decide->context->by_key, &own));
    if (all.bytes + bytes + (own.bytes < RESERVE_BYTES ? own.bytes : RESERVE_BYTES) > BUDGET_BYTES)
        return wf_reject(decide, PAWL_E_QUOTA, REASON(RESPONSE_BUDGET_FULL),
                         "the credential has used its share of the %d MiB a day for stored "
                         "responses",
                         BUDGET_BYTES >> 20);
    TRY(counter_add(decide, &all, bytes));
    return counter_add(decide, &own, bytes);
}

/* Sets is_new_out if wf_request_alias_keep will store a copy of the answer. */
static enum pawl_error alias_is_new(struct decide *decide, bool *is_new_out)
{
    const struct id128 alias = decide->command->alias;
    struct bytes row;
    const enum pawl_error error =
        id128_is_none(alias)
            ? PAWL_OK
            : changes_get(&decide->changes, TABLE_REQUEST, key_run(decide->arena, alias), &row);
    *is_new_out = error == PAWL_E_NOT_FOUND;
    return *is_new_out ? PAWL_OK : error;
}

enum pawl_error wf_receipt(struct decide *decide)
{
    const struct msg_receipt *receipt = &decide->command->receipt;
    bool is_answered, is_alias_new;
    TRY(wf_permit(decide, receipt->namespace_name));
    TRY(wf_request_answered(decide, &is_answered));
    TRY(alias_is_new(decide, &is_alias_new));
    if (is_answered && WF_MUTANT(ERASE_RECEIPT) && receipt->answer.size > 0)
        decide->decision->answer = arena_copy(decide->arena, receipt->answer);
    if (is_answered)
        return budget_charge(decide, is_alias_new);
    if (receipt->answer.size == 0) {
        decide->decision->answer = value_null;
        return PAWL_OK;
    }
    decide->decision->answer = arena_copy(decide->arena, receipt->answer);
    TRY(budget_charge(decide, 1u + is_alias_new));
    return wf_request_answer_keep(decide);
}
