#include "workflow/run/decision/quota.h"

#include "proto/reasons/reasons.h"
#include "workflow/gate/gate.h"
#include "workflow/rows/values/member_row.h"
#include "workflow/run/decision/decision.h"
#include "workflow/time/time.h"

/* Each try of a start that waits is an entry: however many wait, there are few in a second. */
enum { AGAIN_US_MIN = 1000000, AGAIN_APART_US = 20000 };

typedef unsigned long long ull;

enum pawl_error wf_quota_get(struct decide *decide, struct bytes namespace_name,
                             struct quota_row *row_out)
{
    if (bytes_equal(namespace_name, decide->unbounded))
        return PAWL_E_NOT_FOUND;
    const enum pawl_error error =
        changes_get_row(&decide->changes, TABLE_QUOTA, namespace_name, &schema_quota_row, row_out);
    if (error == PAWL_E_NOT_FOUND)
        decide->unbounded = namespace_name;
    return error;
}

enum pawl_error wf_quota_put(struct decide *decide, struct bytes namespace_name,
                             const struct quota_row *row)
{
    decide->unbounded = bytes_of(NULL, 0);
    return changes_put_row(&decide->changes, TABLE_QUOTA, arena_copy(decide->arena, namespace_name),
                           &schema_quota_row, row, false);
}

static enum pawl_error unless_none(enum pawl_error error)
{
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* ---- counting ---- */

static bool is_before(struct id128 a, struct id128 b)
{
    return memcmp(a.byte, b.byte, sizeof a.byte) < 0;
}

/* Where a run counts; NULL: the census has not come to it. */
static struct quota_use *sum_of(struct quota_row *row, struct id128 run)
{
    struct census *census = &row->census;
    if (is_before(run, census->begin) || !is_before(run, census->younger))
        return &row->used;
    return is_before(run, census->end) && !WF_MUTANT(CENSUS_STALE) ? &census->moved : NULL;
}

enum pawl_error wf_quota_count(struct decide *decide, struct id128 run,
                               const struct run_row *header, size_t header_bytes, bool is_new)
{
    struct quota_use before = {0, 0};
    struct quota_row row;
    struct bytes old;
    const enum pawl_error error = wf_quota_get(decide, header->namespace_name, &row);
    struct quota_use *sum = error == PAWL_OK ? sum_of(&row, run) : NULL;
    if (sum == NULL)
        return unless_none(error);
    if (!is_new) {
        TRY(changes_get(&decide->changes, TABLE_INSTANCE, id128_bytes(&run), &old));
        TRY(quota_use_read(old, header->namespace_name, decide->arena, &before));
    }
    quota_use_add(sum, quota_use_of(header, header_bytes), before);
    return wf_quota_put(decide, header->namespace_name, &row);
}

/* ---- refusing ---- */

enum pawl_error wf_quota_answer(struct decide *decide, const char *quota, uint64_t most,
                                uint64_t until_us)
{
    struct buffer *out = decide->scratch;
    const size_t begin = out->size;
    pack_map(out, 3);
    pack_pair_string(out, "quota", bytes_string(quota));
    pack_pair_unsigned(out, "max", most);
    time_pair_pack(out, "until", until_us);
    return wf_scratch_take(decide, begin, &decide->decision->answer);
}

static enum pawl_error open_check(struct decide *decide, struct bytes name,
                                  const struct quota_row *row)
{
    const uint64_t most = row->rule.open_count;
    if (most == 0 || (uint64_t)row->used.open_count < most + WF_MUTANT(QUOTA_PASSED))
        return PAWL_OK;
    TRY(wf_quota_answer(decide, "open", most, 0));
    return wf_reject(decide, PAWL_E_QUOTA,
                     REASON_WITH(decide->arena, OPEN_WORKFLOWS_QUOTA, named_number("limit", most)),
                     "namespace '%.*s' has used up its quota of open workflows, %llu: none begins "
                     "until fewer are open",
                     (int)name.size, (const char *)name.data, (ull)most);
}

static enum pawl_error stored_check(struct decide *decide, struct bytes name,
                                    const struct quota_row *row)
{
    const uint64_t most = row->rule.stored_bytes;
    if (most == 0 || (uint64_t)row->used.stored_bytes < most)
        return PAWL_OK;
    TRY(wf_quota_answer(decide, "stored", most, 0));
    return wf_reject(decide, PAWL_E_QUOTA,
                     REASON_WITH(decide->arena, STORAGE_QUOTA, named_number("limit", most)),
                     "namespace '%.*s' has used up its quota of stored bytes, %llu: no workflow "
                     "begins until some that have ended are deleted, by hand or by retention",
                     (int)name.size, (const char *)name.data, (ull)most);
}

static enum pawl_error payload_check(struct decide *decide, struct bytes name,
                                     const struct quota_row *row, const char *what, size_t bytes)
{
    const uint64_t most = row->rule.payload_bytes;
    if (most == 0 || bytes <= most)
        return PAWL_OK;
    TRY(wf_quota_answer(decide, "payload", most, 0));
    return diag_fail(&decide->decision->diag, PAWL_E_QUOTA_PAYLOAD,
                     "%s has %zu bytes, and the quota of namespace '%.*s' allows payloads of %llu",
                     what, bytes, (int)name.size, (const char *)name.data, (ull)most);
}

static enum pawl_error rate_take(struct decide *decide, struct bytes name, struct quota_row *row)
{
    const struct gate_rule rule = {
        .rate = row->rule.starts, .rate_us = row->rule.starts_us, .burst = row->rule.burst};
    struct gate gate = {.full_ns = row->full_ns};
    const struct gate_room room = gate_room(&rule, &gate, decide->context->now_us);
    if (room.count > 0) {
        (void)gate_take(&rule, &gate, decide->context->now_us);
        row->full_ns = gate.full_ns;
        return wf_quota_put(decide, name, row);
    }
    const uint64_t until_us = room.until_us + 999; /* it is told in whole milliseconds */
    char until[25];
    time_format(until_us, until);
    TRY(wf_quota_answer(decide, "starts", rule.rate, until_us));
    return wf_reject(
        decide, PAWL_E_QUOTA,
        REASON_WITH(decide->arena, START_RATE_QUOTA, named_string("until", until)),
        "namespace '%.*s' has used up its quota of starts: no workflow begins until %s",
        (int)name.size, (const char *)name.data, until);
}

/* A child goes on with what was let in already: a busy second must not fail its parent. */
enum pawl_error wf_quota_start(struct decide *decide, struct bytes namespace_name)
{
    const struct command *command = decide->command;
    const bool is_child = !id128_is_none(command->parent.run);
    struct quota_row row;
    const enum pawl_error error = wf_quota_get(decide, namespace_name, &row);
    if (error != PAWL_OK)
        return unless_none(error);
    if (!is_child && !command->is_scheduled)
        TRY(payload_check(decide, namespace_name, &row, "the input",
                          value_whole_size(command->start.input)));
    TRY(stored_check(decide, namespace_name, &row));
    TRY(open_check(decide, namespace_name, &row));
    return is_child || row.rule.starts == 0 ? PAWL_OK : rate_take(decide, namespace_name, &row);
}

enum pawl_error wf_quota_reopen(struct decide *decide, struct bytes namespace_name)
{
    struct quota_row row;
    const enum pawl_error error = wf_quota_get(decide, namespace_name, &row);
    return error == PAWL_OK ? open_check(decide, namespace_name, &row) : unless_none(error);
}

enum pawl_error wf_quota_payload(struct decide *decide, struct bytes namespace_name,
                                 const char *what, struct bytes value)
{
    struct quota_row row;
    const enum pawl_error error = wf_quota_get(decide, namespace_name, &row);
    return error == PAWL_OK
               ? payload_check(decide, namespace_name, &row, what, value_whole_size(value))
               : unless_none(error);
}

enum pawl_error wf_quota_upload(struct decide *decide, struct bytes namespace_name, size_t bytes)
{
    struct quota_row row;
    const enum pawl_error error = wf_quota_get(decide, namespace_name, &row);
    if (error != PAWL_OK)
        return unless_none(error);
    TRY(payload_check(decide, namespace_name, &row, "a large member", bytes));

