/* Starts families of random definitions (shapes.h), safe and standard ones. An operator repairs
 * and cancels them. The effect ledger (books.h) checks the outcome. */
#include <assert.h>
#include <stdio.h>

#include "tests/sim/actors/definitions.h"
#include "tests/sim/actors/workload.h"
#include "tests/workflow/support/shapes.h"

enum { RUN_COUNT = 3, PAUSE_US_MAX = 3000000 };

static const struct sim_definition *
definition_draw(struct workload *workload, struct random *random, unsigned level, bool is_request)
{
    static const char *const names[][SHAPE_LEVELS] = {
        {SIM_FAMILY "0", SIM_FAMILY "1", SIM_FAMILY "2"},
        {SIM_REQUEST "0", SIM_REQUEST "1", SIM_REQUEST "2"}};
    struct shape_options options = {.is_family = true,
                                    .is_unattended = true,
                                    .namespace_name = SIM_NAMESPACE,
                                    .is_request = is_request && level == 0,
                                    .prefix = is_request ? SIM_REQUEST : SIM_FAMILY,
                                    .version = sim_versions[0]};
    options.is_safe = options.avoids_child_retry = random_chance(random, 600000);
    options.has_batches = random_chance(random, 500000);
    options.is_padded = random_chance(random, 300000);
    uint64_t shape = random_below(random, UINT32_MAX);
    options.ends_early = shape % 3 == 0;
    options.has_final_steps = options.is_safe && shape % 2 == 0;
    struct buffer text = {0};
    shape_write(level, options, &shape, &text);
    const char *source = arena_string(&workload->arena, buffer_bytes(&text));
    struct sim_definition *definition = ARENA_NEW(&workload->arena, struct sim_definition);
    assert(source != NULL && definition != NULL);
    *definition = (struct sim_definition){names[is_request][level], source, source, false};
    buffer_done(&text);
    return definition;
}

void intent_add_next(struct workload *workload, struct random *random, struct intent *intent)
{
    intent->request = random_id(random);
    *intent_add(workload) = *intent;
    intent->after = workload->intent_count;
}

static void commands_add(struct workload *workload, struct random *random, struct intent intent)
{
    static const enum control_act acts[] = {CONTROL_RETRY,  CONTROL_RETRY,  CONTROL_SET,
                                            CONTROL_SET,    CONTROL_PAUSE,  CONTROL_SKIP,
                                            CONTROL_MOVE,   CONTROL_FORK,   CONTROL_CANCEL,
                                            CONTROL_CANCEL, CONTROL_CANCEL, CONTROL_TERMINATE};
    intent.kind = REQUEST_CONTROL;
    for (uint64_t left = random_between(random, 1, 5); left > 0; left--) {
        intent.at_us += random_below(random, PAUSE_US_MAX);
        intent.act = acts[random_below(random, sizeof acts / sizeof acts[0])];
        intent.task = intent.act == CONTROL_MOVE ? "/do/0/all/do/0/t0" : NULL;
        intent.step = (uint32_t)random_between(random, 1, 6);
        intent.sizes = random_between(random, 1, UINT32_MAX);
        intent_add_next(workload, random, &intent);
        if (intent.act != CONTROL_SET && intent.act != CONTROL_PAUSE)
            continue;
        intent.act = intent.act == CONTROL_SET ? CONTROL_RETRY : CONTROL_RESUME;
        intent.at_us += random_below(random, PAUSE_US_MAX / 4);
        intent_add_next(workload, random, &intent);
    }
}

void workload_add_request_forms(struct workload *workload, const struct random *root,
                                const struct plan *plan)
{
    struct random random = random_fork_named(root, BYTES_LITERAL(SIM_REQUEST));
    struct intent deploy = {.kind = REQUEST_DEPLOY};
    for (unsigned level = SHAPE_LEVELS; level-- > 0 && plan->has_requester;) {
        deploy.own = definition_draw(workload, &random, level, true);
        intent_add_next(workload, &random, &deploy);
    }
}

void workload_add_families(struct workload *workload, const struct random *root,
                           const struct plan *plan)
{
    struct random random = random_fork(root, 137);
    struct intent deploy = {.kind = REQUEST_DEPLOY};
    if (!plan->has_families)
        return;
    for (unsigned level = SHAPE_LEVELS; level-- > 0;) {
        deploy.own = definition_draw(workload, &random, level, false);
        intent_add_next(workload, &random, &deploy);
    }
    for (uint32_t i = 0; i < RUN_COUNT; i++) {
        struct intent start = deploy;
        start.kind = REQUEST_START;
        start.starter = i % plan->starter_count;
        start.at_us = random_between(&random, plan->start_from_us, plan->start_until_us);
        (void)snprintf(start.workflow_id, sizeof start.workflow_id, "family-%u", (unsigned)i);
        intent_add_next(workload, &random, &start);
        commands_add(workload, &random, start);
    }
}
