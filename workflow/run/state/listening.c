#include "workflow/run/state/listening.h"

#include "workflow/run/decision/decision.h"

enum pawl_error wf_listening_get(struct decide *decide, const struct task_frame *frame,
                                 struct listening *listening_out)
{
    *listening_out = (struct listening){.number = 0};
    if (frame->listening.size == 0)
        return PAWL_OK;
    return wf_decode(decide, &schema_listening, frame->listening, listening_out);
}

enum pawl_error wf_listening_keep(struct decide *decide, struct task_frame *frame,
                                  const struct listening *listening)
{
    frame->listening = wf_encode(decide, &schema_listening, listening);
    return PAWL_OK;
}

struct event_number wf_listening_reach(const struct listening *listening)
{
    return event_number_is_before(listening->seen, listening->aside) ? listening->aside
                                                                     : listening->seen;
}

struct bytes wf_listening_had_key(struct decide *decide, const struct run *run,
                                  const struct listening *listening, struct topic topic)
{
    const uint64_t sum[2] = {topic.question, topic.answer ^ (listening->since.index != 0)};
    return key_taken(decide->arena, run->id, sum);
}

bool wf_listening_is_at(const struct listening *listening, struct topic topic)
{
    const struct listening_filter *filters = listening->filters.elements;
    for (size_t i = 0; i < listening->filters.count; i++)
        if (!filters[i].is_met && filters[i].topic.question == topic.question &&
            filters[i].topic.answer == topic.answer)
            return true;
    return false;
}

enum pawl_error wf_listening_rows(struct decide *decide, const struct run *run,
                                  const struct listening *before, const struct listening *listening,
                                  bool is_new)
{
    const struct listening *sides[] = {before, listening};
    for (int side = 0; side < 2; side++) {
        const struct listening_filter *filters = sides[side]->filters.elements;
        for (size_t i = 0; i < sides[side]->filters.count; i++) {
            const struct bytes key = key_topic_run(decide->arena, run->row.namespace_name,
                                                   filters[i].topic, run->id, sides[side]->number);
            if (filters[i].is_met || wf_listening_is_at(sides[1 - side], filters[i].topic))
                continue;
            if (side == 0)
                TRY(changes_delete(&decide->changes, TABLE_TOPIC, key));
            else
                TRY((is_new ? changes_put_new : changes_put)(&decide->changes, TABLE_TOPIC, key,
                                                             bytes_of(NULL, 0)));
        }
    }
    return PAWL_OK;
}

enum pawl_error wf_listening_end(struct decide *decide, const struct run *run,
                                 const struct task_frame *frame)
{
    const struct listening nowhere_left = {.number = 0};
    struct listening listening;
    if (frame->listening.size == 0)
        return PAWL_OK;
    TRY(wf_listening_get(decide, frame, &listening));
    return wf_listening_rows(decide, run, &listening, &nowhere_left, false);
}
