#include "workflow/run/addressing/used_events.h"

#include "proto/messages/peer_messages.h"
#include "workflow/definition/clauses/event_filter.h"
#include "workflow/run/decision/sum.h"

bool wf_filter_has_own_key(const struct task *task, const struct event_filter *filter)
{
    /* A function has computed its values, although the engine gets them as constants. */
    for (size_t i = 0; i < filter->key_count; i++) {
        const struct template *expected = filter->keys[i].expected;
        if (expected != nullptr && (task->is_operation || expected->kind != TEMPLATE_VALUE))
            return true;
    }
    return false;
}

bool wf_filter_is_correlated(const struct task *task, const struct event_filter *filter)
{
    return filter->of_run != nullptr || wf_filter_has_own_key(task, filter);
}

static const struct event_use *use_find(const struct run *run, const struct event_id_row *id)
{
    const struct event_use *uses = id->uses.elements;
    const uint64_t definition = wf_sum(0, run->row.definition);

    for (size_t i = 0; i < id->uses.count; i++)
        if (uses[i].definition == definition)
            return &uses[i];
    return nullptr;
}

bool wf_event_is_used(const struct run *run, const struct event_id_row *id)
{
    const struct event_use *use = use_find(run, id);
    if (use == nullptr || use->index >= run->row.begun_index)
        return false;

    return id128_is_none(use->parent) || !id128_equal(use->parent, run->row.parent.run);
}

enum pawl_error wf_event_use_record(struct decide *decide, const struct run *run,
                                    const struct task *task, struct bytes id_key,
                                    struct event_id_row *id)
{
    bool is_correlated = false;
    for (uint32_t i = 0; i < task->filter_count; i++)
        is_correlated |= wf_filter_is_correlated(task, &task->filters[i]);
    if (!is_correlated || decide->context->level < LEVEL_MEANT_MESSAGES ||
        use_find(run, id) != nullptr)
        return PAWL_OK;

    const size_t count = id->uses.count;
    struct event_use *uses = arena_array(decide->arena, count + 1, sizeof *uses);
    if (count > 0)
        memcpy(uses, id->uses.elements, count * sizeof *uses);
    uses[count] = (struct event_use){.definition = wf_sum(0, run->row.definition),
                                     .index = decide->context->index,
                                     .parent = run->row.parent.run};

    id->uses = (struct list){uses, count + 1};
    return changes_put_row(&decide->changes, TABLE_EVENT_ID, id_key, &schema_event_id_row, id,
                           false);
}
