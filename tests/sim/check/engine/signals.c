#include "tests/sim/check/engine/signals.h"

#include "tests/sim/sim.h"
#include "workflow/rows/state.h"

enum { DEDUP_US_MIN = 90000000 }; /* of the quotas in quotas.c */

/* Returns the intent that first sends the event with this ID, or NULL. */
static struct intent *sender_of(struct sim *sim, struct bytes event_id)
{
    struct id128 request;
    if (!id128_parse(event_id, &request))
        return NULL;
    for (size_t i = 0; i < sim->workload.intent_count; i++) {
        struct intent *intent = &sim->workload.intents[i];
        if (intent->kind == REQUEST_SIGNAL && id128_equal(intent->request, request))
            return intent;
    }
    return NULL;
}

static void event_check(struct sim *sim, unsigned long long index, uint64_t time_us,
                        const struct journal_event *event)
{
    struct intent *intent = sender_of(sim, event->detail);
    if (intent == NULL)
        return;
    if (event->kind == EV_EVENT_RECEIVED && !id128_is_none(event->session)) { /* from a client */
        if (intent->first_received_us == 0)
            intent->first_received_us = time_us;
        intent->last_received_us = time_us;
    }
    if (event->kind == EV_EVENT_DROPPED)
        intent->keeper = (struct id128){{0}};
    const bool has_expired = intent->last_received_us >= intent->first_received_us + DEDUP_US_MIN;
    if (event->kind == EV_EVENT_TAKEN && ++intent->consumed_count > 1u + has_expired)
        sim_fail(sim, "P7", "entry %llu: %s consumes a signal again", index, intent->workflow_id);
    if (event->kind == EV_REPLY_SENT &&
        (!intent->wants_reply || ++intent->reply_count > 1 ||
         !bytes_equal(value_map_string(event->value, BYTES_LITERAL("id")), event->detail)))
        sim_fail(sim, "P7", "entry %llu: %s sends a wrong reply", index, intent->workflow_id);
}

void signals_entry(struct sim *sim, uint64_t index, const struct entry *entry)
{
    struct arena arena = {.limit = 0};
    for (size_t i = 0; i < entry->write_count && (sim->plan.has_signals || sim->plan.has_functions);
         i++) {
        const struct row_write *write = &entry->writes[i];
        struct journal_record record;
        if (write->table != TABLE_JOURNAL || write->is_deleted ||
            journal_record_read(write->value, &arena, &record) != PAWL_OK)
            continue;
        const struct journal_event *events = record.events.elements;
        for (size_t k = 0; k < record.events.count && !sim_has_failed(sim); k++)
            event_check(sim, index, record.time_us, &events[k]);
    }
    arena_done(&arena);
}

bool signals_are_over(const struct sim *sim)
{
    for (size_t i = 0; i < sim->promises.story_count; i++) {
        const struct story *story = &sim->promises.stories[i];
        if (!story->is_ended && strncmp(story->workflow_id, "signalled-", 10) == 0)
            return false;
    }
    return true;
}

void signals_keep(struct sim *sim, struct id128 run, struct bytes event_id)
{
    struct intent *intent = sender_of(sim, event_id);
    if (intent != NULL)
        intent->keeper = run;
}

/* Only the newest run of an ID may keep a signal, because the next one must take it over. */
static bool is_kept(const struct sim *sim, const struct intent *intent)
{
    for (size_t i = sim->promises.story_count; i-- > 0;) {
        const struct story *story = &sim->promises.stories[i];
        if (strcmp(story->workflow_id, intent->workflow_id) == 0)
            return id128_equal(story->run, intent->keeper);
    }
    return false;
}

void signals_end(struct sim *sim)
{
    for (size_t i = 0; i < sim->workload.intent_count && !sim_has_failed(sim); i++) {
        const struct intent *intent = &sim->workload.intents[i];
        if (intent->kind != REQUEST_SIGNAL || !intent->is_acknowledged)
            continue;
        char id[37];
        id128_format(intent->event_id, id);
        intent = sender_of(sim, bytes_string(id));
        if ((!intent->wants_reply || intent->own != NULL) && intent->consumed_count == 0 &&
            !is_kept(sim, intent))
            sim_fail(sim, "P7", "no run of %s has consumed an acknowledged signal with start",
                     intent->workflow_id);
        if (intent->wants_reply && intent->reply_count != intent->consumed_count)
            sim_fail(sim, "P7", "%s has consumed a request without a reply", intent->workflow_id);
    }
}
