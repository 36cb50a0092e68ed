#include "workflow/run/events/event_budget.h"

#include <assert.h>

#include "proto/reasons/reasons.h"
#include "workflow/rows/find.h"
#include "workflow/run/decision/decision.h"
#include "workflow/run/decision/quota.h"

typedef unsigned long long ull;

enum pawl_error wf_event_settings(struct decide *decide, struct bytes namespace_name,
                                  struct quota_rule *rule_out)
{
    struct quota_row quota = {.missed_count = 0};
    const enum pawl_error error = wf_quota_get(decide, namespace_name, &quota);
    *rule_out = quota.rule;
    return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
}

/* Names the open workflow for which the oldest expired event is kept, if there is one. */
static enum pawl_error holder_describe(struct decide *decide, const struct events_row *kept,
                                       struct bytes *text_out)
{
    struct run_row run;
    *text_out = BYTES_LITERAL("");
    const enum pawl_error error = id128_is_none(kept->owed_to)
                                      ? PAWL_E_NOT_FOUND
                                      : find_run(&decide->changes, kept->owed_to, &run);
    if (error != PAWL_OK || !run_status_is_open(run.status))
        return error == PAWL_E_NOT_FOUND ? PAWL_OK : error;
    *text_out = wf_text(decide, "; expired events are kept for workflow '%.*s'",
                        (int)run.workflow_id.size, (const char *)run.workflow_id.data);
    return PAWL_OK;
}

/* An event that is larger than the whole budget is accepted alone, so that a retry can succeed. */
static enum pawl_error budget_check(struct decide *decide, struct bytes namespace_name,
                                    enum publisher publisher, size_t event_bytes,
                                    const struct events_row *kept, struct pawl_diag *diag)
{
    const bool has_reserve = publisher == PUBLISHER_TASK || WF_MUTANT(BUDGET_PASSED);
    const uint64_t used = quota_event_use(kept);
    struct quota_rule rule;
    struct bytes holder;
    TRY(wf_event_settings(decide, namespace_name, &rule));
    const uint64_t budget = quota_event_budget(&rule);
    if (kept->count == 0 ||
        used + event_bytes + EVENT_OVERHEAD_BYTES <= (has_reserve ? 2 * budget : budget))
        return PAWL_OK;
    TRY(holder_describe(decide, kept, &holder));
    if (publisher == PUBLISHER_CLIENT) {
        TRY(wf_quota_answer(decide, "events", budget, 0));
        decide->decision->reason =
            REASON_WITH(decide->arena, EVENT_BUDGET_FULL, named_number("bytes", used),
                        named_number("limit", budget));
    }
    return diag_fail(diag, PAWL_E_QUOTA,
                     "the event budget is full (%llu of %llu bytes); nothing was published; retry "
                     "when events have expired, or raise the quota 'events'%.*s",
                     (ull)used, (ull)budget, (int)holder.size, (const char *)holder.data);
}

enum pawl_error wf_event_budget_charge(struct decide *decide, struct bytes namespace_name,
                                       enum publisher publisher, size_t event_bytes,
                                       struct events_row *kept, struct pawl_diag *diag)
{
    TRY(budget_check(decide, namespace_name, publisher, event_bytes, kept, diag));
    kept->count++;
    kept->bytes += event_bytes;
    return PAWL_OK;
}

enum pawl_error wf_event_budget_release(struct decide *decide, struct bytes namespace_name,
                                        const struct event_id_row *id)
{
    const struct bytes key = key_events(decide->arena, namespace_name);
    struct events_row kept;
    TRY(find_kept_events(&decide->changes, namespace_name, &kept));
    assert(kept.count > 0 && kept.bytes >= id->bytes);
    if (--kept.count == 0)
        return changes_delete(&decide->changes, TABLE_EVENT, key);
    kept.bytes -= WF_MUTANT(BUDGET_LEAKED) ? 0 : id->bytes;
    if (kept.owed.index == id->number.index && kept.owed.ordinal == id->number.ordinal) {
        kept.owed = (struct event_number){0, 0};
        kept.owed_to = (struct id128){{0}};
    }
    return changes_put_row(&decide->changes, TABLE_EVENT, key, &schema_events_row, &kept, false);
}
