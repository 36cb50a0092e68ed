/* Queues bursts of starts for a few workflow IDs, from several clients, and delays some of them. An
 * operator cancels, terminates, retries and deletes some of the runs. check/engine/id_queues.h
 * checks the order and the times. */
#include <stdio.h>

#include "proto/value/value.h"
#include "tests/sim/actors/workload.h"
#include "tests/sim/world/host_clock.h"

enum { ID_COUNT = 3, PLAIN_DEFINITIONS = 9, GAP_US_MAX = 700000, ACT_US_MAX = 2000000 };

void intent_draw_delay(struct intent *intent, struct random *random)
{
    enum { PAST_US_MAX = 500000, DELAY_US_MAX = 3000000 };

    /* The request ID selects a stream of its own, so the other draws of a seed stay as they are. */
    struct random own = random_fork(random, be64_get(intent->request.byte + 8));
    const uint64_t earliest_us = SIM_WALL_ORIGIN_US + intent->at_us - PAST_US_MAX;
    intent->start_at_us =
        random_chance(&own, 300000) ? earliest_us + random_below(&own, DELAY_US_MAX) : 0;
}

static void add_operation(struct workload *workload, struct random *random, struct intent intent)
{
    static const enum control_act acts[] = {CONTROL_CANCEL, CONTROL_CANCEL, CONTROL_TERMINATE,
                                            CONTROL_RETRY, CONTROL_DELETE};
    intent.kind = REQUEST_CONTROL;
    intent.after = workload->intent_count;
    intent.request = random_id(random);
    intent.at_us += random_below(random, ACT_US_MAX);
    intent.act = acts[random_below(random, sizeof acts / sizeof acts[0])];
    intent.is_by_run = random_chance(random, 750000);
    *intent_add(workload) = intent;
}

static void add_burst(struct workload *workload, struct random *random, const struct plan *plan,
                      uint32_t number)
{
    struct intent intent = {.kind = REQUEST_START,
                            .at_us =
                                random_between(random, plan->start_from_us, plan->start_until_us)};
    snprintf(intent.workflow_id, sizeof intent.workflow_id, "queue-%u", (unsigned)number);
    for (uint64_t left = random_between(random, 4, 9); left > 0; left--) {
        intent.starter = (uint32_t)random_below(random, plan->starter_count);
        intent.definition = (uint32_t)random_below(random, PLAIN_DEFINITIONS);
        intent.input = (int32_t)random_below(random, 100);
        intent.request = random_id(random);
        intent.at_us += random_below(random, GAP_US_MAX);
        intent.on_conflict = random_chance(random, 850000)
                                 ? ON_CONFLICT_QUEUE
                                 : (uint8_t)random_below(random, ON_CONFLICT_QUEUE);
        intent_draw_delay(&intent, random);
        *intent_add(workload) = intent;
        if (random_chance(random, 200000)) { /* another client repeats the request */
            intent.starter = (intent.starter + 1) % plan->starter_count;
            *intent_add(workload) = intent;
        }
        if (random_chance(random, 400000))
            add_operation(workload, random, intent);
    }
}

void workload_add_queued_starts(struct workload *workload, const struct random *root,
                                const struct plan *plan)
{
    struct random random = random_fork(root, 83);
    for (uint32_t i = 0; i < ID_COUNT && plan->has_queued_starts; i++)
        add_burst(workload, &random, plan, i);
}

void workload_note_run(struct workload *workload, size_t number, struct bytes answer)
{
    struct intent *next = &workload->intents[number + 1];
    if (number + 1 < workload->intent_count && next->is_by_run)
        (void)id128_parse(value_map_string(answer, BYTES_LITERAL("run")), &next->run);
}
