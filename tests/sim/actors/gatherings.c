/* Starts runs that gather signals, change an attribute, record a step's arguments and wait for a
 * timestamp. An operator pauses some of them. check/engine/gathered.h checks their histories. */
#include <stdio.h>

#include "tests/sim/actors/definitions.h"
#include "tests/sim/actors/workload.h"
#include "tests/sim/check/engine/gathered.h"

enum { RUN_COUNT = 6, GAP_US_MAX = 1000000 };

static const char source[] = SIM_STANDARD_HEAD(
    SIM_GATHERING, "1.0.0",
    "record: [ arguments ], attributes: { size: 0 }") "do:\n"
                                                      "- batch:\n"
                                                      "    listen: { to: { any: [ { with: { type: "
                                                      "word }, correlate: {} } ] } }\n"
                                                      "    metadata: { pawl: { gather: { quiet: "
                                                      "PT0.8S, max: PT1.5S, count: 4 } } }\n"
                                                      "    timeout: { after: PT20S }\n"
                                                      "- mark: { call: pawl.attributes, with: { "
                                                      "size: '${ length }' } }\n"
                                                      "- push: { call: a.one, with: { n: '${ "
                                                      "length }' } }\n"
                                                      "- until: { wait: '${ now + 2 | floor | "
                                                      "localtime(\"+02:00\") | mktime(\"+02:00\") "
                                                      "| todate }' "
                                                      "}\n";
static const struct sim_definition gathering = {SIM_GATHERING, source, source, false};

/* The intent is sent after the answer to the one before. */
static void add_next(struct workload *workload, struct random *random, struct intent *intent,
                     enum request_kind kind)
{
    intent->kind = kind;
    intent->after = workload->intent_count;
    intent->request = random_id(random);
    intent->at_us += random_below(random, GAP_US_MAX);
    *intent_add(workload) = *intent;
}

void workload_add_gatherings(struct workload *workload, const struct random *root,
                             const struct plan *plan)
{
    struct random random = random_fork(root, 127);
    for (uint32_t i = 0; i < RUN_COUNT && plan->has_gatherings; i++) {
        struct intent intent = {
            .kind = REQUEST_DEPLOY,
            .own = &gathering,
            .starter = i % plan->starter_count,
            .is_signal = true,
            .request = random_id(&random),
            .at_us = random_between(&random, plan->start_from_us, plan->start_until_us)};
        snprintf(intent.workflow_id, sizeof intent.workflow_id, "gather-%u", (unsigned)i);
        *intent_add(workload) = intent;
        add_next(workload, &random, &intent, REQUEST_START);
        const uint64_t count = random_between(&random, 1, 6), paused_at = random_below(&random, 9);
        for (intent.step = 0; intent.step < count; intent.step++) {
            intent.act = CONTROL_PAUSE;
            if (intent.step == paused_at)
                add_next(workload, &random, &intent, REQUEST_CONTROL);
            add_next(workload, &random, &intent, REQUEST_PUBLISH);
        }
        intent.act = CONTROL_RESUME;
        if (paused_at < count)
            add_next(workload, &random, &intent, REQUEST_CONTROL);
    }
}
