/* Starts runs with a concurrent loop whose items retry, compensate, fail and run children. An
 * operator pauses and retries them, and then cancels them. books.h checks the outcome. */
#include <stdio.h>

#include "tests/sim/actors/definitions.h"
#include "tests/sim/actors/workload.h"
#include "tests/workflow/ledger/effects.h"

enum { RUN_COUNT = 3, PAUSE_US_MAX = 8000000 };

// clang-format off
#define EFFECT(name)                                                                               \
    "{ " name ": { call: " EFFECT_APPLY ", with: { item: '${ $index }' },\n"                       \
    "    metadata: { pawl: { " EFFECT_COMPENSATION " } } } }"
#define BATCH(version)                                                                             \
    SIM_STANDARD_HEAD(SIM_BATCH, version, "")                                                      \
    "do:\n"                                                                                        \
    "- bill:\n"                                                                                    \
    "    for: { in: '[range(6)]' }\n"                                                              \
    "    metadata: { pawl: { concurrency: 3, tolerate: 4,\n"                                       \
    "                        collect: '{ item: $index, failed: ($error != null) }' } }\n"          \
    "    do: [ " EFFECT(EFFECT_ITEM_TASK) ",\n"                                                    \
    "      { safe: { try: [ " EFFECT("hold") ", " EFFECT("pay") " ],\n"                            \
    "          catch: { retry: { delay: PT0.3S, limit: { attempt: { count: 1 } } },\n"             \
    "                   do: [ { undo: { call: pawl.compensate } } ] } } },\n"                      \
    "      { part: { if: '$index % 3 == 1', run: { workflow: { namespace: " SIM_NAMESPACE ",\n"    \
    "          name: " SIM_REPAIRED "-part, version: latest } } } },\n"                            \
    "      { fail: { if: '$index == 4', raise: { error: { type: runtime, status: 500 } } } } ]\n"  \
    "- report: { call: " EFFECT_APPLY ", with: { outcomes: '${ . }', count: 6 } }\n"               \
    "- rest: { wait: PT3S }\n"
// clang-format on

const char sim_batch_source[] = BATCH("1.0.0"), sim_batch_later[] = BATCH("2.0.0");

void workload_add_batch_loops(struct workload *workload, const struct random *root,
                              const struct plan *plan)
{
    static const enum control_act acts[] = {CONTROL_RETRY, CONTROL_RETRY, CONTROL_PAUSE,
                                            CONTROL_RESUME};
    struct random random = random_fork(root, 61);
    for (uint32_t i = 0; i < RUN_COUNT && plan->has_batch_loops; i++) {
        struct intent intent = {
            .kind = REQUEST_START,
            .starter = i % plan->starter_count,
            .definition = (uint32_t)sim_definition_count + 1,
            .input = 2,
            .request = random_id(&random),
            .at_us = random_between(&random, plan->start_from_us, plan->start_until_us)};
        snprintf(intent.workflow_id, sizeof intent.workflow_id, "items-%u", (unsigned)i);
        *intent_add(workload) = intent;
        intent.kind = REQUEST_CONTROL;
        for (uint64_t left = random_between(&random, 1, 4); left > 0; left--) {
            intent.after = workload->intent_count;
            intent.request = random_id(&random);
            intent.at_us += random_below(&random, PAUSE_US_MAX);
            intent.act = left == 1 ? CONTROL_CANCEL
                                   : acts[random_below(&random, sizeof acts / sizeof acts[0])];
            *intent_add(workload) = intent;
        }
    }
}
