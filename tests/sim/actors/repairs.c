/* An operator moves, forks and retries a few runs with branches, `try` and children, and then
 * cancels them. */
#include <stdio.h>

#include "tests/sim/actors/definitions.h"
#include "tests/sim/actors/workload.h"

enum { RUN_COUNT = 4, PAUSE_US_MAX = 1000000 };

void workload_add_repairs(struct workload *workload, const struct random *root,
                          const struct plan *plan)
{
    static const enum control_act acts[] = {CONTROL_MOVE, CONTROL_MOVE, CONTROL_FORK, CONTROL_FORK,
                                            CONTROL_RETRY};
    struct random random = random_fork(root, 41);
    uint32_t definition = 0;
    while (strcmp(sim_definitions[definition].name, SIM_REPAIRED) != 0)
        definition++;
    for (uint32_t i = 0; i < RUN_COUNT && plan->has_mender && plan->is_enabled[FAULT_CONTROL];
         i++) {
        struct intent intent = {
            .kind = REQUEST_START,
            .starter = i % plan->starter_count,
            .definition = definition,
            .input = 2,
            .request = random_id(&random),
            .at_us = random_between(&random, plan->start_from_us, plan->start_until_us)};
        snprintf(intent.workflow_id, sizeof intent.workflow_id, "repair-%u", (unsigned)i);
        *intent_add(workload) = intent;
        intent.kind = REQUEST_CONTROL;
        for (uint64_t left = random_between(&random, 4, 14); left > 0; left--) {
            intent.after = workload->intent_count;
            intent.request = random_id(&random);
            intent.at_us += random_below(&random, PAUSE_US_MAX);
            intent.act = left == 1 ? CONTROL_CANCEL
                                   : acts[random_below(&random, sizeof acts / sizeof acts[0])];
            intent.task = sim_repaired_tasks[random_below(&random, SIM_REPAIRED_TASKS)];
            *intent_add(workload) = intent;
        }
    }
}
