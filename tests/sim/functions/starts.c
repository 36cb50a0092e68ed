/* Starts sagas and jobs, which an operator disturbs, and signals entities, which nobody does. So
 * the checker of signals can demand that each signal is consumed once, whatever the continuations.
 */
#include <stdio.h>

#include "tests/sim/actors/definitions.h"
#include "tests/sim/functions/functions.h"

enum { SAGA_COUNT = 6, JOB_COUNT = 3, SIGNAL_COUNT = 16, ENTITY_COUNT = 2, PAUSE_US_MAX = 1500000 };
enum { WIDE_EVENT_COUNT = 8 };

/* The effect ledger looks steps up by their paths. So a step with options of its own has the name
 * of a call that tells the ledger what to expect. */
#define SOURCE(name, options)                                                                      \
    "document: { dsl: '1.0.3', namespace: " SIM_NAMESPACE ", name: " name ",\n"                    \
    "            version: '1.0.0', metadata: { pawl: { defaults: safe } } }\n"                     \
    "do:\n"                                                                                        \
    "- function:\n"                                                                                \
    "    call: pawl.code\n"                                                                        \
    "    with:\n" options "      cleanUpMs: 4000\n"                                                \
    "      calls:\n"                                                                               \
    "        plain: { call: a.one }\n"                                                             \
    "        tidy: { call: a.two }\n"                                                              \
    "        book: { call: d.book, metadata: { pawl: { compensate: { call: undo.cancel } } } }\n"  \
    "        special:\n"                                                                           \
    "          call: d.charge\n"                                                                   \
    "          metadata: { pawl: { atMostOnce: true, compensate: { call: undo.refund } } }\n"

static const char source[] = SOURCE(SIM_FUNCTION, "");
static const char job_source[] = SOURCE(SIM_JOB, "      mayFail: true\n");
static const struct sim_definition definition = {SIM_FUNCTION, source, source, false};
static const struct sim_definition job = {SIM_JOB, job_source, job_source, false};

/* Appends an intent, and prepares the one that follows it. */
static void intent_chain(struct workload *workload, struct random *random, struct intent *intent)
{
    intent->event_id = intent->request = random_id(random);
    *intent_add(workload) = *intent;
    intent->after = workload->intent_count;
}

static void commands_add(struct workload *workload, struct random *random, struct intent intent)
{
    static const enum control_act acts[] = {CONTROL_CANCEL, CONTROL_CANCEL,    CONTROL_CANCEL,
                                            CONTROL_PAUSE,  CONTROL_RETRY,     CONTROL_SKIP,
                                            CONTROL_FORK,   CONTROL_TERMINATE, CONTROL_FORK};
    intent.kind = REQUEST_CONTROL;
    for (uint64_t left = random_below(random, 4); left > 0; left--) {
        intent.at_us += random_below(random, PAUSE_US_MAX);
        intent.act = acts[random_below(random, sizeof acts / sizeof acts[0])];
        intent.step = (uint32_t)random_between(random, 1, 12);
        intent_chain(workload, random, &intent);
        if (intent.act != CONTROL_PAUSE)
            continue;

        intent.act = CONTROL_RESUME;
        intent.at_us += random_below(random, PAUSE_US_MAX);
        intent_chain(workload, random, &intent);
    }
}

/* Its books follow one run, so the operator does not fork it. */
static void wide_add(struct workload *workload, struct random *random, struct intent intent)
{
    intent.kind = REQUEST_START;
    (void)snprintf(intent.workflow_id, sizeof intent.workflow_id, SIM_WIDE);
    intent_chain(workload, random, &intent);

    for (uint32_t i = 0; i < WIDE_EVENT_COUNT; i++) {
        struct intent event = {.kind = REQUEST_PUBLISH, .workflow_id = SIM_WIDE, .step = i};
        event.at_us = intent.at_us + random_below(random, 3) * PAUSE_US_MAX;
        event.input = (int32_t)random_below(random, 5);
        intent_chain(workload, random, &event);
    }

    intent.kind = REQUEST_CONTROL;
    intent.act = CONTROL_PAUSE;
    intent.at_us += random_below(random, 4 * PAUSE_US_MAX);
    intent_chain(workload, random, &intent);

    intent.act = random_chance(random, 400000) ? CONTROL_CANCEL : CONTROL_RESUME;
    intent.at_us += random_below(random, PAUSE_US_MAX);
    intent_chain(workload, random, &intent);
}

/* `intent` follows the deployment of the function, which jobs run as a child. */
static void jobs_add(struct workload *workload, struct random *random, const struct plan *plan,
                     struct intent intent)
{
    intent.own = &job;
    intent_chain(workload, random, &intent);

    for (uint32_t i = 0; i < JOB_COUNT; i++) {
        struct intent start = intent;
        start.kind = REQUEST_START;
        start.starter = i % plan->starter_count;
        start.at_us = random_between(random, plan->start_from_us, plan->start_until_us);
        (void)snprintf(start.workflow_id, sizeof start.workflow_id, SIM_JOB "-%u", i);

        intent_chain(workload, random, &start);
        commands_add(workload, random, start);
    }
}

void workload_add_functions(struct workload *workload, const struct random *root,
                            const struct plan *plan)
{
    struct random random = random_fork(root, 172);
    struct intent deploy = {.kind = REQUEST_DEPLOY, .own = &definition};
    if (!plan->has_functions)
        return;
    intent_chain(workload, &random, &deploy);

    for (uint32_t i = 0; i < SAGA_COUNT + SIGNAL_COUNT; i++) {
        const bool is_saga = i < SAGA_COUNT;
        struct intent intent = deploy;
        intent.kind = is_saga ? REQUEST_START : REQUEST_SIGNAL;
        intent.starter = i % plan->starter_count;
        intent.wants_reply = !is_saga && random_chance(&random, 500000);
        intent.at_us = random_between(
            &random, plan->start_from_us,
            is_saga ? plan->start_until_us : (3 * plan->start_from_us + plan->start_until_us) / 4);
        (void)snprintf(intent.workflow_id, sizeof intent.workflow_id, "%s%u",
                       is_saga ? SIM_SAGA : SIM_ENTITY, is_saga ? i : i % ENTITY_COUNT);

        intent_chain(workload, &random, &intent);
        if (is_saga)
            commands_add(workload, &random, intent);
    }

    struct random of_jobs = random_fork_named(root, BYTES_LITERAL(SIM_JOB));
    jobs_add(workload, &of_jobs, plan, deploy);

    deploy.at_us = random_between(&random, plan->start_from_us, plan->start_until_us);
    if (random_chance(&random, 250000))
        wide_add(workload, &random, deploy);
}
