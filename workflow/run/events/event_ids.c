#include "workflow/run/events/event_ids.h"

#include "workflow/run/decision/sum.h"
#include "workflow/run/events/event_budget.h"

static struct bytes id_of(struct bytes event)
{
    return value_map_string(event, BYTES_LITERAL("id"));
}

enum pawl_error wf_event_id_find(const struct changes *rows, struct bytes namespace_name,
                                 struct bytes event, struct bytes *key_out,
                                 struct event_id_row *id_out)
{
    const struct bytes starts[] = {id_of(event), {NULL, 0}};
    enum pawl_error result = PAWL_E_NOT_FOUND;
    uint64_t sum[2];
    wf_event_sum(event, sum);
    for (size_t i = 0; i < sizeof starts / sizeof starts[0]; i++) {
        *key_out = key_event_id(rows->arena, namespace_name, starts[i], sum);
        const enum pawl_error error =
            changes_get_row(rows, TABLE_EVENT_ID, *key_out, &schema_event_id_row, id_out);
        if (error == PAWL_E_NOT_LOADED) /* continue, so that both keys load together */
            result = error;
        else if (error != PAWL_E_NOT_FOUND)
            return error;
    }
    return result;
}

struct bytes wf_event_id_key(const struct decide *decide, struct bytes namespace_name,
                             struct bytes event)
{
    uint64_t sum[2];
    wf_event_sum(event, sum);
    return key_event_id(decide->arena, namespace_name, id_of(event), sum);
}

enum pawl_error wf_event_dedup_get(struct decide *decide, struct bytes namespace_name,
                                   uint64_t *dedup_us_out)
{
    struct quota_rule rule;
    TRY(wf_event_settings(decide, namespace_name, &rule));
    *dedup_us_out = rule.dedup_us != 0 ? rule.dedup_us : EVENT_ID_KEPT_MS * 1000;
    return PAWL_OK;
}

enum pawl_error wf_event_id_delete(struct decide *decide, const struct expired_id *id)
{
    if (!id128_is_none(id->request))
        TRY(changes_delete(&decide->changes, TABLE_REQUEST, key_run(decide->arena, id->request)));
    return changes_delete(&decide->changes, TABLE_EVENT_ID, arena_copy(decide->arena, id->key));
}
