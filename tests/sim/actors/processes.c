/* Starts a random designed process (designs.h), and migrates its runs between two versions. The
 * effect ledger (books.h) checks the outcome. */
#include <assert.h>
#include <stdio.h>

#include "tests/sim/actors/definitions.h"
#include "tests/sim/actors/workload.h"
#include "tests/workflow/support/designs.h"

#define NAME SIM_FAMILY "-designed"

enum { RUN_COUNT = 3, MIGRATION_COUNT = 5, PAUSE_US_MAX = 3000000 };

static const char *source_write(struct workload *workload, uint64_t seed, unsigned version)
{
    const struct design_options options = {SIM_NAMESPACE, NAME, sim_versions[version], seed,
                                           version > 0};
    struct buffer text = {0};
    design_write(options, &text);

    const char *source = arena_string(&workload->arena, buffer_bytes(&text));
    assert(source != NULL);
    buffer_done(&text);
    return source;
}

void workload_add_processes(struct workload *workload, const struct random *root,
                            const struct plan *plan)
{
    if (!plan->has_processes)
        return;

    struct random random = random_fork_named(root, BYTES_LITERAL(NAME));
    const uint64_t seed = random_below(&random, UINT32_MAX);
    struct sim_definition *definition = ARENA_NEW(&workload->arena, struct sim_definition);
    assert(definition != NULL);
    *definition = (struct sim_definition){NAME, source_write(workload, seed, 0),
                                          source_write(workload, seed, 1), false};

    struct intent deploy = {.kind = REQUEST_DEPLOY, .own = definition};
    for (; deploy.version < SIM_VERSIONS; deploy.version++)
        intent_add_next(workload, &random, &deploy);

    for (uint32_t i = 0; i < RUN_COUNT; i++) {
        struct intent intent = {
            .kind = REQUEST_START,
            .own = definition,
            .after = deploy.after,
            .starter = i % plan->starter_count,
            .at_us = random_between(&random, plan->start_from_us, plan->start_until_us)};
        (void)snprintf(intent.workflow_id, sizeof intent.workflow_id, "designed-%u", (unsigned)i);
        intent_add_next(workload, &random, &intent);

        intent.kind = REQUEST_CONTROL;
        intent.act = CONTROL_MIGRATE;
        for (unsigned k = 1; k <= MIGRATION_COUNT; k++) {
            intent.at_us += random_below(&random, PAUSE_US_MAX);
            intent.version = k % SIM_VERSIONS;
            intent_add_next(workload, &random, &intent);
        }
    }
}
