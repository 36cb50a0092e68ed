#include "tests/sim/check/engine/id_queues.h"

#include "tests/sim/sim.h"
#include "workflow/rows/state.h"

/* Returns true if another open run of the ID was started earlier, or is not queued. */
static bool has_run_ahead(const struct promises *promises, const struct story *story)
{
    for (size_t i = 0; i < promises->story_count; i++) {
        const struct story *other = &promises->stories[i];
        if (other != story && !other->is_ended && (other < story || !other->is_queued) &&
            strcmp(other->workflow_id, story->workflow_id) == 0)
            return true;
    }
    return false;
}

/* Returns true if a run of the ID has revoked a step, or has had a child that could. */
static bool may_be_kept(const struct promises *promises, const struct story *story)
{
    for (size_t i = 0; i < promises->story_count; i++) {
        const struct story *other = &promises->stories[i];
        bool has_cause = other->end_count > 0;
        for (size_t k = 0; k < other->step_count; k++)
            has_cause |= !id128_is_none(other->steps[k].child);
        if (has_cause && strcmp(other->workflow_id, story->workflow_id) == 0)
            return true;
    }
    return false;
}

/* Returns true if the event is a step's assignment while the run waits to continue. */
static bool suspension_follow(struct story *story, const struct journal_event *event)
{
    const bool is_control = event->kind == EV_CONTROLLED;
    if (event->kind == EV_WORKFLOW_QUEUED && story->was_controlled)
        story->is_suspended = true;
    if (event->kind == EV_WORKFLOW_DEQUEUED || event->kind == EV_WORKFLOW_FAULTED ||
        event->kind == EV_WORKFLOW_COMPLETED ||
        (is_control && bytes_equal(event->type, BYTES_LITERAL("cancel"))))
        story->is_suspended = false;

    story->was_controlled |= is_control;
    return story->is_suspended && event->kind == EV_STEP_HANDED_OUT;
}

static bool is_work(uint8_t kind)
{
    return kind == EV_STEP_SCHEDULED || kind == EV_TASK_COMPLETED || kind == EV_WAIT_STARTED ||
           kind == EV_LISTEN_STARTED || kind == EV_TIMER_FIRED || kind == EV_WORKFLOW_COMPLETED ||
           kind == EV_WORKFLOW_FAULTED;
}

uint64_t id_queues_start_time(const struct sim *sim, struct id128 request)
{
    for (size_t i = 0; i < sim->workload.intent_count; i++) {
        const struct intent *intent = &sim->workload.intents[i];
        if (intent->kind == REQUEST_START && id128_equal(intent->request, request))
            return intent->start_at_us;
    }
    return 0;
}

void id_queues_event(struct sim *sim, uint64_t index, uint64_t clock_us, struct story *story,
                     const struct journal_event *event)
{
    const uint8_t kind = event->kind;
    const char *violation = NULL;
    const bool is_early = clock_us < story->start_at_us;
    if (is_early && (is_work(kind) || kind == EV_WORKFLOW_DEQUEUED))
        sim_fail(sim, "P6", "entry %llu: %s in %s before its start time", (unsigned long long)index,
                 event_name(kind), story->workflow_id);

    /* The type is that of a limit. */
    const bool is_queued = kind == EV_WORKFLOW_QUEUED;
    if (suspension_follow(story, event))
        violation = "while it waits for a slot";
    else if (is_queued && (event->type.size > 0 || event->due_us > clock_us))
        story->is_queued = !story->is_suspended;
    else if (is_queued && !has_run_ahead(&sim->promises, story) &&
             !may_be_kept(&sim->promises, story))
        violation = "although its ID is free";
    if (kind == EV_WORKFLOW_DEQUEUED && has_run_ahead(&sim->promises, story))
        violation = "before the run ahead of it has finished";
    if (story->is_queued && is_work(kind))
        violation = "while it is queued";
    if (violation != NULL)
        sim_fail(sim, "P2", "entry %llu: %s in %s %s", (unsigned long long)index, event_name(kind),
                 story->workflow_id, violation);
    if (kind == EV_WORKFLOW_DEQUEUED)
        story->is_queued = false;
}

void id_queues_check(struct sim *sim)
{
    const struct chain *chain = &sim->chain;
    struct rows_snapshot *snapshot = chain_snapshot(chain, chain_last_index(chain));
    const struct bytes none = {NULL, 0};
    struct arena arena = {0};
    struct bytes begin = none, header;
    struct row row;
    size_t count;
    while (chain->port.scan(chain->port.self, snapshot, TABLE_WORKFLOW, begin, none, false, 1, &row,
                            &count) == PAWL_OK &&
           count > 0) {
        struct workflow_row named;
        if (codec_decode(&schema_workflow_row, row.value, &arena, &named, NULL) != PAWL_OK ||
            named.queued_count > 0 || !id128_is_none(named.last_queued) ||
            chain->port.get(chain->port.self, snapshot, TABLE_INSTANCE, id128_bytes(&named.run),
                            &header) != PAWL_OK)
            sim_fail(sim, "P2", "the row of a workflow ID has a queue or a deleted run at the end");
        begin = key_name(&arena, row.key, none); /* the key and a zero byte */
    }
    arena_done(&arena);
}