    struct unclaimed_row unclaimed;
    const uint64_t most = row.rule.stored_bytes;
    TRY(unclaimed_find(&decide->changes, namespace_name, &unclaimed));
    if (most == 0 || (uint64_t)row.used.stored_bytes + unclaimed.bytes < most)
        return PAWL_OK;

    TRY(wf_quota_answer(decide, "stored", most, 0));
    return wf_reject(decide, PAWL_E_QUOTA,
                     REASON_WITH(decide->arena, STORAGE_QUOTA, named_number("limit", most)),
                     "namespace '%.*s' has used up its quota of stored bytes, %llu, and takes no "
                     "large value; nothing was changed; delete workflows, or raise the quota",
                     (int)namespace_name.size, (const char *)namespace_name.data, (ull)most);
}

enum pawl_error wf_quota_given(struct decide *decide, struct bytes namespace_name)
{
    const struct msg_control *control = &decide->command->control;
    TRY(wf_quota_payload(decide, namespace_name, "the input", control->input));
    TRY(wf_quota_payload(decide, namespace_name, "the result", control->output));
    return wf_quota_payload(decide, namespace_name, "the map of variables", control->variables);
}

/* ---- starts that no client waits for ---- */

enum pawl_error wf_quota_miss(struct decide *decide, struct bytes namespace_name)
{
    struct quota_row row;
    TRY(wf_quota_get(decide, namespace_name, &row));
    row.missed_count++;
    return wf_quota_put(decide, namespace_name, &row);
}

enum pawl_error wf_quota_wait(struct decide *decide, struct bytes namespace_name,
                              uint64_t latest_us, uint64_t *again_us_out)
{
    const uint64_t earliest_us = decide->context->now_us + AGAIN_US_MIN;
    struct quota_row row;
    TRY(wf_quota_get(decide, namespace_name, &row));
    row.again_us += AGAIN_APART_US;
    if (row.again_us < earliest_us)
        row.again_us = earliest_us;
    *again_us_out = row.again_us < latest_us ? row.again_us : latest_us;
    return row.again_us < latest_us ? wf_quota_put(decide, namespace_name, &row) : PAWL_OK;
}
