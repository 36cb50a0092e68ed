/* Starts bursts of runs beyond a declared limit, and disturbs them. The operator also limits the
 * definitions of the other workloads, whose checkers then meet runs that have waited. */
#include <stdio.h>

#include "tests/sim/actors/definitions.h"
#include "tests/sim/functions/functions.h"
#include "tests/sim/run_limits/run_limits.h"

enum { BURST_COUNT = 2, BURST_RUNS = 10, QUEUED_RUNS = 6, GAP_US_MAX = 1500000 };

#define STEP(name, type, more)                                                                     \
    "- " name ": { call: " type more ", with: { meteredTeam: '${ $workflow.input.n % 3 }' } }\n"

static const char source[] =
    "document:\n"
    "  { dsl: '1.0.3', namespace: " SIM_NAMESPACE ", name: " SIM_METERED ", version: '1.0.0',\n"
    "    metadata: { pawl: { defaults: standard, runLimit: { running: 4, key: '.n % 3',\n"
    "      each: { runningFrom: 'if .n % 3 == 0 then 1 else 2 end' } },\n"
    "      limits: { " SIM_METERED_TYPE ": { running: 2 } } } } }\n"
    "do:\n" STEP("first", "a.one", "") //
    STEP("second", SIM_METERED_TYPE, ", timeout: { after: PT1S }") STEP("third", "a.three", "");
static const struct sim_definition metered = {SIM_METERED, source, source, false};

/* These accept any input. */
static const char *const rules[] = {
    "{\"running\": 2}",
    "{\"key\": \"tojson | length % 2\", \"each\": {\"running\": 1}}",
    "{\"running\": 3, \"key\": \"tojson | length % 3\", \"keys\": {\"1\": {\"weight\": 2}},"
    " \"each\": {\"runningFrom\": \"tojson | length % 2 + 1\"}}",
};

static void commands_add(struct workload *workload, struct random *random, struct intent intent)
{
    static const enum control_act acts[] = {CONTROL_CANCEL, CONTROL_PAUSE, CONTROL_RETRY,
                                            CONTROL_RETRY,  CONTROL_FORK,  CONTROL_TERMINATE};
    intent.kind = REQUEST_CONTROL;
    intent.step = 2;
    intent.at_us += random_chance(random, 500000) ? random_below(random, 4 * GAP_US_MAX) : 0;
    for (uint64_t left = random_below(random, 3); left > 0; left--) {
        intent.act = acts[random_below(random, sizeof acts / sizeof acts[0])];
        intent_add_next(workload, random, &intent);
        if (intent.act != CONTROL_PAUSE)
            continue;

        intent.act = CONTROL_RESUME;
        intent_add_next(workload, random, &intent);
    }
}

static void burst_add(struct workload *workload, struct random *random, const struct plan *plan,
                      uint32_t burst)
{
    struct intent start = {.kind = REQUEST_DEPLOY, .own = &metered, .request = random_id(random)};
    *intent_add(workload) = start;
    start.kind = REQUEST_START;
    start.after = workload->intent_count;
    start.at_us = random_between(random, plan->start_from_us, plan->start_until_us);

    for (uint32_t i = 0; i < BURST_RUNS; i++) {
        struct intent intent = start;
        intent.starter = i % plan->starter_count;
        intent.at_us += random_below(random, GAP_US_MAX);
        intent.input = (int32_t)random_below(random, METERED_TEAMS);
        intent.request = random_id(random);
        snprintf(intent.workflow_id, sizeof intent.workflow_id, "metered-%u-%u", burst, i);
        intent_draw_delay(&intent, random);
        intent_add_next(workload, random, &intent);
        commands_add(workload, random, intent);
    }
}

/* Runs of all teams share one workflow ID, and some are ended from outside. */
static void queue_add(struct workload *workload, struct random *random, const struct plan *plan)
{
    struct intent start = {.kind = REQUEST_DEPLOY, .own = &metered, .request = random_id(random)};
    *intent_add(workload) = start;
    start.kind = REQUEST_START;
    start.on_conflict = ON_CONFLICT_QUEUE;
    start.after = workload->intent_count;
    start.at_us = random_between(random, plan->start_from_us, plan->start_until_us);
    snprintf(start.workflow_id, sizeof start.workflow_id, SIM_METERED_QUEUE);

    for (uint32_t i = 0; i < QUEUED_RUNS; i++) {
        struct intent intent = start;
        intent.starter = i % plan->starter_count;
        intent.at_us += random_below(random, 3 * GAP_US_MAX);
        intent.input = (int32_t)random_below(random, METERED_TEAMS);
        intent_add_next(workload, random, &intent);
        if (random_chance(random, 500000))
            continue;

        intent.kind = REQUEST_CONTROL;
        intent.act = random_chance(random, 500000) ? CONTROL_CANCEL : CONTROL_TERMINATE;
        intent.at_us += random_below(random, GAP_US_MAX);
        intent_add_next(workload, random, &intent);
    }
}

/* Sets a limit, and may pause and remove it. */
static void limit_add(struct workload *workload, struct random *random, const struct plan *plan,
                      const char *name, const char *rule)
{
    struct intent intent = {.kind = REQUEST_LIMIT, .limit_act = LIMIT_SET, .run_limit = rule};
    intent.at_us = random_between(random, plan->start_from_us, plan->start_until_us) / 2;
    intent.request = random_id(random);
    snprintf(intent.workflow_id, sizeof intent.workflow_id, "pawl.runs.%s", name);
    intent_add_next(workload, random, &intent);

    if (random_chance(random, 400000)) {
        intent.limit_act = LIMIT_PAUSE;
        intent.is_of_key = random_chance(random, 500000);
        intent.at_us += random_below(random, plan->start_until_us / 2);
        intent_add_next(workload, random, &intent);
        intent.limit_act = LIMIT_RESUME;
        intent_add_next(workload, random, &intent);
    }
    if (random_chance(random, 400000)) {
        intent.limit_act = LIMIT_REMOVE;
        intent_add_next(workload, random, &intent);
    }
}

void workload_add_run_limits(struct workload *workload, const struct random *root,
                             const struct plan *plan)
{
    static const char *const others[] = {"chain", "nap",    "saga",        "mend",
                                         "once",  "beside", "saga-family", SIM_FUNCTION};
    struct random random = random_fork(root, 1270);
    if (!plan->has_run_limits)
        return;

    for (uint32_t i = 0; i < BURST_COUNT; i++)
        burst_add(workload, &random, plan, i);
    queue_add(workload, &random, plan);

    for (uint64_t left = random_between(&random, 2, 10); left > 0; left--) {
        const uint64_t rule = random_below(&random, sizeof rules / sizeof rules[0]);
        const uint64_t other = random_below(&random, sizeof others / sizeof others[0]);
        limit_add(workload, &random, plan, others[other], rules[rule]);
    }
}
